/**
 * Checks the numbers that a test gives to a fake or a memory network.
 *
 * @module
 */

import { types } from "node:util";
import { describe } from "../base/errors.ts";

/** The longest wait or delay: the limit of real timers. */
export const LONGEST_SPAN = 2 ** 31 - 1;
/** It leaves time before the year 10 000, in which cron patterns end. */
const LAST_START_YEAR = 9000;

/** Returns the value, or throws if it is not a number in the range. */
export function checkRange(name: string, value: unknown, least: number, most: number): number {
  if (typeof value === "number" && value >= least && value <= most) return value;
  const Kind = typeof value === "number" ? RangeError : TypeError;
  throw new Kind(`In a test "${name}" must be a number from ${least} to ${most}, got ${describe(value)}`);
}

/** Returns a time in whole ms since the Unix epoch, or throws if a clock cannot start there. */
export function readStart(name: string, value: unknown): number {
  // Fake timers replace the class `Date`.
  const time = types.isDate(value) ? value.getTime() : value;
  if (typeof time === "number" && time >= 0 && time < Date.UTC(LAST_START_YEAR + 1, 0)) return Math.floor(time);
  const Kind = typeof time === "number" ? RangeError : TypeError;
  throw new Kind(
    `In a test "${name}" must be a Date or Unix ms, from 1970 to ${LAST_START_YEAR}, got ${describe(time)}`,
  );
}
