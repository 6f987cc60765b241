/**
 * What the server says about the cluster's jobs when the page asks. Times are in ms since the Unix epoch.
 *
 * @module
 */

import type { Note } from "./trace.ts";

/** What the buttons do. */
export const PAGE_ACTIONS = ["trigger", "pause", "resume", "cancel", "retry"] as const;

export type PageAction = typeof PAGE_ACTIONS[number];

/** The actions that must name their target, so that a page that is out of date hits no other. */
export const ACTION_TIMES: Readonly<Partial<Record<PageAction, { readonly field: string; readonly meaning: string }>>> =
  {
    cancel: { field: "started", meaning: "the start of its run" },
    retry: { field: "at", meaning: "the time of its firing" },
  };

/** The states of a job that need attention, the worst first. */
export const FAULTS = ["hung", "overdue", "failing"] as const;

export type Fault = typeof FAULTS[number];
export type JobState = Fault | "undone" | "paused" | "cancelled" | "retrying" | "running" | "ok" | "waiting" | "done";

/** How many jobs are shown at once. Only their histories are read. */
export const JOBS_SHOWN = 20;

/** What the page shows of a run. See `RunInfo`. */
export interface RunReport {
  readonly at: number | null;
  readonly startedAt: number;
  readonly duration: number | null;
  readonly runner: string;
  readonly attempt: number;
  readonly outcome: string;
  readonly error: string | null;
  readonly isCancelled?: true;
}

/** See `GivenUpFiring`. */
export interface FiringReport {
  readonly at: number;
  readonly isTriggered: boolean;
  readonly isRetried: boolean;
}

/** What the page shows of a job. See `JobStatus`. */
export interface JobReport {
  readonly name: string;
  readonly state: JobState;
  readonly pattern: string | null;
  /** The schedule in words. */
  readonly words: string;
  readonly next: number | null;
  readonly overdueSince: number | null;
  readonly failures: number;
  readonly isTriggered: boolean;
  readonly isCancelling?: true;
  readonly waiting?: RunReport;
  readonly givenUp?: readonly FiringReport[];
  /** The newest first. */
  readonly runs: readonly RunReport[];
  /** Why `runs` has only the last run, or null. */
  readonly historyError: string | null;
}

/** The state of all jobs, and the details of those that are shown. */
export interface Overview {
  readonly cluster: string;
  readonly now: number;
  /** The ms since the jobs were read. */
  readonly age: number;
  /** Why the store cannot be read, or null. */
  readonly error: string | null;
  /** Whether the page has buttons. */
  readonly hasActions: boolean;
  readonly total: number;
  readonly paused: number;
  /** The number of jobs with each fault, and the first few names. */
  readonly faults: readonly { readonly fault: Fault; readonly count: number; readonly names: readonly string[] }[];
  /** The undone firings of all jobs with `catchUp: "all"`, the number of those jobs, and the first few names. */
  readonly undone: { readonly firings: number; readonly count: number; readonly names: readonly string[] };
  /** The voters that the member does not hear. */
  readonly absent: readonly string[];
  /** The addresses of the recorded voters, or null if a member serves the page. */
  readonly voters: readonly string[] | null;
  /** How many jobs match the filter, and how many of those come before `jobs`. */
  readonly found: number;
  readonly offset: number;
  readonly jobs: readonly JobReport[];
  /** The latest failed runs and commands, the oldest first. */
  readonly notes: readonly Note[];
}

/** Whether the run is a later attempt that is in progress. */
export function isRetry(run: RunReport | null | undefined): boolean {
  return run?.outcome === "running" && run.attempt > 1;
}

/** Returns the outcome for people. Programs get "failed" or "lost" for a cancelled run. */
export function shownOutcome({ outcome, isCancelled }: RunReport): string {
  return isCancelled && (outcome === "failed" || outcome === "lost") ? "cancelled" : outcome;
}

type JobHealth = Pick<JobReport, "failures" | "waiting"> & { readonly last: RunReport | null };

/** Whether the job has failed, and neither another attempt nor an operator's cancel has followed. */
export function isFailing({ failures, last }: JobHealth): boolean {
  return failures > 0 && !isRetry(last) && !last?.isCancelled;
}

/** Whether a failed firing waits for another attempt, which explains why later ones are overdue. */
export function isHeldUp(job: JobHealth): boolean {
  return job.waiting !== undefined && isFailing(job);
}

/** Returns the undone firings that a summary counts. Unless `catchUp` is "all", a later firing takes their place. */
export function owedFirings({ catchUp, undone = 0 }: { readonly catchUp?: "all"; readonly undone?: number }): number {
  return catchUp === "all" ? undone : 0;
}

/** The advice for jobs that are overdue and not running. A store does not record who declares a job. */
export const UNDECLARED_HINT =
  'An overdue job may no longer be declared by any member. If it is gone from the code, run "democracy jobs remove NAME".';
