/**
 * Watches the application's thread from the worker.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import type { Stamp } from "../ipc/stamp.ts";
import type { ClockOffset } from "./clock_offset.ts";

/** Tells when the application's thread stalls or resumes. */
export class StallWatch {
  #isStalled = false;

  constructor(
    readonly stamp: Stamp,
    readonly offset: ClockOffset,
    readonly clock: Clock,
    readonly stallTimeout: number,
  ) {}

  /** Returns whether the thread is stalled if that has changed, and undefined otherwise. */
  look(): boolean | undefined {
    const isStalled = this.#age() > this.stallTimeout;
    if (isStalled === this.#isStalled) return undefined;
    this.#isStalled = isStalled;
    return isStalled;
  }

  #age(): number {
    // Read the stamp first. A stamp that is newer than `now` would make the offset too large, and so prolong leases.
    const stamped = this.stamp.readProgress();
    const now = this.clock.now();
    this.offset.observe(stamped, now);
    return this.offset.translate(now) - stamped;
  }
}
