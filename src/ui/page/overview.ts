/**
 * What the server says about the cluster's jobs when the page asks. Times are in ms since the Unix epoch.
 *
 * A _firing_ is a time at which a job was due. It may take several runs, which are its attempts. A firing is _given up_
 * when no more attempts will follow, and it then counts as _undone_ until it is retried, dismissed or replaced by a
 * later run, for a week at most. A cancelled firing is not undone.
 *
 * @module
 */

import type { Note } from "./trace.ts";

/** The commands that the page's buttons can give to a job. */
export const PAGE_ACTIONS = ["trigger", "pause", "resume", "cancel", "retry"] as const;

export type PageAction = typeof PAGE_ACTIONS[number];

/**
 * The actions that apply to one particular run or firing, each with the query parameter that identifies it by its time.
 * Without that time, a page that is out of date could cancel or retry a different run than the one it shows.
 */
export const ACTION_TIMES: Readonly<Partial<Record<PageAction, { readonly field: string; readonly meaning: string }>>> =
  {
    cancel: { field: "started", meaning: "the start of its run" },
    retry: { field: "at", meaning: "the time of its firing" },
  };

/**
 * The headers of a command's response. `outcome` is "refused" or "unknown", and tells this server's failures from those
 * of a proxy. `caveat` is the `Caveat` of a stored command.
 */
export const ANSWER_HEADERS = { outcome: "x-democracy-outcome", caveat: "x-democracy-caveat" } as const;

/** The states of a job that need attention, the worst first. */
export const FAULTS = ["hung", "overdue", "failing"] as const;

export type Fault = typeof FAULTS[number];
export type JobState =
  | Fault
  | "undone"
  | "paused"
  | "cancelled"
  | "retrying"
  | "catching up"
  | "running"
  | "ok"
  | "waiting"
  | "done";

/** How many jobs the page lists at a time. The server reads the histories of only those jobs from the store. */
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
  readonly cancelledAt?: number;
  readonly isTriggered?: true;
  readonly lostAt?: number;
}

/** What the page shows of a firing that was given up and can be retried. See `GivenUpFiring`. */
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
  readonly latestEnding?: "failed" | "cancelled";
  readonly isTriggered: boolean;
  readonly isCancelling?: true;
  /**
   * Set if the record shows a run in progress, but the page's member does not reach its runner. If no member declares
   * the job any more, nobody records that run as lost.
   */
  readonly isRunnerAbsent?: true;
  readonly waiting?: RunReport;
  readonly givenUp?: readonly FiringReport[];
  /** The job's latest runs, the newest first. */
  readonly runs: readonly RunReport[];
  /**
   * The error if the job's history could not be read, in which case `runs` may have only the last run. Otherwise null.
   */
  readonly historyError: string | null;
}

/** How many jobs or elections have something in common, and the names of the first few. */
export interface Names {
  readonly count: number;
  readonly names: readonly string[];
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
  /** The jobs with each fault that some job has. */
  readonly faults: readonly (Names & { readonly fault: Fault })[];
  /** The first of the failing jobs, whether or not it is among `jobs`. */
  readonly firstFailing?: JobReport;
  /** The overdue jobs that no member is known to declare. */
  readonly unattended: Names;
  readonly catchingUp: Names;
  /** The jobs with `catchUp: "all"` that have undone firings, and the number of those firings. */
  readonly undone: Names & { readonly firings: number };
  /**
   * The voters that the member which serves the page does not hear, each with its state. Empty if there is no member.
   */
  readonly absent: readonly string[];
  /** Set if the work of an election or a shard keeps failing on that member. See `keepsFailing`. */
  readonly isWorkFailing?: true;
  /** Set if such work has failed more than once in a row there, but not yet for that long. */
  readonly hasWorkFailed?: true;
  /** Set if that member has been given no work to watch. It then cannot know whether the work of others fails. */
  readonly isBystander?: true;
  /** Set if named elections or shards of that member have had no leader for longer than a failover takes. */
  readonly vacant?: Names;
  /**
   * The addresses of the voters in the witness's record, if the server only reads the store. Null if it has a member.
   */
  readonly voters: readonly string[] | null;
  /** How many jobs match the filter. `offset` is how many of those come before the first one in `jobs`. */
  readonly found: number;
  readonly offset: number;
  readonly jobs: readonly JobReport[];
  /** The latest failed runs and commands, the oldest first. */
  readonly notes: readonly Note[];
}

/** The header of a command that identifies the press of its button. */
export const PRESS_HEADER = "idempotency-key";
