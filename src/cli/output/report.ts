/**
 * Prints a member's events, one per line.
 *
 * @module
 */

import type { MemberInfo } from "../../core/effect.ts";
import type { Democracy } from "../../api/democracy.ts";
import { onEach } from "../../host/events/events.ts";
import { onRemoval } from "../../host/removals.ts";

/** The output format: human-readable text, or one JSON object per line. */
export type Format = "text" | "json";

/** Starts printing the member's events. */
export function report(democracy: Democracy, format: Format, say: (line: string) => void): void {
  const tell = (type: string, detail: Readonly<Record<string, unknown>>, text: string): void => {
    const at = new Date().toISOString();
    say(
      format === "json" ? JSON.stringify({ at, type, ...detail }) : `${at.slice(11, 23)}  ${type.padEnd(8)}  ${text}`,
    );
  };
  const tellMember = (type: string, { id, source, weight, eligible, voter, metadata }: MemberInfo): void => {
    const facts = [`${id} at ${source}`, `weight ${weight}`];
    if (!eligible) facts.push("not eligible");
    if (metadata !== undefined) facts.push(JSON.stringify(metadata));
    tell(type, { id, source, weight, eligible, voter, metadata }, facts.join(", "));
  };
  onRemoval(democracy, ({ id, source }, hasLeft) => {
    tell("removed", { id, source, ...hasLeft && { hasLeft } }, `${id} at ${source}${hasLeft ? " has left" : ""}`);
  });
  onEach(democracy, {
    added: (member) => tellMember("added", member),
    updated: (member) => tellMember("updated", member),
    removed: undefined,
    leader: (leader) => {
      const text = leader === null ? "nobody leads" : `${leader.id} leads with token ${leader.token}`;
      tell("leader", { leader }, text);
    },
    elected: ({ id, token }) => tell("elected", { id, token }, `this member leads with token ${token}`),
    resigned: ({ id, token, reason }) => {
      tell("resigned", { id, token, reason }, `this member no longer leads: ${reason} (token ${token})`);
    },
    error: (error) => tell("error", { message: error.message }, error.message),
  });
  democracy.ready.then(() => {
    const { id, source } = democracy;
    tell("joined", { id, source }, `${id} at ${source}`);
  }, () => {});
}
