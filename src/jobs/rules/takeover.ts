/**
 * When a member may replace a record that shows another's run. With the rules in `runs/run_lease.ts`, this keeps runs
 * apart.
 *
 * @module
 */

import { isRunning, type JobRecord } from "../records/record.ts";

/**
 * Returns the ms for which a member must have seen this version of the record before it may replace it, or Infinity.
 * `isLeader` says whether the member holds the election's lease, and must be checked after the version was seen.
 */
export function takeoverAfter(record: JobRecord | undefined, isLeader: boolean): number {
  if (!isRunning(record)) return 0;
  const { lease } = record!;
  if (lease === undefined) return isLeader ? 0 : Infinity;
  return isLeader ? lease.leaderWaits ?? lease.duration : lease.duration;
}
