/**
 * Notices that this member is short of CPU. All answers then seem late or missing, from the peers and the store alike.
 *
 * @module
 */

/**
 * The member is short of CPU if `count` timers within the last `within` ms have each fired at least `by` ms late. A
 * single pause of the process does not count, because it delays only one timer.
 */
const LATE_TIMERS = { count: 3, within: 10_000, by: 300 };

/** Follows the loop's timer. Times are monotonic ms. */
export class Starvation {
  readonly #lateAt: number[] = [];

  noteTimer(lateness: number, now: number): void {
    if (lateness >= LATE_TIMERS.by && this.#lateAt.push(now) > LATE_TIMERS.count) this.#lateAt.shift();
  }

  isStarved(now: number): boolean {
    return this.#lateAt.length === LATE_TIMERS.count && now - this.#lateAt[0]! <= LATE_TIMERS.within;
  }
}
