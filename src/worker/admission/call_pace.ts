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

  /** Returns whether a call may begin, and if so notes it. After `patience` ms it may be repeated. */
  begin(now: number, patience: number): boolean {
    if (now < this.#nextAt) return false;
    this.#nextAt = now + (this.#isOpen ? Math.max(patience, LIMITS.storeCallTimeout) : patience);
    this.#isOpen = true;
    return true;
  }

  /** Notes the end of a call, and when the next may begin. */
  end(nextAt: number): void {
    this.#isOpen = false;
    this.#nextAt = nextAt;
  }
}
