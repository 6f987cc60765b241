/**
 * Hints at why a member is dropping its peers' datagrams.
 *
 * @module
 */

import type { MemberInfo } from "../../core/effect.ts";
import type { Message } from "../../core/message/message.ts";
import type { DropReason } from "../../ipc/counters.ts";

/** Drop reasons that usually indicate a misconfiguration rather than an attack, each with what to check. */
export const HINTS = {
  "duplicate-id": 'another member has the same "id", which must be unique',
  "other-cluster": 'it belongs to a different "cluster"',
  "bad-seal":
    'another member has a different "secret", or a larger "maxPacketSize", so this member truncates its datagrams',
  unsealed: 'another member has no "secret"',
  sealed: 'another member has a "secret", and this one has none',
  impostor: "a process claims the address or boot id of another member",
  elsewhere: "an unlisted process advertises an address other than the one it sends from; it can join only if it is " +
    'reachable at the advertised address, so check its "advertise"',
} as const satisfies Partial<Record<DropReason, string>>;

/** A reason with a hint. */
export type Suspicious = keyof typeof HINTS;

/** Whether the reason has a hint. */
export function isSuspicious(reason: DropReason): reason is Suspicious {
  return Object.hasOwn(HINTS, reason);
}

/** The context of a dropped datagram. */
export interface Clues {
  /** The `ip:port` that it came from. */
  readonly source: string | undefined;
  /** Its message, if it could be decoded. */
  readonly message: Message | undefined;
  /** This member. */
  readonly self: Named;
  /** The live peers. */
  readonly members: readonly MemberInfo[];
  /** The cluster that it comes from, if that could be read. */
  readonly cluster: string | undefined;
}

/** A member's id and address. */
export interface Named {
  readonly id: string;
  /** `ip:port`. */
  readonly source: string;
}

/** Returns a hint on what to check and on which member. */
export function hintOf(reason: Suspicious, clues: Clues): string {
  const hint = HINTS[reason];
  const [one, other] = reason === "duplicate-id" ? namesakes(clues) : [];
  if (one !== undefined && other !== undefined) {
    const isSelf = other.source === clues.self.source;
    const whose = isSelf ? `this member, at ${other.source}` : `the member at ${other.source}`;
    return `the member at ${one.source} has the "id" ${
      JSON.stringify(one.id)
    }, and so does ${whose}; it must be unique`;
  }
  if (reason === "other-cluster" && clues.cluster !== undefined) {
    return `the process at ${clues.source} belongs to the "cluster" ${JSON.stringify(clues.cluster)}`;
  }
  return clues.source === undefined ? hint : `${hint}; the last datagram of that kind came from ${clues.source}`;
}

/** Finds two members with the same id, one of which sent the message or is mentioned in it. */
function namesakes({ source, message, self, members }: Clues): [] | [Named, Named] {
  for (const named of namesIn(message, source)) {
    const other = [self, ...members].find(({ id, source }) => id === named.id && source !== named.source);
    if (other !== undefined) return [named, other];
  }
  return [];
}

function namesIn(message: Message | undefined, source: string | undefined): Named[] {
  const names: Named[] = [];
  if (message === undefined) return names;
  // Prefer the observed source address to the one that the sender claims.
  if ("status" in message) names.push({ id: message.status.id, source: source ?? message.status.address });
  const rumors = "rumors" in message ? message.rumors : "gossip" in message ? message.gossip?.rumors ?? [] : [];
  for (const rumor of rumors) if (rumor.kind === "alive") names.push({ id: rumor.id, source: rumor.address });
  return names;
}
