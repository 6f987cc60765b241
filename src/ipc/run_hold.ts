/**
 * What the worker needs to keep a job's run alive while the application's thread is blocked. See
 * `src/worker/held_runs.ts`.
 *
 * @module
 */

/** How to add or renew the lease in a job's record, which must be in the witness's store. */
export interface LeaseRenewal {
  readonly key: string;
  /** The values that the record's field `last` has while it shows this run in progress. */
  readonly run: Readonly<Record<string, unknown>>;
  /** The fields that give a lease to a record that has none. Only the election's winner may take that lease over. */
  readonly firstLease: Readonly<Record<string, unknown>>;
}

/** When the worker is to send a run's renewals. Times are in ms. */
export interface RenewalPace {
  /** The time between two renewals. */
  readonly period: number;
  /** Set if the record has no lease. It needs one once no more than this is left of the job's lead. */
  readonly lowLead: number | undefined;
}

/** A run in progress. */
export interface RunHold extends RenewalPace {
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
