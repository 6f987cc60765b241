/**
 * The loop's only timer.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";

/** A timer that would fire early by more than this fraction of an interval is set again. */
const TIMER_SLACK = 8;

/** A timer that is cheap to move. Times are ms on the monotonic clock. */
export class Alarm {
  readonly #clock: Clock;
  readonly #slack: number;
  readonly #ring: () => void;
  #cancel: (() => void) | undefined;
  #due = Number.POSITIVE_INFINITY;

  /** `ring` receives how late the timer fired. */
  constructor(clock: Clock, interval: number, ring: (lateness: number) => void) {
    this.#clock = clock;
    this.#slack = interval / TIMER_SLACK;
    this.#ring = (): void => {
      const lateness = Math.max(0, clock.now() - this.#due);
      this.#cancel = undefined;
      this.#due = Number.POSITIVE_INFINITY;
      ring(lateness);
    };
  }

  /** Rings at `due`, or a little earlier. */
  set(due: number, now: number): void {
    // A timer that fires a little early costs one tick; setting it again for every datagram would cost more.
    if (due >= this.#due && due < this.#due + this.#slack) return;
    this.#cancel?.();
    this.#due = due;
    this.#cancel = this.#clock.after(Math.max(0, Math.ceil(due - now)), this.#ring);
  }

  /** Cancels the timer for good. */
  stop(): void {
    this.#cancel?.();
  }
}
