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

  /** `stallTimeout` is in ms. */
  constructor(readonly stamp: Stamp, readonly offset: ClockOffset, readonly stallTimeout: number) {}

  /** Returns whether the thread is stalled if that has changed, and undefined otherwise. */
  look(clock: Clock): boolean | undefined {
    // Read the stamp first. A stamp that is newer than `now` would make the offset too large, and so prolong leases.
    const stamped = this.stamp.read();
    const now = clock.now();
    this.offset.observe(stamped, now);
    const isStalled = this.offset.translate(now) - stamped > this.stallTimeout;
    return isStalled === this.#isStalled ? undefined : this.#isStalled = isStalled;
  }
}
