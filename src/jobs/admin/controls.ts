/**
 * What an operator can ask of a cluster's jobs.
 *
 * @module
 */

import type { Witness } from "../../contracts/witness.ts";
import type { RunInfo } from "../records/record.ts";
import type { GivenUpFiring, JobStatus } from "../status.ts";

/** Names the jobs of a cluster without joining it. */
export interface JobAdminOptions {
  /** The members' `cluster`. */
  readonly cluster: string;
  /** The members' `witness`, or the `store` of their jobs. */
  readonly store: Witness;
}

/**
 * Lists and controls the jobs of a cluster. A command is stored, so it survives restarts. It takes effect within a
 * second on the members that the commanding member reaches, and otherwise within 25 s. Each method rejects with a
 * `JobError` if the name is unknown, the job cannot do what is asked, or the store fails. If the command may take
 * effect all the same, the error has `mayBeStored`.
 */
export interface JobAdmin {
  /**
   * Reads every job's record, also of jobs that this process has not declared.
   *
   * @returns The jobs, sorted by name.
   */
  list(): Promise<JobStatus[]>;
  /**
   * Reads a job's recent runs.
   *
   * @param name The job's name.
   * @returns Its last 10 to 20 runs, the newest first.
   */
  history(name: string): Promise<RunInfo[]>;
  /**
   * Runs a schedule once more, also while it is paused, and never beside another run. Triggers that wait together give
   * one run, whose `at` is the time of the last. If an earlier trigger's firing still waits for another attempt, that
   * firing is given up.
   *
   * @param name The schedule's name.
   * @returns A promise that resolves once the command is stored.
   */
  trigger(name: string): Promise<void>;
  /**
   * Lets no run begin, unless it is triggered. A run in progress goes on. A firing that has begun gets its further
   * attempts after `resume`, and the calls of a `runOnce` wait until then, with a warning.
   *
   * A run can still begin for 35 s, whatever `poll` is. A member that has not read the commands for that long reads
   * them before a run, and starts nothing while that read fails.
   *
   * @param name The job's name.
   * @returns A promise that resolves once the command is stored.
   */
  pause(name: string): Promise<void>;
  /**
   * Ends a pause. The firings that fell into it are not made up, and are logged as skipped only with `catchUp: "all"`.
   * Firings that were missed before the pause run as `catchUp` says. A waiting `runOnce` goes on within about 4 s.
   *
   * @param name The job's name.
   * @returns A promise that resolves once the command is stored.
   */
  resume(name: string): Promise<void>;
  /**
   * Forgets a job, with its history and its pause. A `runOnce` would run again, and a schedule that a member still
   * declares starts afresh. If the call rejects with `mayBeStored`, repeat it, because it may be half done.
   *
   * @param name The job's name.
   * @param options `force` also removes a job that is recorded as running. Use it only if that runner is gone. A job
   * whose runner was killed stays recorded as running forever if no other member declares it.
   * @returns A promise that resolves once the job is removed.
   */
  remove(name: string, options?: { readonly force?: boolean }): Promise<void>;
  /**
   * Ends the run in progress as a `timeLimit` does, but with an `AbortError` and no retry. It never ends a later run.
   * Between two attempts, it ends the firing or the `runOnce` at once. Once the call has resolved, no further attempt
   * follows, even if the run fails or is lost before its member learns of the command. The run can still succeed in
   * that time. If the next attempt has begun first, the call rejects. It also withdraws a trigger whose run has not
   * begun, so to restart a job, cancel first and then trigger.
   *
   * @param name The job's name.
   * @param run The run that is meant, such as `last` or `waiting` from `list()`. The call rejects if another has
   * followed it.
   * @returns The run, once the command is stored.
   */
  cancel(name: string, run?: { readonly startedAt: number }): Promise<RunInfo>;
  /**
   * Runs a firing that was given up or cancelled again, with all its attempts. It keeps its `at`, so the fence resumes
   * it. No other firing runs again. While the job is paused, the retry waits. If the firing drops out of the status's
   * `givenUp` during the call, the call rejects with `mayBeStored`.
   *
   * @param name The schedule's name.
   * @param options `at` chooses one of the status's `givenUp`, as a Date or in ms since the Unix epoch. The default is
   * the latest.
   * @returns The firing, once the command is stored.
   */
  retry(name: string, options?: { readonly at?: Date | number }): Promise<GivenUpFiring>;
  /**
   * Stops counting the firings that a schedule has given up so far as undone, which ends their alert. Use it when you
   * have done their work in another way, or do not need it. Nothing runs, and you can still retry them.
   *
   * @param name The schedule's name.
   * @returns A promise that resolves once the command is stored.
   */
  dismiss(name: string): Promise<void>;
}
