/**
 * The texts that the page shows for a job and its runs. A _firing_ is a time at which a job was due. It may take
 * several runs, which are its attempts.
 *
 * @module
 */

import { formatDuration } from "../../base/duration_text.ts";
import { isRetry, shownEnding, shownOutcome } from "../../jobs/rules/attention.ts";
import type { FiringReport, JobReport, JobState, RunReport } from "./overview.ts";

const STATE_LABELS: Readonly<Record<JobState, string>> = {
  hung: "Hung",
  overdue: "Overdue",
  failing: "Failing",
  undone: "Undone",
  paused: "Paused",
  cancelled: "Cancelled",
  retrying: "Retrying",
  "catching up": "Catching up",
  running: "Running",
  ok: "OK",
  waiting: "Waiting",
  done: "Done",
};

/** The texts of a job at time `at`. */
export function jobTextsOf(
  job: JobReport,
  at: number,
): Readonly<Record<"badge" | "next" | "nextDate" | "trigger" | "last" | "runner" | "pending" | "error", string>> {
  const { state, next, overdueSince, runs } = job;
  const date = state === "paused" ? null : overdueSince ?? next;
  return {
    badge: isRetry(runs[0]) && state !== "paused"
      ? `${STATE_LABELS[state]}, attempt ${runs[0]?.attempt}`
      : STATE_LABELS[state],
    next: firingOf(job, at),
    nextDate: date === null ? "" : dateOf(date),
    trigger: job.isTriggered && state !== "paused" ? "Triggered, not yet begun" : "",
    last: lastOf(runs[0], at),
    runner: runs[0] === undefined ? "" : `on ${runs[0].runner}`,
    pending: pendingOf(job).join("\n"),
    error: troubleOf(job),
  };
}

/** Returns the latest failed or lost run of the latest firing that has one, if the report has that run. */
function latestFailureOf({ latestEnding, runs }: JobReport): RunReport | undefined {
  const failed = runs.filter((run) => ["failed", "lost"].includes(shownOutcome(run)));
  if (latestEnding !== "failed") return failed[0];
  return failed.filter(({ at }) => at! > runs[0]!.at!).sort((one, other) => other.at! - one.at!)[0];
}

/** Returns the error for which a job is failing, if it is known. */
export function reasonOf(job: JobReport): string | undefined {
  const failure = latestFailureOf(job);
  return failure && errorOf(failure);
}

/** Returns the line that explains a job's `failures`, or "". */
function troubleOf(job: JobReport): string {
  const { failures, latestEnding, runs: [last] } = job;
  if (failures === 0) return "";
  const failure = latestFailureOf(job);
  // The row names the runner of the latest run, which may be another member than the one whose log has the error.
  const error = failure && `${errorOf(failure)}${failure.runner === last?.runner ? "" : ` (on ${failure.runner})`}`;
  if (latestEnding === "failed") return `The latest firing has failed${error === undefined ? "" : `: ${error}`}`;
  const count = `${failures} failed attempts in a row`;
  if (error === undefined) return failures > 1 ? count : "An earlier attempt has failed";
  if (failure === last) return failures > 1 ? `${count}: ${error}` : error;
  return `${failures > 1 ? `${count}. ` : ""}Earlier attempt: ${error}`;
}

function pendingOf({ state, runs, isRunnerAbsent, isCancelling, waiting, givenUp = [] }: JobReport): string[] {
  const until = state === "paused" ? "waits until the job is resumed" : "has not yet begun";
  const cancelledAt = runs[0]?.cancelledAt;
  const subject = typeof waiting?.at === "number" ? `The firing of ${dateOf(waiting.at)}` : "The job";
  return [
    ...(isRunnerAbsent ? [`Its runner ${runs[0]?.runner} is not reachable, so the run may be lost`] : []),
    ...(isCancelling ? ["Cancelling: the run has not yet ended"] : []),
    ...(cancelledAt === undefined ? [] : [`Its remaining attempts were cancelled ${dateOf(cancelledAt)}`]),
    ...(waiting ? [`${subject} waits for attempt ${waiting.attempt + 1}`] : []),
    ...givenUp.filter(({ isRetried }) => isRetried).map(({ at }) => `The retry of ${dateOf(at)} ${until}`),
  ];
}

/** Returns the label of a firing that was given up, for the list of firings that can be retried. */
export function givenUpTextOf({ at, isTriggered, isRetried }: FiringReport): string {
  return `${dateOf(at)}${isTriggered ? " · triggered" : ""}${isRetried ? " · retry pending" : ""}`;
}

function firingOf({ state, pattern, next, overdueSince, isTriggered }: JobReport, at: number): string {
  if (pattern === null) return state === "paused" ? "Calls wait until resumed" : "";
  if (state === "paused") return isTriggered ? "Triggered, and runs despite the pause" : "No firing until resumed";
  if (overdueSince !== null) return `Due ${wholeSeconds(at - overdueSince)} ago`;
  if (next === null) return "No further firing";
  return next - at < 1000 ? "Next now" : `Next in ${wholeSeconds(next - at)}`;
}

function lastOf(run: RunReport | undefined, at: number): string {
  if (run === undefined) return "No run yet";
  if (run.outcome === "running") return `Running for ${roughly(at - run.startedAt)}`;
  const age = roughly(at - run.startedAt);
  if (shownOutcome(run) === "cancelled") return `Cancelled, began ${age} ago`;
  return run.duration === null ? `Began ${age} ago` : `Took ${formatDuration(run.duration)}, ${age} ago`;
}

function errorOf({ outcome, error }: RunReport): string {
  if (error) return error;
  return { lost: "Its runner died or lost its lease", failed: "No message was recorded" }[outcome] ?? "";
}

/** Returns how long a run has taken up to time `at`, or null if that is unknown. */
export function lengthOf({ outcome, startedAt, duration }: RunReport, at: number): number | null {
  return outcome === "running" ? Math.max(0, at - startedAt) : duration;
}

/** Returns a run's start, outcome, duration, firing, runner and error. */
export function runTextsOf(run: RunReport): readonly string[] {
  const { at, startedAt, attempt, duration, runner, isTriggered } = run;
  const outcome = shownEnding(run);
  const ending = attempt > 1 ? `${outcome}, attempt ${attempt}` : outcome;
  const firing = at === null ? "" : `${isTriggered ? "triggered" : "due"} ${dateOf(at)}`;
  return [dateOf(startedAt), ending, duration === null ? "" : formatDuration(duration), firing, runner, errorOf(run)];
}

/** Formats a duration without fractions of a second. It is for durations that keep changing while they are shown. */
export function wholeSeconds(ms: number): string {
  return ms < 60_000 ? `${Math.max(0, Math.floor(ms / 1000))} s` : formatDuration(ms);
}

/** Formats a duration with only its largest unit, such as "3 min" for 3 min 20 s. */
function roughly(ms: number): string {
  return wholeSeconds(ms).split(" ", 2).join(" ");
}

/**
 * Formats a time in the browser's time zone. The text includes the day, because a firing can be months away. It also
 * names the zone, because the job's schedule may use a different one.
 */
export function dateOf(at: number): string {
  return new Date(at).toLocaleString(undefined, {
    month: "short",
    day: "numeric",
    hour: "2-digit",
    minute: "2-digit",
    second: "2-digit",
    hourCycle: "h23",
    timeZoneName: "short",
  });
}
