/**
 * Which jobs need an operator's attention, and how a run's outcome is shown. The command and the web page share these
 * rules, so that they agree. The page's script bundles this module, so it must import nothing.
 *
 * @module
 */

/** What the rules need of a `RunInfo`. */
interface ShownRun {
  readonly outcome: string;
  readonly attempt: number;
  readonly isCancelled?: true;
}

/** What the rules need of a `JobStatus`. */
interface JobHealth {
  readonly failures: number;
  readonly last: ShownRun | null;
  readonly waiting?: ShownRun;
  readonly isPaused: boolean;
  readonly latestEnding?: "failed" | "cancelled";
}

/** Whether the run is in progress, and is a second or later attempt. */
export function isRetry(run: ShownRun | null | undefined): boolean {
  return run?.outcome === "running" && run.attempt > 1;
}

/**
 * Returns the outcome to display. A cancelled run has the outcome "failed" or "lost" in the API, but is displayed as
 * "cancelled".
 */
export function shownOutcome({ outcome, isCancelled }: ShownRun): string {
  return isCancelled && (outcome === "failed" || outcome === "lost") ? "cancelled" : outcome;
}

/**
 * Whether the job has failed, and neither another attempt nor an operator's cancel or pause has followed. An attempt at
 * an older firing does not make up for the latest.
 */
export function isFailing({ failures, last, isPaused, latestEnding }: JobHealth): boolean {
  if (isPaused) return false;
  if (latestEnding !== undefined) return latestEnding === "failed";
  return failures > 0 && !isRetry(last) && !last?.isCancelled;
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
 * The advice for jobs that are overdue and not running. It is only a guess, because the store does not record whether
 * any member still declares a job.
 */
export const UNDECLARED_HINT =
  'An overdue job may no longer be declared by any member. If it is gone from the code, run "democracy jobs remove NAME".';
