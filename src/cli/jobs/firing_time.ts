/**
 * Interprets the `--at` of `democracy jobs retry`, which names a _firing_: a time at which a job was due to run.
 *
 * @module
 */

import { timeOf } from "../../sidecar/iso_time.ts";
import { instantOf } from "../output/job_lines.ts";
import { UsageError } from "../errors/usage_error.ts";

/** Unix ms must have exactly 13 digits. A shorter number could be meant as seconds, or as a date without its dashes. */
const UNIX_MS = /^\d{13}$/u;

/** Returns the time in ISO 8601. Throws a UsageError for any text that could be misread. */
export function parseFiringTime(text: string): string {
  if (UNIX_MS.test(text)) return timeOf(Number(text))!;
  const at = Date.parse(text);
  // `Date.parse` also accepts local times, and dates such as 30 February. So accept the text only if formatting the
  // parsed time, with or without its ms, gives the same text again. Temporal would do that, but some builds of
  // Node 26 lack it, such as Homebrew's.
  if (at >= 0 && [timeOf(at), instantOf(at)].includes(text)) return text;
  throw new UsageError(
    '--at needs a time in UTC as "list" prints it, such as 2030-01-31T02:00:00Z, or Unix ms (13 digits)',
  );
}

/**
 * Returns the Unix ms of the firing that the user means by `time`. The CLI prints times in whole seconds, but a firing
 * that was triggered by hand has ms too. So this looks for the firing that prints as `time`, and takes `time` literally
 * if there is none. Throws a UsageError if several firings print as `time`.
 */
export function firingMeantBy(time: string, firings: readonly { readonly at: number }[]): number {
  const fitting = [...new Set(firings.map(({ at }) => at))].filter((at) => instantOf(at) === time);
  if (fitting.length > 1) throw new UsageError(`--at fits several firings: give ${fitting.map(timeOf).join(" or ")}`);
  return fitting[0] ?? Date.parse(time);
}
