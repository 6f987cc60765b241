/**
 * Jobs as `GET /state` lists them.
 *
 * @module
 */

import type { JobStatus } from "../jobs/status.ts";
import { timeOf, unixTimeOf } from "./iso_time.ts";

type LastRun = NonNullable<JobStatus["last"]>;

/** A job in `GET /state`, with ISO 8601 times. */
export type SidecarJob = Omit<JobStatus, "next" | "overdueSince" | "last"> & {
  readonly next: string | null;
  readonly overdueSince: string | null;
  readonly last:
    | Omit<LastRun, "at" | "startedAt"> & { readonly at: string | null; readonly startedAt: string | null }
    | null;
};

/** Converts a job for `GET /state`. */
export function sidecarJobOf(job: JobStatus): SidecarJob {
  const { next, overdueSince, last } = job;
  return {
    ...job,
    next: timeOf(next),
    overdueSince: timeOf(overdueSince),
    last: last && { ...last, at: timeOf(last.at), startedAt: timeOf(last.startedAt) },
  };
}

/** Converts it back. */
export function jobStatusOf(job: SidecarJob): JobStatus {
  const { next, overdueSince, last } = job;
  return {
    ...job,
    next: unixTimeOf(next),
    overdueSince: unixTimeOf(overdueSince),
    last: last && { ...last, at: unixTimeOf(last.at), startedAt: unixTimeOf(last.startedAt) ?? NaN },
  };
}
