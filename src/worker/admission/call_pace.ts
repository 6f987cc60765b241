/**
 * Paces the store calls of an admission, in which a new peer proves that it uses the same store. See `gate.ts`.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";

/**
 * Decides when the next call may begin. A call that gets no answer is soon repeated once, because its connection or its
 * thread may hang. Further repeats wait for at least the store's call timeout, or they would queue up in a slow store
 * until no call met its deadline. Times are monotonic ms.
 */
export class CallPace {
  /** Whether a call has begun and has not ended. */
  #isOpen = false;
  #nextAt = -Infinity;

  /**
   * Returns whether a call may begin, and if so records it. Without an answer, it may be repeated after `retryAfter`
   * ms.
   */
  begin(now: number, retryAfter: number): boolean {
    if (now < this.#nextAt) return false;
    this.#nextAt = now + (this.#isOpen ? Math.max(retryAfter, LIMITS.storeCallTimeout) : retryAfter);
    this.#isOpen = true;
    return true;
  }

  /** Notes the end of a call, and when the next may begin. */
  end(nextAt: number): void {
    this.#isOpen = false;
    this.#nextAt = nextAt;
  }
}
