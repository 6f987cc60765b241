/**
 * What a job's work sees of its run.
 *
 * @module
 */

import { AbortError } from "../base/abort.ts";

/** What a job's work is given. */
export interface JobContext {
  /** The fencing token: send it along with every write. It never falls from one run of the job to the next. */
  readonly token: number;
  /**
   * Aborts when the lease is lost or `patience` has run out, and the run then counts as lost. It also aborts at
   * `timeLimit` and at `cancel`, and the run has then failed. Neither depends on what the work returns.
   *
   * If the work throws, the signal aborts afterwards with an `AbortError`, to stop whatever the work has left running.
   * If the store is slow to record the failure, a retry on another member can begin before that abort. After a success
   * the signal never aborts.
   */
  readonly signal: AbortSignal;
  /**
   * 1 for the first try, and higher for any later one. Without `retries` it is at most 3, until an operator retries.
   */
  readonly attempt: number;
  /**
   * Reads the lease. With fixed voters, the next run can begin sooner than this says if only just enough of them are
   * running and one of those restarts.
   *
   * @returns The ms for which no other member can begin this job. Renewals extend it. Once a call has returned 0, the
   * run is lost.
   */
  remaining(): number;
}

/** Thrown by work that was stopped from outside before its signal aborted. The run counts as lost, not as failed. */
export class StoppedRun extends Error {}

/** The reason of the abort when an operator cancels a run. */
export class CancelledRun extends AbortError {}
