/**
 * The loop's only timer.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";

/** A timer that is cheap to move. Times are ms on the monotonic clock. */
export class Alarm {
  readonly #clock: Clock;
  readonly #fire: () => void;
  #cancel: (() => void) | undefined;
  #due = Infinity;
  #firesAt = Infinity;

  /** `ring` receives how late the timer fired. */
  constructor(clock: Clock, ring: (lateness: number) => void) {
    this.#clock = clock;
    this.#fire = (): void => {
      const now = clock.now();
      this.#cancel = undefined;
      this.#firesAt = Infinity;
      if (now < this.#due) this.set(this.#due, now);
      else ring(now - this.#due);
    };
  }

  /** Rings at `due`, instead of the time that was set before. */
  set(due: number, now: number): void {
    this.#due = due;
    // Most datagrams move the alarm to a later time. The old timer is then left running, and sets a new one when it
    // fires early. Cancelling it would gain nothing, because Node still wakes up for a cancelled timer.
    if (due >= this.#firesAt) return;
    this.#cancel?.();
    this.#firesAt = due;
    this.#cancel = this.#clock.after(Math.max(0, Math.ceil(due - now)), this.#fire);
  }

  /** Cancels the timer for good. */
  stop(): void {
    this.#cancel?.();
  }
}
