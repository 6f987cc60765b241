/**
 * Describes jobs for the terminal. A _firing_ is a time at which a job was due to run.
 *
 * @module
 */

import { shortList } from "../../base/short_list.ts";
import { escapeUnprintable } from "../../base/printable.ts";
import type { RunInfo } from "../../jobs/records/record.ts";
import type { JobStatus } from "../../jobs/status.ts";
import { formatDuration } from "../../base/duration_text.ts";
import { isFailing, isRetry, owedFirings, shownEnding, unattendedHint } from "../../jobs/rules/attention.ts";

/** How many of a job's firings one line names. */
const FIRINGS_NAMED = 3;
/** How many jobs the advice names. */
const JOBS_NAMED = 10;

/**
 * Returns a summary, and a line for each job with its notes below, or nothing if there are no jobs. `now` is in Unix
 * ms. Control characters are escaped, so that a name or an error cannot forge a line.
 */
export function jobLines(jobs: readonly JobStatus[], now: number): string[] {
  if (jobs.length === 0) return [];
  const catchingUp = jobs.filter(({ overdueReason }) => overdueReason === "catching-up").length;
  const overdue = jobs.filter(({ overdueSince }) => overdueSince !== null).length - catchingUp;
  const failing = jobs.filter(isFailing).length;
  const paused = jobs.filter(({ isPaused }) => isPaused).length;
  const width = Math.max(...jobs.map(({ name }) => escapeUnprintable(name).length));
  const lines = jobs.flatMap((job) => [
    `  ${escapeUnprintable(job.name).padEnd(width)}  ${factsOf(job, now).join("; ")}`,
    ...[...job.last?.error ? [`error: ${job.last.error}`] : [], ...firingNotes(job)]
      .map((note) => `  ${"".padEnd(width)}  ${note}`),
  ]);
  const undone = jobs.reduce((sum, job) => sum + owedFirings(job), 0);
  const summary = [
    `jobs: ${jobs.length}, overdue: ${overdue}, failing: ${failing}`,
    ...(catchingUp === 0 ? [] : [`catching up: ${catchingUp}`]),
    ...(paused === 0 ? [] : [`paused: ${paused}`]),
    ...(undone === 0 ? [] : [`undone firings: ${undone}`]),
  ];
  return [summary.join(", "), ...lines.map(escapeUnprintable), ...hintsFor(jobs)];
}

/** Returns one line of advice if any job is overdue for no visible reason. */
export function hintsFor(jobs: readonly JobStatus[]): string[] {
  const names = jobs.filter(({ overdueReason }) => overdueReason === "unattended").map(({ name }) => name);
  return names.length === 0 ? [] : [escapeUnprintable(unattendedHint(names.slice(0, JOBS_NAMED), names.length))];
}

/**
 * Returns notes on a job's firings: which one waits for another attempt, which were given up and can be run again with
 * `democracy jobs retry`, and how many still raise the alert.
 */
export function firingNotes({ waiting, givenUp = [], undone }: JobStatus): string[] {
  const firing = typeof waiting?.at === "number" ? `the firing for ${instantOf(waiting.at)} ` : "";
  return [
    ...(waiting ? [`${firing}waits for attempt ${waiting.attempt + 1}`] : []),
    ...namedFirings("retry pending", givenUp.filter(({ isRetried }) => isRetried)),
    ...namedFirings("can be retried", givenUp.filter(({ isRetried }) => !isRetried)),
    ...(undone ? [`undone, until retried or dismissed: ${undone}`] : []),
  ];
}

function namedFirings(label: string, firings: NonNullable<JobStatus["givenUp"]>): string[] {
  const named = shortList(
    firings,
    FIRINGS_NAMED,
    (each) => instantOf(each.at) + (each.isTriggered ? " (triggered)" : ""),
  );
  return firings.length === 0 ? [] : [`${label}: ${named}${firings.length > FIRINGS_NAMED ? " (see --json)" : ""}`];
}

/** Returns the labels, such as "PAUSED", that are printed at the start of a job's state. */
export function marksOf(job: JobStatus, now: number): string[] {
  const { isPaused, isTriggered, isCancelling, overdueSince, overdueReason } = job;
  const lateness = overdueReason === "catching-up" ? "catching up, behind" : "OVERDUE";
  return [
    ...(isPaused ? ["PAUSED"] : []),
    ...(isTriggered ? ["TRIGGERED"] : []),
    ...(isCancelling ? ["CANCELLING"] : []),
    ...(overdueReason === "hung" ? ["HUNG"] : []),
    // A run that has ended shows the failure itself.
    ...(isFailing(job) && job.last?.outcome === "running" ? ["FAILING"] : []),
    ...(overdueSince === null ? [] : [`${lateness} by ${formatDuration(now - overdueSince)}`]),
  ];
}

function factsOf(job: JobStatus, now: number): string[] {
  const { last, failures, next, pattern, timezone, isPaused } = job;
  const firing = next === null || isPaused ? "no next firing" : `next at ${instantOf(next)}`;
  return [
    ...marksOf(job, now),
    last === null ? "has not run" : runOf(last, now),
    ...latestFailure(job),
    ...(failures > 1 ? [`${failures} failed attempts in a row`] : []),
    pattern === null ? "runs once" : `${firing} (${pattern}, ${timezone ?? "UTC"})`,
  ];
}

/** Returns a remark if the last run is a retry that hides the failure of a later firing. */
export function latestFailure({ latestEnding }: JobStatus): string[] {
  return latestEnding === "failed" ? ["the latest firing has failed"] : [];
}

/** Returns a run's outcome, or which attempt it is if it is a retry in progress. */
export function outcomeOf(run: RunInfo): string {
  return isRetry(run) ? `retrying, attempt ${run.attempt}` : shownEnding(run);
}

function runOf(run: RunInfo, now: number): string {
  const { outcome, runner, startedAt, duration, attempt } = run;
  return [
    `${outcomeOf(run)} on ${runner}`,
    `started ${instantOf(startedAt)}`,
    ...(outcome === "running" ? [`${formatDuration(now - startedAt)} ago`] : []),
    ...(duration === null ? [] : [`took ${formatDuration(duration)}`]),
    ...(attempt > 1 && !isRetry(run) ? [`attempt ${attempt}`] : []),
  ].join(", ");
}

/** Formats Unix ms in UTC, to the second. */
export function instantOf(at: number): string {
  const date = new Date(at);
  return Number.isNaN(date.getTime()) ? "an unknown time" : date.toISOString().replace(/\.\d+Z$/u, "Z");
}
