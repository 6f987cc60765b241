/**
 * Lists named elections with their leaders.
 *
 * @module
 */

import { aligned } from "./columns.ts";

const MAX_LISTED = 20;

interface Leader {
  readonly id: string;
  readonly token: number | null;
}

/** Returns what follows a leader's name: its token, if that is known. */
export function tokenSuffix({ token }: Leader): string {
  return token === null ? "" : `, token ${token}`;
}

/** Returns an indented line for each of the first elections, beginning with those that have no leader. */
export function electionLines(
  elections: readonly { readonly name: string; readonly leader: Leader | null }[],
): string[] {
  const vacant = elections.filter(({ leader }) => leader === null);
  const listed = [...vacant, ...elections.filter(({ leader }) => leader !== null)].slice(0, MAX_LISTED);
  if (listed.length === 0) return [];
  const more = elections.length - listed.length;
  return [
    ...aligned(listed.map(({ name, leader }) => ["", name, leader ? leader.id + tokenSuffix(leader) : "no leader"])),
    ...more > 0 ? [`  and ${more} more; --json lists all`] : [],
  ];
}
