/**
 * The `--at` of `democracy jobs retry`.
 *
 * @module
 */

import { timeOf } from "../../sidecar/iso_time.ts";
import { instantOf } from "../job_lines.ts";
import { UsageError } from "../usage_error.ts";

/** Fewer digits may be seconds, or a date without its dashes. */
const UNIX_MS = /^\d{13}$/u;

/** Returns the time in ISO 8601. Throws a UsageError for any text that could be misread. */
export function parseFiringTime(text: string): string {
  if (UNIX_MS.test(text)) return timeOf(Number(text))!;
  const at = Date.parse(text);
  // `Date.parse` also takes local times, and 30 February.
  if (at >= 0 && [timeOf(at), instantOf(at)].includes(text)) return text;
  throw new UsageError(
    '--at needs a time in UTC as "list" prints it, such as 2030-01-31T02:00:00Z, or Unix ms (13 digits)',
  );
}

/** The tables and `exec` print whole seconds, but a triggered firing has a fraction. Throws a UsageError if several fit. */
export function firingMeantBy(time: string, firings: readonly { readonly at: number }[]): number {
  const fitting = [...new Set(firings.map(({ at }) => at))].filter((at) => instantOf(at) === time);
  if (fitting.length > 1) throw new UsageError(`--at fits several firings: give ${fitting.map(timeOf).join(" or ")}`);
  return fitting[0] ?? Date.parse(time);
}
