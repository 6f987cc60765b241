/**
 * Watches the application's thread from the worker.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import type { Stamp } from "../ipc/stamp.ts";
import type { ClockOffset } from "./clock_offset.ts";

/** In ms: from which age a stamp shows a block, and from which a stall. */
export interface StampAges {
  readonly blocked: number;
  readonly stalled: number;
}

/** Tells when the application's thread is blocked, stalls or resumes. */
export class StallWatch {
  #isStalled = false;
  #blockedAt = -Infinity;

  constructor(readonly stamp: Stamp, readonly offset: ClockOffset, readonly clock: Clock, readonly ages: StampAges) {}

  /** Returns whether the thread is stalled if that has changed, and undefined otherwise. */
  look(): boolean | undefined {
    const isStalled = this.#age() > this.ages.stalled;
    return isStalled === this.#isStalled ? undefined : this.#isStalled = isStalled;
  }

  /** Stays true for a while after a block, because a call gets nowhere in the short gap before the next. */
  isBlocked(): boolean {
    this.#age();
    return this.clock.now() - this.#blockedAt <= 2 * this.ages.blocked;
  }

  #age(): number {
    // Read the stamp first. A stamp that is newer than `now` would make the offset too large, and so prolong leases.
    const stamped = this.stamp.read();
    const now = this.clock.now();
    this.offset.observe(stamped, now);
    const age = this.offset.translate(now) - stamped;
    if (age > this.ages.blocked) this.#blockedAt = now;
    return age;
  }
}
