/**
 * What the worker needs to keep a job's run alive while the application's thread is blocked. See
 * `src/worker/held_runs.ts`.
 *
 * @module
 */

/** The write that adds or renews the lease in a job's record, which must be in the witness's store. */
export interface LeaseRenewal {
  readonly key: string;
  /** The texts that the store may hold, because a write of the application's thread may be in flight. */
  readonly expected: readonly string[];
  /** The next text is these two, with a number between them that no earlier renewal has had. */
  readonly parts: readonly [before: string, after: string];
  /** The ms between two renewals. */
  readonly period: number;
  /** Set if the record has no lease yet. It needs one once no more than these ms are left of the job's lead. */
  readonly lowLead?: number;
}

/** A run in progress. */
export interface RunHold {
  /** The ms until its `timeLimit`, if it has one. */
  readonly timeLeft: number | undefined;
  readonly renewal: LeaseRenewal | undefined;
}

/** Sets the run of the job with this election, or says with undefined that it has ended. */
export interface RunCommand {
  readonly type: "run";
  readonly election: string;
  readonly hold: RunHold | undefined;
}
