/**
 * Limits how many of a member's jobs use the store at once. A call that waits in the store's queue takes many times the
 * memory of a job that waits here.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";

/**
 * How many jobs may use the store at once. A lower limit would save no more memory, and a burst of jobs would then need
 * more database statements.
 */
export const THROTTLE_PLACES = 128;
/**
 * While jobs wait for a place, all places are freed this often, in ms, so that slow calls cannot hold up other jobs.
 */
export const THROTTLE_PERIOD = 100;

/** A semaphore whose places expire. They are given out in order. */
export class Throttle {
  readonly #clock: Pick<Clock, "after">;
  readonly #holders = new Set<object>();
  readonly #waiting: { readonly holder: object; admit(): void }[] = [];
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }

  /** Takes a place, unless `holder` has one. Returns a promise if it has to wait. */
  enter(holder: object): Promise<void> | undefined {
    if (this.#holders.size < THROTTLE_PLACES || this.#holders.has(holder)) {
      this.#holders.add(holder);
      return undefined;
    }
    return new Promise((admit) => {
      this.#waiting.push({ holder, admit });
      this.#review();
    });
  }

  /** Frees the place of `holder`, if it has one. */
  leave(holder: object): void {
    if (this.#holders.delete(holder)) this.#review();
  }

  #review(): void {
    while (this.#holders.size < THROTTLE_PLACES && this.#waiting.length > 0) {
      const { holder, admit } = this.#waiting.shift()!;
      this.#holders.add(holder);
      admit();
    }
    if (this.#waiting.length === 0) {
      this.#cancelTimer?.();
      this.#cancelTimer = undefined;
      return;
    }
    this.#cancelTimer ??= this.#clock.after(THROTTLE_PERIOD, () => {
      this.#cancelTimer = undefined;
      this.#holders.clear();
      this.#review();
    });
  }
}
