/**
 * The log lines for a run's outcome.
 *
 * @module
 */

import { type Fields, secondsOf } from "../../base/log/events.ts";
import type { Retriable } from "../records/firing.ts";
import type { RunInfo } from "../records/record.ts";
import { timeText } from "../records/time_text.ts";
import { LOSS_WAIT } from "../rules/attempts.ts";
import type { Job } from "./job.ts";
import { CancelledRun } from "../context.ts";

/** The facts about a run's outcome that the log needs and the record does not hold. */
export interface OutcomeDetails {
  /** Such as "2 of 3", if the job has retries. */
  readonly attemptText: string | undefined;
  /** What a failed run has thrown. */
  readonly err: unknown;
  /** Whether `onError` or an earlier warning has reported the problem. The line is then only informational. */
  readonly isReported: boolean;
  /** Whether the run uses up no attempt, because another transaction had locked the row that `fence()` needs. */
  readonly isExcused: boolean;
}

/** Returns the fields that identify a run. */
export function runFields({ at, attempt, token }: RunInfo): Fields {
  return { ...at !== null && { at: timeText(at) }, attempt, token };
}

/** Logs a run that has ended on this member. */
export function logOutcome(job: Job, run: RunInfo, details: OutcomeDetails): void {
  const { attemptText, err, isReported, isExcused } = details;
  const fields: Fields = { ...runFields(run), duration: run.duration };
  const firing = forFiring(run);
  const level = isReported ? "info" : "warn";
  if (run.outcome === "succeeded") {
    job.log("info", "run-succeeded", `has succeeded${firing} in ${secondsOf(run.duration!)}`, fields);
  } else if (run.outcome === "lost") {
    const excuse = isExcused ? ". That uses up no attempt yet, since the fence's row may still be freed" : "";
    job.log(level, "run-lost", `has lost a run${firing}, because ${run.error}${excuse}`, {
      ...fields,
      reason: run.error,
    });
  } else if (err instanceof CancelledRun) {
    job.log(level, "run-cancelled", `has ended its run${firing}, which was cancelled`, fields);
  } else {
    job.log(level, "run-failed", `has failed${firing}${attemptText ? ` in attempt ${attemptText}` : ""}`, {
      ...fields,
      err,
    });
  }
}

/** Logs the cancel of a run that had already ended. */
export function logCancel(job: Job, run: RunInfo): void {
  job.log("info", "run-cancelled", `makes no further attempt${forFiring(run)}, since it is cancelled`, runFields(run));
}

/** Names the firings that can no longer be retried, because the fence has dropped their progress. */
export function warnOfEvicted(job: Job, firings: readonly Retriable[]): void {
  const times = firings.map(({ at }) => timeText(at));
  job.warn(
    "firing-given-up",
    `has given up its ${times.length === 1 ? "firing" : "firings"} of ${times.join(", ")} for good, because the ` +
      "fence no longer keeps the progress that a retry needs. Check the data, and finish the work by hand",
    { at: times[0], count: times.length },
  );
}

/** Explains the wait that follows a second lost run. */
export function warnOfSecondLoss(job: Job, { at, duration, error }: RunInfo): void {
  const probe = at === null ? " or outlasts a startup probe" : "";
  const cause = duration === null
    ? `. If it died, the job may be the cause, as when it runs out of memory${probe}. If it was paused, see "timeout"`
    : "";
  const wait = `waits ${LOSS_WAIT / 1000} s before its last attempt`;
  job.warn("job-waiting", `${wait}, because a second run was lost: ${error}${cause}`);
}

/** Explains why a `runOnce` begins again and again. Runs that a shutdown cuts off use up no attempt. */
export function warnOfShutdowns(job: Job, count: number): void {
  job.warn(
    "run-repeated",
    `begins again after signals or other shutdowns have cut it off ${count} times, and may repeat for ever. The likely ` +
      "cause is a startup or liveness probe that gives up before the job ends. Give that probe more time than the job " +
      "takes (in Kubernetes, raise its failureThreshold), or open the port before you await the job",
    { count, ...job.current?.fields },
  );
}

function forFiring({ at }: RunInfo): string {
  return at === null ? "" : ` for ${timeText(at)}`;
}
