/**
 * Validates the options of `whileLeading`.
 *
 * @module
 */

import { Checks, unknownOption } from "../../base/checks.ts";
import { BOUNDS, DEFAULTS } from "../../base/limits.ts";

const LEAD = new Checks("lead");
const BACKOFF_FORM = "Write { backoff: { first: 5000, longest: 60_000 } }, in ms";

/** The first and the longest time for which a member stays out of an election after a failure, in ms. */
interface BackoffLimits {
  readonly first: number;
  readonly longest: number;
}

/** Applies the defaults. Throws a TypeError or a RangeError. */
export function readBackoff(backoff: Partial<BackoffLimits> | undefined): BackoffLimits {
  const { first, longest } = backoff ?? {};
  // Checked before the default of `longest` is derived from it, or the error would name `longest`.
  checkWait("backoff.first", first ?? DEFAULTS.firstBackoff);
  const most = checkWait("backoff.longest", longest ?? Math.max(DEFAULTS.longestBackoff, first ?? 0));
  const least = first ?? Math.min(DEFAULTS.firstBackoff, most);
  if (least <= most) return { first: least, longest: most };
  throw LEAD.outOfRange("backoff.first", `at most "backoff.longest" (${most})`, least);
}

/**
 * Returns a warning if `whileLeading` ignores an option, or a part of one. It cannot be an error, because programs for
 * earlier releases may pass anything here.
 */
export function ignoredOption(options: { readonly backoff?: unknown }): string | undefined {
  if (typeof options !== "object") return `whileLeading() ignores options that are not an object. ${BACKOFF_FORM}`;
  if ("patience" in options) return 'whileLeading() ignores "patience". Pass it to new Democracy() or election()';
  const unknown = unknownOption(options, ["signal", "backoff"]);
  return unknown === undefined ? ignoredBackoff(options.backoff) : `whileLeading() ignores the ${unknown}`;
}

function ignoredBackoff(backoff: unknown): string | undefined {
  if (backoff === undefined || backoff === null) return undefined;
  if (typeof backoff !== "object" || Array.isArray(backoff)) {
    return `whileLeading() ignores a "backoff" that is not an object. Only jobs take a number. ${BACKOFF_FORM}`;
  }
  const unknown = unknownOption(backoff, ["first", "longest"]);
  return unknown && `In "backoff", whileLeading() ignores the ${unknown}`;
}

function checkWait(name: string, value: unknown): number {
  if (typeof value !== "number") throw LEAD.notNumber(name, "a number of ms", value);
  if (value > 0 && value <= BOUNDS.maxBackoff) return value;
  throw LEAD.outOfRange(name, `above 0 and at most ${BOUNDS.maxBackoff} ms`, value);
}
