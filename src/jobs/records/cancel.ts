/**
 * A cancel in a job's record. A command tells the runner to stop, but a member may claim the next attempt before it has
 * read that command. So the operator also marks the run in the record, which every claim has to replace by a swap.
 *
 * @module
 */

import { asCancelled, endingOf, lastFiring, waitingIn, withEnded, withFiring } from "./firing.ts";
import { isSameRun, type JobRecord, type RunInfo } from "./record.ts";

/**
 * Returns the record with `run` cancelled. It is unchanged unless the run is in progress or waits for another attempt.
 * An operator who has found the run ended passes the time, in ms since the Unix epoch.
 */
export function withCancel(record: JobRecord, run: RunInfo, cancelledAt?: number): JobRecord {
  const last = lastFiring(record);
  if (last?.state === "running" && isSameRun(last.run, run)) return withFiring(record, asCancelled(last));
  const waiting = waitingIn(record).find((firing) => isSameRun(firing.run, run));
  return waiting === undefined ? record : withEnded(record, asCancelled(waiting, cancelledAt));
}

/**
 * Returns `record`, which a runner is about to write, with any cancel that an operator has marked in `stored`. The
 * runner has derived `record` from its own claim, so the write would otherwise erase that cancel. A cancelled run does
 * not count among the job's `failures`.
 */
export function keepingCancel(stored: JobRecord, record: JobRecord): JobRecord {
  const postponed = record.postponed?.last;
  if (postponed && endingOf(stored, postponed)?.isCancelled) record = withCancel(record, postponed);
  const cancelled = stored.last!.isCancelled ? withCancel(record, record.last!) : record;
  return cancelled === record ? record : { ...cancelled, failures: stored.failures };
}
