/**
 * Why a schedule has overdue firings. Times are in ms since the Unix epoch.
 *
 * @module
 */

import { lastRunOf, waitingIn } from "../records/firing.ts";
import { endOf, type JobRecord, MISSED_AFTER } from "../records/record.ts";
import type { JobStatus } from "../status.ts";
import type { Starts } from "./starts.ts";

/** For this many ms after a firing, a restart or a frozen member is a likelier cause than a job that is gone. */
const UNATTENDED_AFTER = 300_000;

interface OverdueSchedule {
  /** The oldest firing that is overdue. */
  readonly overdueSince: number;
  readonly starts: Starts;
  readonly needsEachFiring: boolean;
  readonly isDeclared: boolean;
}

/** Returns the status's `overdueReason`. */
export function overdueReason(
  record: JobRecord | undefined,
  { overdueSince, starts, starts: { firings }, needsEachFiring, isDeclared }: OverdueSchedule,
  now: number,
): JobStatus["overdueReason"] {
  const last = lastRunOf(record);
  if (last?.outcome === "running") {
    const { at, startedAt, attempt, isTriggered } = last;
    // A late run may lie in a long gap of its pattern, such as the night, and so may its firing.
    const gap = Math.min(...[at!, startedAt, firings.after(startedAt)].map((time) => firings.gapAround(time)));
    if (now - startedAt > gap + MISSED_AFTER) return "hung";
    // A trigger or a further attempt that holds up a firing makes up for nothing.
    const makesUp = (attempt === 1 && !isTriggered) || (needsEachFiring && overdueSince <= startedAt);
    return makesUp ? "catching-up" : undefined;
  }
  if (waitingIn(record).length > 0) return undefined;
  const endedAt = last === null ? 0 : endOf(last);
  if (needsEachFiring && now - endedAt <= MISSED_AFTER) return "catching-up";
  // A skipped firing stays overdue until the next run. So a member that has run the job or logged a skip since the
  // latest firing may well declare it.
  const attendedAt = Math.max(endedAt, record?.reported ?? 0);
  return isDeclared || now - starts.of(firings.after(attendedAt)) <= UNATTENDED_AFTER ? undefined : "unattended";
}
