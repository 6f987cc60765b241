/**
 * Estimates the offset to another thread's monotonic clock.
 *
 * `performance.now()` has a different origin in each thread, and `timeOrigin` is too coarse to convert between them.
 * The other thread therefore reports clock readings through messages and shared memory. By the time a reading arrives,
 * that clock can only have advanced, so `reading - now` is a lower bound on the offset. The largest bound seen is the
 * tightest. A deadline translated with it may be early but is never late. Threads on one machine share a clock rate, so
 * the bound stays valid.
 *
 * @module
 */

/** Translates times of this thread's monotonic clock into another thread's, erring on the early side. */
export class ClockOffset {
  #offset: number;

  /** Starts from a first `reading` of the other clock, received at local time `now`. Both are in ms. */
  constructor(reading: number, now: number) {
    this.#offset = reading - now;
  }

  /** Takes another reading into account. */
  observe(reading: number, now: number): void {
    this.#offset = Math.max(this.#offset, reading - now);
  }

  /** Returns a lower bound on the other clock's value at local `time`. */
  translate(time: number): number {
    return time + this.#offset;
  }
}
