/**
 * Ranks the members in a named election. Unless the election goes by weight, this uses rendezvous hashing (D. Thaler,
 * C. Ravishankar, 1998). Each election then orders the members differently, so leaderships spread evenly and few move
 * when a member joins or leaves.
 *
 * @module
 */

import type { Peer } from "../../membership/peer.ts";
import type { ElectionName } from "../../message/message.ts";
import { hashOf } from "../../util/hash.ts";
import { outranks } from "../rank.ts";
import type { ElectionState } from "../state.ts";
import type { NamedParticipation } from "./state.ts";

/** The inputs to a member's rank in an election. */
export interface Ranked {
  /** The member's id, or its address if no id was configured. */
  readonly key: string;
  readonly id: string;
  readonly weight: number;
}

/** An eligible peer and the inputs to its rank. */
export type Rival = Ranked & { readonly peer: Peer };

/** Whether `left` comes before `right` in that election. A strict total order as long as ids differ. */
export function precedes({ election, byWeight }: NamedParticipation, left: Ranked, right: Ranked): boolean {
  if (byWeight) return outranks(left, right);
  const first = affinity(election, left.key);
  const second = affinity(election, right.key);
  return first !== second ? first > second : left.id > right.id;
}

/**
 * Whether a peer ranks above this member in the election. Undefined if the peer's election list, which carries the key
 * for its rank, has not arrived.
 */
export function precedesSelf(
  self: ElectionState,
  election: ElectionName,
  { boot, id, weight }: Peer,
): boolean | undefined {
  const key = self.named.lists.get(boot)?.key;
  return key === undefined
    ? undefined
    : precedes(self.named.participations.get(election)!, { key, id, weight }, ownRank(self));
}

/** Returns the inputs to this member's rank. */
export function ownRank({ context: { config: { rankKey, id, weight } } }: ElectionState): Ranked {
  return { key: rankKey ?? id, id, weight };
}

/** Returns a member's score for an election: 32 pseudorandom bits that every member computes identically. */
export function affinity(election: ElectionName, key: string): number {
  return scramble(hashOf(election) ^ scramble(hashOf(key)));
}

/** The MurmurHash3 finalizer (A. Appleby). Each input bit flips about half of the output bits. */
function scramble(hash: number): number {
  let mixed = hash ^ hash >>> 16;
  mixed = Math.imul(mixed, 0x85ebca6b);
  mixed ^= mixed >>> 13;
  mixed = Math.imul(mixed, 0xc2b2ae35);
  return (mixed ^ mixed >>> 16) >>> 0;
}
