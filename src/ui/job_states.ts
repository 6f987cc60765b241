/**
 * Judges jobs, and puts those that need attention first.
 *
 * @module
 */

import type { JobStatus } from "../jobs/status.ts";
import { FAULTS, isRetry, type JobState } from "./page/overview.ts";

/** A job and its state. */
export interface Judged {
  readonly job: JobStatus;
  readonly state: JobState;
}

const BY_NAME = new Intl.Collator("en", { numeric: true });

export function jobStateOf({ isPaused, pattern, overdueSince, failures, last }: JobStatus): JobState {
  if (isPaused) return "paused";
  const isRunning = last?.outcome === "running";
  if (overdueSince !== null) return isRunning ? "hung" : "overdue";
  if (isRetry(last)) return "retrying";
  if (failures > 0) return "failing";
  if (isRunning) return "running";
  if (last === null) return "waiting";
  return pattern === null ? "done" : "ok";
}

/** Healthy schedules share one rank, so that a row does not move whenever its job runs. */
function rankOf(state: JobState): number {
  const first: readonly JobState[] = [...FAULTS, "retrying", "paused"];
  return first.includes(state) ? first.indexOf(state) : first.length + Number(state === "done");
}

/** Returns the jobs in the order in which they are shown. */
export function judge(jobs: readonly JobStatus[]): Judged[] {
  return jobs.map((job) => ({ job, state: jobStateOf(job) }))
    .sort((one, other) => rankOf(one.state) - rankOf(other.state) || BY_NAME.compare(one.job.name, other.job.name));
}
