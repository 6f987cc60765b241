/**
 * Ranks members for spread elections by rendezvous hashing (D. Thaler, C. Ravishankar, 1998). Each election orders the
 * members differently, so leaderships spread evenly and few move when a member joins or leaves.
 *
 * @module
 */

import type { Boot, ElectionName } from "../../message/message.ts";
import { outranks } from "../rank.ts";
import type { Contest } from "./state.ts";

/** The inputs to a member's rank in an election. */
export interface Ranked {
  readonly boot: Boot;
  /** The member's id, or its address if no id was configured. */
  readonly key: string;
  readonly id: string;
  readonly weight: number;
}

/** Whether `left` comes before `right` in that election. A strict total order as long as ids differ. */
export function precedes({ election, byWeight }: Contest, left: Ranked, right: Ranked): boolean {
  if (byWeight) return outranks(left, right);
  const [first, second] = [affinity(election, left.key), affinity(election, right.key)];
  return first !== second ? first > second : left.id > right.id;
}

/** Returns a member's score for an election: 32 pseudorandom bits that every member computes identically. */
export function affinity(election: ElectionName, key: string): number {
  return scramble(hashOf(election) ^ scramble(hashOf(key)));
}

/** FNV-1a (G. Fowler, L. C. Noll, K.-P. Vo), over UTF-16 code units. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let place = 0; place < text.length; place++) hash = Math.imul(hash ^ text.charCodeAt(place), 0x01000193);
  return hash;
}

/** The MurmurHash3 finalizer (A. Appleby). Each input bit flips about half of the output bits. */
function scramble(hash: number): number {
  let mixed = hash ^ hash >>> 16;
  mixed = Math.imul(mixed, 0x85ebca6b);
  mixed ^= mixed >>> 13;
  mixed = Math.imul(mixed, 0xc2b2ae35);
  return (mixed ^ mixed >>> 16) >>> 0;
}
