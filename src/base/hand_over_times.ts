/**
 * The time limits of a hand-over, and those that follow from them. A hand-over lets requests or a job's run finish,
 * aborts the work, and waits for it. `RunningWork.windDown` takes those steps.
 *
 * The two waits do not share a deadline, or one slow client could use up the time that the work needs to save.
 *
 * @module
 */

import { DEFAULTS } from "./limits.ts";

/**
 * How many times its `timeout` a member may need to close once its work has ended. With a witness, it stays up to three
 * until another member has replaced it, and takes up to two for its last write. A fixed voter stays up to two while the
 * others need its vote.
 */
const TIMEOUTS_TO_LEAVE = { witness: 5, fixedVoters: 2 } as const;

/** The share of `patience` that a shard's `stop` waits for its `start`. Both times then fit into Docker's 10 s. */
const START_SHARE = 0.8;

/** The two waits of a hand-over, in ms. */
export interface HandOverTimes {
  /** How long requests or a job's run may go on before the abort. */
  readonly finishTime: number;
  /** How long the aborted work may take to end. */
  readonly patience: number;
}

/** The options that decide the waits, in ms. */
export interface HandOverOptions {
  readonly timeout: number;
  /** The `patience` of the member, election or spread, if the application has set it. */
  readonly patience?: number;
  /** Set for the election of a job. */
  readonly jobPatience?: number;
}

/** Returns the waits of one election. */
export function handOverTimesOf({ timeout, patience, jobPatience }: HandOverOptions): HandOverTimes {
  // A job's run has had most of the platform's time before its abort.
  if (jobPatience !== undefined) return { finishTime: jobPatience, patience: patience ?? timeout };
  return {
    finishTime: patience ?? Math.max(DEFAULTS.finishTime, timeout),
    patience: patience ?? Math.max(DEFAULTS.patience, timeout),
  };
}

/** Returns how long a hand-over waits for requests, in ms. Without work to abort after them, they get its time. */
export function requestTimeOf({ finishTime, patience }: HandOverTimes, isWorkNext: boolean): number {
  return isWorkNext ? finishTime : patience;
}

/** Returns the longest time of a hand-over, in ms. `waitsTwice` says that requests or a job's run finish first. */
export function longestHandOverOf({ finishTime, patience }: HandOverTimes, waitsTwice: boolean): number {
  return (waitsTwice ? finishTime : 0) + patience;
}

/** Returns how long a shard's `stop` waits for a `start` whose signal has aborted, in ms. */
export function startTimeOf({ patience }: HandOverTimes): number {
  return START_SHARE * patience;
}

/** Returns the longest hand-over of a shard whose `start` is running, in ms. No requests run beside a `start`. */
export function longestShardStopOf(times: HandOverTimes): number {
  return startTimeOf(times) + times.patience;
}

/**
 * Returns how long a request waits for a leader by default, in ms. That outlasts both waits, because `patience` exceeds
 * `finishTime` by less than `holdMargin`. Under the defaults, it stays below the 10 s after which Bun drops a connection.
 */
export function defaultHoldOf({ finishTime }: HandOverTimes, settle: number): number {
  return Math.min(Math.max(2 * finishTime + settle + DEFAULTS.holdMargin, DEFAULTS.hold), DEFAULTS.longestHold);
}

/**
 * Returns the ms that a platform must allow between SIGTERM and SIGKILL. Without a job, the wait for requests has no
 * share of its own: it takes that of the last write, which is quick while the store answers.
 */
export function timeToClose(
  options: HandOverOptions & { readonly hasShards?: boolean },
  setUp: keyof typeof TIMEOUTS_TO_LEAVE,
): number {
  const handOver = Math.max(
    longestHandOverOf(handOverTimesOf(options), options.jobPatience !== undefined),
    options.hasShards ? longestShardStopOf(handOverTimesOf({ ...options, jobPatience: undefined })) : 0,
  );
  return Math.ceil(handOver + TIMEOUTS_TO_LEAVE[setUp] * options.timeout);
}
