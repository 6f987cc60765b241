/**
 * Jobs as `GET /state` lists them.
 *
 * @module
 */

import type { JobStatus } from "../jobs/status.ts";
import { timeOf, unixTimeOf } from "./iso_time.ts";

type LastRun = NonNullable<JobStatus["last"]>;
type SidecarRun = Omit<LastRun, "at" | "startedAt" | "lostAt" | "cancelledAt"> & {
  readonly at: string | null;
  readonly startedAt: string | null;
  readonly lostAt?: string | null;
  readonly cancelledAt?: string | null;
};
type SidecarFiring = Omit<NonNullable<JobStatus["givenUp"]>[number], "at"> & { readonly at: string | null };

/** A job in `GET /state`, with ISO 8601 times. */
export type SidecarJob = Omit<JobStatus, "next" | "overdueSince" | "last" | "waiting" | "givenUp"> & {
  readonly next: string | null;
  readonly overdueSince: string | null;
  readonly last: SidecarRun | null;
  readonly waiting?: SidecarRun;
  readonly givenUp?: readonly SidecarFiring[];
};

/** Converts a job for `GET /state`. */
export function sidecarJobOf({ waiting, givenUp, ...job }: JobStatus): SidecarJob {
  const { next, overdueSince, last } = job;
  return {
    ...job,
    next: timeOf(next),
    overdueSince: timeOf(overdueSince),
    last: last && sidecarRunOf(last),
    ...waiting && { waiting: sidecarRunOf(waiting) },
    ...givenUp && { givenUp: givenUp.map((firing) => ({ ...firing, at: timeOf(firing.at) })) },
  };
}

/** Converts a job from `GET /state` back to a status with times in Unix ms. */
export function jobStatusOf({ waiting, givenUp, ...job }: SidecarJob): JobStatus {
  const { next, overdueSince, last } = job;
  return {
    ...job,
    next: unixTimeOf(next),
    overdueSince: unixTimeOf(overdueSince),
    last: last && runInfoOf(last),
    ...waiting && { waiting: runInfoOf(waiting) },
    ...givenUp && { givenUp: givenUp.map((firing) => ({ ...firing, at: unixTimeOf(firing.at) ?? NaN })) },
  };
}

/** Gives a run ISO 8601 times. */
export function sidecarRunOf({ lostAt, cancelledAt, ...run }: LastRun): SidecarRun {
  const loss = lostAt !== undefined && { lostAt: timeOf(lostAt) };
  const cancel = cancelledAt !== undefined && { cancelledAt: timeOf(cancelledAt) };
  return { ...run, at: timeOf(run.at), startedAt: timeOf(run.startedAt), ...loss, ...cancel };
}

function runInfoOf({ lostAt, cancelledAt, ...run }: SidecarRun): LastRun {
  const loss = lostAt !== undefined && { lostAt: unixTimeOf(lostAt) ?? NaN };
  const cancel = cancelledAt !== undefined && { cancelledAt: unixTimeOf(cancelledAt) ?? NaN };
  return { ...run, at: unixTimeOf(run.at), startedAt: unixTimeOf(run.startedAt) ?? NaN, ...loss, ...cancel };
}
