/**
 * Validates the option `backoff` of `whileLeading`.
 *
 * @module
 */

import { Checks, unknownOption } from "../../base/checks.ts";
import { BOUNDS, DEFAULTS } from "../../base/limits.ts";

const LEAD = new Checks("lead");

/** The first and the longest time for which a member stays out of an election after a failure, in ms. */
interface BackoffLimits {
  readonly first: number;
  readonly longest: number;
}

/** Applies the defaults. Throws a TypeError or a RangeError. */
export function readBackoff({ first, longest }: Partial<BackoffLimits> = {}): BackoffLimits {
  const most = checkWait("backoff.longest", longest ?? Math.max(DEFAULTS.longestBackoff, first ?? 0));
  const least = checkWait("backoff.first", first ?? Math.min(DEFAULTS.firstBackoff, most));
  if (least <= most) return { first: least, longest: most };
  throw LEAD.outOfRange("backoff.first", `at most "backoff.longest" (${most})`, least);
}

/**
 * Returns a warning if `readBackoff` ignores the option, or a part of it. It cannot be an error, because programs for
 * earlier releases may pass anything here.
 */
export function ignoredBackoff(backoff: unknown): string | undefined {
  if (backoff === undefined) return undefined;
  const form = "Write it as { backoff: { first: 5000, longest: 60_000 } }, in ms";
  if (typeof backoff !== "object" || backoff === null || Array.isArray(backoff)) {
    return `whileLeading() ignores a "backoff" that is not an object. Only jobs take a number. ${form}`;
  }
  const unknown = unknownOption(backoff, ["first", "longest"]);
  return unknown && `In "backoff", whileLeading() ignores the ${unknown}`;
}

function checkWait(name: string, value: unknown): number {
  if (typeof value !== "number") throw LEAD.notNumber(name, "a number of ms", value);
  if (value > 0 && value <= BOUNDS.maxBackoff) return value;
  throw LEAD.outOfRange(name, `above 0 and at most ${BOUNDS.maxBackoff} ms`, value);
}
