/**
 * Describes jobs for the terminal.
 *
 * @module
 */

import { escapeUnprintable } from "../base/printable.ts";
import type { RunInfo } from "../jobs/records/record.ts";
import type { JobStatus } from "../jobs/status.ts";
import { formatDuration } from "../ui/page/layout.ts";
import { isRetry, UNDECLARED_HINT } from "../ui/page/overview.ts";

/**
 * Returns a summary, a line for each job and one for each error, or nothing if there are no jobs. `now` is in Unix ms.
 * Control characters are escaped, so that a name or an error cannot forge a line.
 */
export function jobLines(jobs: readonly JobStatus[], now: number): string[] {
  if (jobs.length === 0) return [];
  const overdue = jobs.filter(({ overdueSince }) => overdueSince !== null).length;
  const failing = jobs.filter(({ failures, last }) => failures > 0 && !isRetry(last)).length;
  const paused = jobs.filter(({ isPaused }) => isPaused).length;
  const width = Math.max(...jobs.map(({ name }) => escapeUnprintable(name).length));
  const lines = jobs.flatMap((job) => [
    `  ${escapeUnprintable(job.name).padEnd(width)}  ${factsOf(job, now).join("; ")}`,
    ...(job.last?.error ? [`  ${"".padEnd(width)}  error: ${job.last.error}`] : []),
  ]);
  const summary = `jobs: ${jobs.length}, overdue: ${overdue}, failing: ${failing}`;
  return [paused === 0 ? summary : `${summary}, paused: ${paused}`, ...lines.map(escapeUnprintable), ...hintsFor(jobs)];
}

/** Returns one line of advice if any job is overdue and not running. */
export function hintsFor(jobs: readonly JobStatus[]): string[] {
  const isUnattended = jobs.some(({ overdueSince, last }) => overdueSince !== null && last?.outcome !== "running");
  return isUnattended ? [UNDECLARED_HINT] : [];
}

function factsOf(job: JobStatus, now: number): string[] {
  const { last, failures, overdueSince, next, pattern, timezone, isPaused } = job;
  const firing = next === null || isPaused ? "no next firing" : `next at ${instantOf(next)}`;
  return [
    ...(isPaused ? ["PAUSED"] : []),
    ...(job.isTriggered ? ["TRIGGERED"] : []),
    ...(overdueSince === null ? [] : [`OVERDUE by ${formatDuration(now - overdueSince)}`]),
    last === null ? "has not run" : runOf(last, now),
    ...(failures > 1 ? [`${failures} failed attempts in a row`] : []),
    pattern === null ? "runs once" : `${firing} (${pattern}, ${timezone ?? "UTC"})`,
  ];
}

/** Returns a run's outcome, or which attempt it is if it is a retry in progress. */
export function outcomeOf(run: RunInfo): string {
  return isRetry(run) ? `retrying, attempt ${run.attempt}` : run.outcome;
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
