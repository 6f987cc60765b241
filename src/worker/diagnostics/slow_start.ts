/**
 * Tells the start with a distant store from an outage. The login, a new table, the first record and admission take about
 * twenty round trips.
 *
 * @module
 */

import { DEFAULTS } from "../../base/limits.ts";
import type { QuorumStatus } from "../../core/step.ts";

/** In timeouts, of the default length at most: how long the first answer may take, and the whole start. */
const START_TIMEOUTS = { firstAnswer: 5, start: 10 } as const;
/** How many times as long as its first answer a start may take. So a near store delays no warning. */
const START_PER_ANSWER = 4;

/** Follows one member's start. Times are monotonic ms. */
export class SlowStart {
  readonly #timeout: number;
  readonly #startedAt: number;
  /** How long the start may take. Unknown until the witness answers. */
  #allowed: number | undefined;

  constructor(timeout: number, now: number) {
    this.#timeout = Math.min(timeout, DEFAULTS.timeout);
    this.#startedAt = now;
  }

  /** Whether the store's distance may be all that is wrong. Call it on every tick. */
  excuses({ witness, hasLeader, isQuorum }: QuorumStatus, now: number, error: string | undefined): boolean {
    if (witness === undefined) return false;
    const age = now - this.#startedAt;
    if (error !== undefined || (hasLeader && isQuorum)) this.#allowed = 0;
    if (Number.isFinite(witness.lastContact)) {
      this.#allowed ??= Math.min(START_PER_ANSWER * age, START_TIMEOUTS.start * this.#timeout);
    }
    const reason = witness.wait?.reason;
    // A write that is on its way, or has lost the race to found the record, counts as unwritten.
    const isUsual = reason === undefined || reason === "unread" || reason === "founding" || reason === "unwritten";
    return isUsual && age < (this.#allowed ?? START_TIMEOUTS.firstAnswer * this.#timeout);
  }
}
