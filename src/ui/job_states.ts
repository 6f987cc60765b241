/**
 * Derives the states of each job, and sorts the jobs that need attention to the top.
 *
 * @module
 */

import type { JobStatus } from "../jobs/status.ts";
import { isFailing, isHeldUp, isRetry, owedFirings } from "../jobs/rules/attention.ts";
import { type Fault, FAULTS, type JobState } from "./page/overview.ts";

/** A job and its states. */
export interface Judged {
  readonly job: JobStatus;
  /** The state that the job's row shows. */
  readonly state: JobState;
  /** The fault under which the top line counts it. It is also its `state`, unless the job is paused. */
  readonly fault: Fault | undefined;
  /** All states that the job is in. The filter finds it by each. */
  readonly states: readonly JobState[];
}

const BY_NAME = new Intl.Collator("en", { numeric: true });

/** Returns the states that a job is in, beginning with the one to show. */
function statesOf(job: JobStatus): [JobState, ...JobState[]] {
  const { isPaused, pattern, overdueSince, overdueReason, last, waiting } = job;
  const isRunning = last?.outcome === "running";
  const isCatchingUp = overdueReason === "catching-up";
  const isOverdue = overdueSince !== null && !isCatchingUp;
  const conditions: [JobState, boolean][] = [
    ["paused", isPaused],
    ["hung", overdueReason === "hung"],
    // A failed firing that holds up later ones is the cause, so it comes before "overdue".
    ["failing", isOverdue && isHeldUp(job)],
    ["overdue", isOverdue],
    ["failing", isFailing(job)],
    ["undone", owedFirings(job) > 0],
    ["retrying", isRetry(last)],
    ["catching up", isCatchingUp],
    ["running", isRunning],
    ["waiting", last === null || waiting !== undefined],
    ["cancelled", last?.isCancelled === true && last.outcome !== "succeeded"],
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
  const first: readonly JobState[] = [...FAULTS, "undone", "retrying", "catching up", "paused", "cancelled"];
  return first.includes(state) ? first.indexOf(state) : first.length + Number(state === "done");
}

/** Returns the jobs in the order in which they are shown. */
export function judge(jobs: readonly JobStatus[]): Judged[] {
  const judged = jobs.map((job) => {
    const states = statesOf(job);
    const fault = states.find((state): state is Fault => FAULTS.some((each) => each === state));
    return { job, state: states[0], fault, states };
  });
  return judged.sort((one, other) =>
    rankOf(one.fault ?? one.state) - rankOf(other.fault ?? other.state) || BY_NAME.compare(one.job.name, other.job.name)
  );
}

/** Whether the filter finds a job: by a part of its name, by a state, or as "failed", which includes a paused job. */
export function isFoundBy(filter: string, { job, states }: Judged): boolean {
  const wanted = filter.trim().toLowerCase();
  return job.name.toLowerCase().includes(wanted) || states.some((state) => state === wanted) ||
    (wanted === "failed" && job.failures > 0);
}
