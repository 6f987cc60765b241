/**
 * When an admission may call the store again.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";

/**
 * A call without an answer is repeated once, because its connection or its thread may hang. Further ones would queue in a
 * slow store until none met its deadline. Times are monotonic ms.
 */
export class CallPace {
  #isOpen = false;
  #nextAt = -Infinity;

  /** Returns whether a call may begin, and if so notes it. After `retryAfter` ms it may be repeated. */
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
