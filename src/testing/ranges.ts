/**
 * Checks the numbers that a test gives to a memory network.
 *
 * @module
 */

import { describe } from "../base/errors.ts";

/** The longest span of virtual time in one call: the limit of real timers. */
export const LONGEST_SPAN = 2 ** 31 - 1;

/** Returns the value, or throws if it is not a number in the range. */
export function checkRange(name: string, value: unknown, least: number, most: number): number {
  if (typeof value === "number" && value >= least && value <= most) return value;
  const Kind = typeof value === "number" ? RangeError : TypeError;
  throw new Kind(`In a test "${name}" must be a number from ${least} to ${most}, got ${describe(value)}`);
}
