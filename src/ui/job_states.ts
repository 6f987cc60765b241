/**
 * Derives the states of each job, and sorts the jobs that need attention to the top.
 *
 * @module
 */

import type { JobStatus } from "../jobs/status.ts";
import { isFailing, isHeldUp, isRetry, owedFirings, shownOutcome } from "../jobs/rules/attention.ts";
import { FAULTS, type JobState } from "./page/overview.ts";

/** A job and its states. */
export interface Judged {
  readonly job: JobStatus;
  /** The state that the job's row shows, and under which the top line counts it. */
  readonly state: JobState;
  /** All states that the job is in. The filter finds it by each. */
  readonly states: readonly JobState[];
}

const BY_NAME = new Intl.Collator("en", { numeric: true });

/** Returns the states that a job is in, beginning with the one to show. */
function statesOf(job: JobStatus): [JobState, ...JobState[]] {
  const { isPaused, pattern, overdueSince, last, waiting, latestEnding } = job;
  const isRunning = last?.outcome === "running";
  const isOverdue = overdueSince !== null;
  const conditions: [JobState, boolean][] = [
    ["paused", isPaused],
    ["hung", isOverdue && isRunning],
    // A failed firing that holds up later ones is the cause, so it comes before "overdue".
    ["failing", isOverdue && isHeldUp(job)],
    ["overdue", isOverdue],
    // The retry of an older firing must not hide that the latest has failed.
    ["failing", latestEnding === "failed" && isFailing(job)],
    ["retrying", isRetry(last)],
    ["failing", isFailing(job)],
    ["undone", owedFirings(job) > 0],
    ["running", isRunning],
    ["waiting", last === null || waiting !== undefined],
    ["cancelled", last !== null && shownOutcome(last) === "cancelled"],
  ];
  const [shown = pattern === null ? "done" : "ok", ...hidden] = conditions.filter(([, holds]) => holds)
    .map(([state]) => state);
  // An undone firing that is not owed leaves the row alone. It still raises an alert, so the filter must find it.
  return job.undone ? [shown, ...hidden, "undone"] : [shown, ...hidden];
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
  const judged = jobs.map((job) => {
    const states = statesOf(job);
    return { job, state: states[0], states };
  });
  return judged.sort((one, other) =>
    rankOf(one.state) - rankOf(other.state) || BY_NAME.compare(one.job.name, other.job.name)
  );
}
