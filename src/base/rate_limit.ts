/**
 * Limits how often the warning about a lasting problem is repeated.
 *
 * @module
 */

/** Time after which a problem that persists is reported again, in ms. */
const REPEAT_AFTER = 600_000;

/** Allows a warning when a problem begins, and then one every ten minutes. Times are monotonic ms. */
export class WarningLimit {
  #warnedAt: number | undefined;

  /** Whether to warn now. If so, the warning counts as given. */
  allows(now: number): boolean {
    if (this.#warnedAt !== undefined && now - this.#warnedAt < REPEAT_AFTER) return false;
    this.#warnedAt = now;
    return true;
  }
}
