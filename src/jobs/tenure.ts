/**
 * The right to run a job, and what its work sees of that.
 *
 * @module
 */

import type { JobRecord } from "./record.ts";
import type { Version } from "./store.ts";

/** What a job's work is given. */
export interface JobContext {
  /** The fencing token: send it along with every write. It never falls from one run of the job to the next. */
  readonly token: number;
  /** Aborts when the lease is lost, or when `patience` has run out. The run then counts as lost, even if it returns. */
  readonly signal: AbortSignal;
  /** 1 for the first try, and at most 3. */
  readonly attempt: number;
  /**
   * Reads the lease.
   *
   * @returns The ms for which no other member can begin this job. Renewals extend it.
   */
  remaining(): number;
}

/** The right to run a job. */
export interface Tenure extends Omit<JobContext, "attempt"> {
  /** Present if it rests on the record instead of an election. */
  readonly lease?: JobRecord["lease"];
  /** Called with the claim. Returns a function that gives the latest version once the work has ended. */
  hold?(claim: Version): () => Promise<Version>;
}

/** Thrown by work that was stopped from outside before its signal aborted. The run counts as lost, not as failed. */
export class StoppedRun extends Error {}
