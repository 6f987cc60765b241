/**
 * Retry delays.
 *
 * @module
 */

import { type Clock, SYSTEM_CLOCK } from "./clock.ts";

/** Returns `first` doubled `times` times, but at most `longest`. Unlike {@linkcode Backoff}, it adds no jitter. */
export function doubled(first: number, times: number, longest = Infinity): number {
  return Math.min(first * 2 ** times, longest);
}

/** Exponential backoff with jitter, so that pods that fail together do not retry together. Durations are in ms. */
export class Backoff {
  readonly #first: number;
  readonly #longest: number;
  readonly #clock: Pick<Clock, "jitter">;
  #failures = 0;

  /** Delays start at about `first` and are capped at `longest`. */
  constructor(first: number, longest: number, clock: Pick<Clock, "jitter"> = SYSTEM_CLOCK) {
    this.#clock = clock;
    this.#first = first;
    this.#longest = longest;
  }

  /** Number of consecutive failures. */
  get failures(): number {
    return this.#failures;
  }

  /** Resets the delay after a success. */
  reset(): void {
    this.#failures = 0;
  }

  /**
   * Records a failure and returns the delay: 50 to 100% of the exponential value. `atLeast` is a lower bound and may
   * exceed the cap.
   */
  next(atLeast = 0): number {
    const wait = doubled(this.#first, Math.min(this.#failures, 20), this.#longest);
    this.#failures++;
    return Math.max(wait * (0.5 + 0.5 * this.#clock.jitter()), atLeast);
  }
}
