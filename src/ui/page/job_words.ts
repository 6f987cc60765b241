/**
 * The texts that the page shows for a job and its runs. A _firing_ is a time at which a job was due. It may take
 * several runs, which are its attempts.
 *
 * @module
 */

import { formatDuration } from "../../base/duration_text.ts";
import { shownOutcome } from "../../jobs/rules/attention.ts";
import type { FiringReport, JobReport, JobState, RunReport } from "./overview.ts";

const STATE_LABELS: Readonly<Record<JobState, string>> = {
  hung: "Hung",
  overdue: "Overdue",
  failing: "Failing",
  undone: "Undone",
  paused: "Paused",
  cancelled: "Cancelled",
  retrying: "Retrying",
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
    badge: state === "retrying" ? `${STATE_LABELS[state]}, attempt ${runs[0]?.attempt}` : STATE_LABELS[state],
    next: firingOf(job, at),
    nextDate: date === null ? "" : dateOf(date),
    trigger: job.isTriggered ? "Triggered, not yet begun" : "",
    last: lastOf(runs[0], at),
    runner: runs[0] === undefined ? "" : `on ${runs[0].runner}`,
    pending: pendingOf(job).join("\n"),
    error: troubleOf(job),
  };
}

/** Returns the error that explains why a job is failing, or "". */
function troubleOf({ state, failures, latestEnding, runs }: JobReport): string {
  const failed = runs.filter((run) => ["failed", "lost"].includes(shownOutcome(run)));
  // The row names the runner of the latest run, which may be another member than the one whose log has the error.
  const explained = (run: RunReport): string =>
    `${errorOf(run)}${run.runner === runs[0]?.runner ? "" : ` (on ${run.runner})`}`;
  if (latestEnding === "failed") {
    const [latest] = failed.filter(({ at }) => at! > runs[0]!.at!).sort((one, other) => other.at! - one.at!);
    return `The latest firing has failed${latest === undefined ? "" : `: ${explained(latest)}`}`;
  }
  if (failures === 0 || state === "cancelled" || latestEnding === "cancelled" || failed[0] === undefined) return "";
  return `${failures > 1 ? `${failures} failed attempts in a row: ` : ""}${explained(failed[0])}`;
}

function pendingOf({ state, runs, isRunnerAbsent, isCancelling, waiting, givenUp = [] }: JobReport): string[] {
  const until = state === "paused" ? "waits until the job is resumed" : "has not yet begun";
  const subject = typeof waiting?.at === "number" ? `The firing of ${dateOf(waiting.at)}` : "The job";
  return [
    ...(isRunnerAbsent ? [`Its runner ${runs[0]?.runner} is not reachable, so the run may be lost`] : []),
    ...(isCancelling ? ["Cancelling: the run has not yet ended"] : []),
    ...(waiting ? [`${subject} waits for attempt ${waiting.attempt + 1}`] : []),
    ...givenUp.filter(({ isRetried }) => isRetried).map(({ at }) => `The retry of ${dateOf(at)} ${until}`),
  ];
}

/** Returns the label of a firing that was given up, for the list of firings that can be retried. */
export function givenUpTextOf({ at, isTriggered, isRetried }: FiringReport): string {
  return `${dateOf(at)}${isTriggered ? " · triggered" : ""}${isRetried ? " · retry pending" : ""}`;
}

function firingOf({ state, pattern, next, overdueSince }: JobReport, at: number): string {
  if (pattern === null) return state === "paused" ? "Calls wait until resumed" : "";
  if (state === "paused") return "No firing until resumed";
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
  const outcome = shownOutcome(run);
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
