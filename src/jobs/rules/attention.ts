/**
 * Which jobs need an operator's attention, and how a run's outcome is shown. The command and the web page share these
 * rules, so that they agree. The page's script bundles this module, so it imports only what the page has anyway.
 *
 * @module
 */

import { shortList } from "../../base/short_list.ts";

/** The `failures` at which the alert `JobFailing` fires. */
const ALERTING_FAILURES = 3;

/** What the rules need of a `RunInfo`. */
interface ShownRun {
  readonly outcome: string;
  readonly attempt: number;
  readonly isCancelled?: true;
  readonly cancelledAt?: number;
}

/** What the rules need of a `JobStatus`. */
interface JobHealth {
  readonly pattern: string | null;
  readonly failures: number;
  readonly waiting?: ShownRun;
  readonly isPaused: boolean;
  readonly isRerun?: true;
}

/** Whether the run is in progress, and is a second or later attempt. */
export function isRetry(run: ShownRun | null | undefined): boolean {
  return run?.outcome === "running" && run.attempt > 1;
}

/**
 * Returns the outcome to display. A run that was cancelled while in progress has the outcome "failed" or "lost" in the
 * API, but is displayed as "cancelled". A run that had ended before the cancel keeps its outcome.
 */
export function shownOutcome({ outcome, isCancelled, cancelledAt }: ShownRun): string {
  const wasStopped = isCancelled && cancelledAt === undefined && (outcome === "failed" || outcome === "lost");
  return wasStopped ? "cancelled" : outcome;
}

/** Returns the outcome to display, and adds that the further attempts were cancelled if they were. */
export function shownEnding(run: ShownRun): string {
  return `${shownOutcome(run)}${run.cancelledAt === undefined ? "" : ", then cancelled"}`;
}

/**
 * Whether the job has failed, and its latest firing has not succeeded since. It holds whenever `JobFailing` would fire.
 * A deploy may cut a healthy run off, so the repetition of a lost run counts only from that alert's threshold on. A
 * pause silences the alert only for a schedule.
 */
export function isFailing({ pattern, failures, isPaused, isRerun }: JobHealth): boolean {
  if (isPaused && pattern !== null) return false;
  return failures >= (isRerun ? ALERTING_FAILURES : 1);
}

/**
 * Whether a failed firing waits for its next attempt. Later firings wait behind it, which explains why they are
 * overdue.
 */
export function isHeldUp(job: JobHealth): boolean {
  return job.waiting !== undefined && isFailing(job);
}

/**
 * Returns how many of a job's undone firings count as a problem. They count only with `catchUp: "all"`, where every
 * firing must run. For any other job, the next firing makes up for those before it.
 */
export function owedFirings({ catchUp, undone = 0 }: { readonly catchUp?: "all"; readonly undone?: number }): number {
  return catchUp === "all" ? undone : 0;
}

/**
 * Returns the advice for `count` jobs that are overdue and unattended, of which `names` are the first few. It is only a
 * guess, because the store does not record whether any member still declares a job.
 */
export function unattendedHint(names: readonly string[], count: number): string {
  return `No member seems to declare ${shortList(names, names.length, String, count)}. ` +
    'If a job is gone from the code, run "democracy jobs remove NAME".';
}
