/**
 * What cron patterns and intervals have in common.
 *
 * @module
 */

/** A series of times, in ms since the Unix epoch. */
export interface Times {
  /** Returns the first time of the series after `time`, or Infinity. */
  after(time: number): number;
  /** Returns the earliest of the last `count` times before `time`, if there is any. */
  before(time: number, count: number): number | undefined;
}
