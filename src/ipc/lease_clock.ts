/**
 * Checks lease deadlines on the application thread. Uses two clocks, because the monotonic clock stops during suspend
 * and the wall clock can be set back.
 *
 * @module
 */

import { type Clock, SYSTEM_CLOCK } from "../base/clock.ts";

/** The most by which the cached monotonic time can be behind, in microseconds. It is added to each reading. */
const CHECK_AGE = 1_001;

/** Checks deadlines cheaply enough to be called many times per millisecond. */
export class LeaseClock {
  protected readonly clock: Clock;
  // The last clock readings.
  #wall = -1;
  #monotonic = 0;

  constructor(clock: Clock = SYSTEM_CLOCK) {
    this.clock = clock;
  }

  /**
   * Whether neither deadline has passed. `deadline` is in monotonic microseconds and `wallDeadline` in Unix ms. The
   * monotonic clock is reread only when the wall clock changes, which halves the cost in a busy loop. The cached
   * reading can therefore be a millisecond old, so `CHECK_AGE` is added to it.
   */
  isBefore(deadline: number, wallDeadline: number): boolean {
    const wall = this.clock.wall();
    if (wall !== this.#wall) {
      this.#wall = wall;
      this.#monotonic = this.clock.now() * 1000 + CHECK_AGE;
    }
    return this.#monotonic < deadline && wall < wallDeadline;
  }

  /** Returns the ms until the earlier deadline, or 0 if it has passed. */
  until(deadline: number, wallDeadline: number): number {
    return Math.max(0, Math.min(deadline / 1000 - this.clock.now(), wallDeadline - this.clock.wall()));
  }
}
