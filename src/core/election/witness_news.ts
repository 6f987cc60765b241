/**
 * What the election needs to know about the witness, the store that records who the voters are. It decides when this
 * member stands and when it is ready. No lease rests on it.
 *
 * @module
 */

import type { Context } from "../context.ts";
import type { Instant } from "../input.ts";
import { leaseLength } from "../lease/mod.ts";
import { ageOf } from "../voters/mod.ts";

/** The witness's policy writes these fields. Without a witness, they keep their initial values. */
export interface WitnessNews {
  /**
   * When the witness last confirmed the record to a peer, by that peer's report. The true time is earlier by the delay
   * of the report's datagram.
   */
  reportedAt: Instant | undefined;
  /**
   * Whether the voters run beyond this member's reach: a member that hears a quorum has written the record since this
   * member last heard one.
   */
  isCutOff: boolean;
  /**
   * When this member last sent a request that found the former lock held, in monotonic ms. That is the lock which the
   * application used before this library, and which a pod of its previous version may still hold.
   */
  lockedOutAt?: number;
  /**
   * Whether this member could elect a leader once it has waited out the option `outage`, and lacks nothing else. It is
   * not kept up to date once the member has joined.
   */
  isWaiting: boolean;
  /** When a peer last showed another record, or settings such as another secret that keep it apart from this member. */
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

/** Whether the witness, if there is one, has answered this member or a peer recently enough for a lease of `ms`. */
export function isConfirmed(self: WitnessNews, context: Context, ms: number = context.config.interval): boolean {
  const { config, voters: { set: { bounds: { outage } } } } = context;
  return outage === Infinity || reportedAge(self, context) + ms < leaseLength(outage, config.drift);
}

/** Records that the request sent at `sentAt` has found the former lock held by a pod of the previous version. */
export function noteLockedOut(self: WitnessNews, sentAt: number): void {
  self.lockedOutAt = sentAt;
}

/** Records whether the voters run beyond this member's reach. */
export function setCutOff(self: WitnessNews, isCutOff: boolean): void {
  self.isCutOff = isCutOff;
}

/** Records whether this member only has to wait out `outage` before it can elect a leader. */
export function setWaiting(self: WitnessNews, isWaiting: boolean): void {
  self.isWaiting = isWaiting;
}

/** Records that a peer's datagrams arrive, but show another record or other settings. */
export function noteMismatch(self: WitnessNews, now: number): void {
  self.mismatchAt = now;
}

/** Forgets a mismatch that has turned out to be none. A true mismatch shows again with the peer's next datagram. */
export function forgetMismatch(self: WitnessNews): void {
  self.mismatchAt = -Infinity;
}

/** Records whether a newcomer will be added to the voters. */
export function setLacksVoters(self: WitnessNews, lacksVoters: boolean): void {
  self.lacksVoters = lacksVoters;
}
