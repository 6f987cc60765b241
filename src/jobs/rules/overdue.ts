/**
 * Why a schedule has overdue firings. Times are in ms since the Unix epoch.
 *
 * @module
 */

import { lastRunOf, waitingIn } from "../records/firing.ts";
import { type JobRecord, MISSED_AFTER } from "../records/record.ts";
import type { JobStatus } from "../status.ts";
import type { Starts } from "./starts.ts";

interface OverdueSchedule {
  readonly starts: Starts;
  readonly needsEachFiring: boolean;
  readonly isDeclared: boolean;
}

/** Returns the status's `overdueReason`. */
export function overdueReason(
  record: JobRecord | undefined,
  { starts, starts: { firings }, needsEachFiring, isDeclared }: OverdueSchedule,
  now: number,
): JobStatus["overdueReason"] {
  const last = lastRunOf(record);
  if (last?.outcome === "running") {
    // A firing that is made up late may begin in a long gap of its pattern, such as the night, or have been due before one.
    const gap = Math.min(firings.gapAround(last.at!), firings.gapAround(last.startedAt));
    return now - last.startedAt > gap + MISSED_AFTER ? "hung" : "catching-up";
  }
  if (waitingIn(record).length > 0) return undefined;
  const endedAt = last === null ? 0 : last.lostAt ?? last.startedAt + (last.duration ?? 0);
  if (needsEachFiring && now - endedAt <= MISSED_AFTER) return "catching-up";
  // A skipped firing stays overdue until the next run. So a member that has run the job or logged a skip since the
  // latest firing may well declare it.
  const attendedAt = Math.max(endedAt, record?.reported ?? 0);
  return isDeclared || now - starts.of(firings.after(attendedAt)) <= MISSED_AFTER ? undefined : "unattended";
}
