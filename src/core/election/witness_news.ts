/**
 * What a member hears about its witness that tells when to stand and when it is ready. No lease rests on it.
 *
 * @module
 */

import type { Context } from "../context.ts";
import type { Instant } from "../input.ts";
import { ageOf } from "../voters/mod.ts";

/** Stays as it begins in a cluster without a witness. */
export interface WitnessNews {
  /** The latest confirmation of the record that any peer has reported. It may be too late by a datagram's delay. */
  reportedAt: Instant | undefined;
  /** Whether a member that hears a quorum has written the record since this one last heard a quorum. */
  isCutOff: boolean;
  /** When it last asked while an old pod held the former lock, in monotonic ms. */
  lockedOutAt?: number;
  /** Whether only the passing of an outage keeps it from electing. Not kept up to date once it has joined. */
  isWaiting: boolean;
  /** When a peer last showed another record, or settings that keep the two apart. */
  mismatchAt: number;
  /** Whether the voters are so few that a newcomer will be added. */
  lacksVoters: boolean;
}

/** Takes a peer's word that the witness confirmed the record `age` ms ago. */
export function noteReport(self: WitnessNews, age: number, at: Instant): void {
  if (age < ageOf(self.reportedAt, at)) self.reportedAt = { now: at.now - age, wall: at.wall - age };
}

/** Returns the ms since the witness last confirmed the record, to this member or a peer. */
export function reportedAge({ reportedAt }: WitnessNews, context: Context): number {
  return Math.min(ageOf(context.voters.recorded?.confirmedAt, context), ageOf(reportedAt, context));
}

/** Records that a request which was sent then has found an old pod in the former lock. */
export function noteLockedOut(self: WitnessNews, sentAt: number): void {
  self.lockedOutAt = sentAt;
}

/** Records whether the voters run beyond this member's reach. */
export function setCutOff(self: WitnessNews, isCutOff: boolean): void {
  self.isCutOff = isCutOff;
}

/** Records whether only the passing of an outage keeps this member from electing. */
export function setWaiting(self: WitnessNews, isWaiting: boolean): void {
  self.isWaiting = isWaiting;
}

/** Records that a peer's datagrams arrive, and show a mismatch. */
export function noteMismatch(self: WitnessNews, now: number): void {
  self.mismatchAt = now;
}

/** Records that what looked like a mismatch was none. A true one shows again with the peer's next datagram. */
export function forgetMismatch(self: WitnessNews): void {
  self.mismatchAt = -Infinity;
}

/** Records whether a newcomer will be added to the voters. */
export function setLacksVoters(self: WitnessNews, lacksVoters: boolean): void {
  self.lacksVoters = lacksVoters;
}
