/**
 * Derives the state that the page shows for each job, and sorts the jobs that need attention to the top.
 *
 * @module
 */

import type { JobStatus } from "../jobs/status.ts";
import { FAULTS, isFailing, isHeldUp, isRetry, type JobState, owedFirings, shownOutcome } from "./page/overview.ts";

/** A job and its state. */
export interface Judged {
  readonly job: JobStatus;
  readonly state: JobState;
}

const BY_NAME = new Intl.Collator("en", { numeric: true });

export function jobStateOf(job: JobStatus): JobState {
  const { isPaused, pattern, overdueSince, last, waiting } = job;
  if (isPaused) return "paused";
  const isRunning = last?.outcome === "running";
  if (overdueSince !== null) return isRunning ? "hung" : isHeldUp(job) ? "failing" : "overdue";
  if (isRetry(last)) return "retrying";
  if (isFailing(job)) return "failing";
  if (owedFirings(job) > 0) return "undone";
  if (isRunning) return "running";
  if (last === null || waiting) return "waiting";
  if (shownOutcome(last) === "cancelled") return "cancelled";
  return pattern === null ? "done" : "ok";
}

/**
 * Returns a state's position in the list, lowest first. The states `running`, `ok` and `waiting` share one rank, so
 * that a healthy job's row does not move each time that the job runs.
 */
function rankOf(state: JobState): number {
  const first: readonly JobState[] = [...FAULTS, "undone", "retrying", "paused", "cancelled"];
  return first.includes(state) ? first.indexOf(state) : first.length + Number(state === "done");
}

/** Returns the jobs in the order in which they are shown. */
export function judge(jobs: readonly JobStatus[]): Judged[] {
  return jobs.map((job) => ({ job, state: jobStateOf(job) }))
    .sort((one, other) => rankOf(one.state) - rankOf(other.state) || BY_NAME.compare(one.job.name, other.job.name));
}
