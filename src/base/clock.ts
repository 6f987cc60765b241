/**
 * A member's clock. Application tests replace it with virtual time.
 *
 * @module
 */

/** Clocks, timers and jitter. Times are in ms. */
export interface Clock {
  /** Reads the monotonic clock. */
  now(): number;
  /** Reads the wall clock. */
  wall(): number;
  /** Calls `run` once after `ms`. Returns a function that cancels the call. */
  after(ms: number, run: () => void): () => void;
  /** Returns a number in [0, 1) for jitter. It is not cryptographically secure. */
  jitter(): number;
}

/** The machine's time. */
export const SYSTEM_CLOCK: Clock = {
  // Captured once, so that an application's fake timers cannot prolong a lease.
  now: performance.now.bind(performance),
  wall: Date.now,
  after(ms, run): () => void {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
  jitter: () => Math.random(),
};
