/**
 * Which firings that were given up still need an operator. Times are in ms since the Unix epoch.
 *
 * The answer follows from the record and the commands, so every member and every listing has it, also after a restart.
 *
 * @module
 */

import { type Control, pendingRetries } from "../records/commands.ts";
import { retriableIn } from "../records/firing.ts";
import type { JobRecord } from "../records/record.ts";
import type { Firings } from "./firings.ts";

/** A firing that nobody retries stops counting this many ms after its last attempt began, so that its alert ends. */
const UNDONE_FOR = 7 * 86_400_000;

/**
 * Counts the firings that were given up, and that no operator has cancelled or retried.
 *
 * Unless every firing matters, later firings take the place of one that was given up. It then counts for one to two
 * periods of its schedule: long enough to notice a lost night, and too short for one failure of a frequent job to alert.
 */
export function countUndone(
  record: JobRecord | undefined,
  control: Control,
  { firings, needsEachFiring }: { readonly firings: Firings; readonly needsEachFiring: boolean },
  now: number,
): number {
  const retried = pendingRetries(control, record).map(({ id }) => id);
  const starts = retriableIn(record).filter(({ id, isCancelled }) => !isCancelled && !retried.includes(id))
    .map(({ startedAt }) => startedAt).sort((one, other) => other - one);
  const isReplaced = (startedAt: number): boolean => {
    const next = firings.after(startedAt);
    return next <= now && firings.after(next) <= now;
  };
  // The latest come first, so each scrape asks the pattern about only one of those that no longer count.
  const expired = starts.findIndex((time) => now >= time + UNDONE_FOR || (!needsEachFiring && isReplaced(time)));
  return expired < 0 ? starts.length : expired;
}
