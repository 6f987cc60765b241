/**
 * The options that all jobs have, and their validation.
 *
 * @module
 */

import { closestTo } from "../base/closest.ts";
import { describe } from "../base/errors.ts";
import { BOUNDS, DEFAULTS } from "../base/limits.ts";
import { isPrintable } from "../base/printable.ts";
import { textBytes } from "../core/message/size.ts";
import { type JobHost, jobHostOf } from "../host/job_host.ts";
import type { Witness } from "../host/witness.ts";

/** Options for every job. All members should use the same values. */
export interface JobOptions {
  /**
   * Where the job's record is kept. A cluster with fixed voters needs it.
   *
   * @default The member's `witness`
   */
  readonly store?: Witness;
  /**
   * How long a run may go on when its member closes or the job is stopped, in ms. Then its signal aborts.
   *
   * @default 25_000
   */
  readonly patience?: number;
  /**
   * How long a run may take, in ms. Then its signal aborts, and it has failed. If the work still has not returned one
   * `patience` later, the job goes on without it.
   *
   * @default No limit
   */
  readonly timeLimit?: number;
  /**
   * The further attempts after the work throws or runs out of time, at most 1000. Those of a schedule end when its next
   * firing is due.
   *
   * @default 0 for a schedule. `runOnce` makes three attempts in all, crashes included.
   */
  readonly retries?: number;
  /**
   * The wait before the first retry, in ms. It doubles for each further one, up to a day.
   *
   * @default Two of the member's timeouts, which is 2000
   */
  readonly backoff?: number;
}

/** The options on failing runs. */
export type RetryOptions = Pick<JobOptions, "timeLimit" | "retries" | "backoff">;

/** The longest wait of a timer, in ms. */
const LONGEST_TIME_LIMIT = 2 ** 31 - 1;
const MOST_RETRIES = 1000;
/** What other schedulers call these options. */
const OTHER_NAMES = new Map([["timeout", "timeLimit"], ["retry", "retries"], ["attempts", "retries"]]);

/** A job's validated arguments. */
export interface JobTerms extends RetryOptions {
  readonly host: JobHost;
  readonly name: string;
  readonly store: Witness;
  readonly patience: number;
}

/** Returns the error for an argument of a job. It never quotes a store, which may be a URL with a password. */
export function invalid(
  label: string,
  must: string,
  value: unknown,
  Type: new (text: string) => Error = TypeError,
): Error {
  const got = label === "store" ? typeof value : describe(value);
  return new Type(`Cannot declare the job: "${label}" must be ${must}, got ${got}`);
}

/** Validates what all jobs share. `more` names the other options. Throws a TypeError or a RangeError. */
export function readJob(
  democracy: unknown,
  name: unknown,
  work: unknown,
  options: JobOptions,
  more: string[],
): JobTerms {
  const host = jobHostOf(democracy);
  if (host === undefined) throw invalid("democracy", "a Democracy", democracy);
  if (typeof name !== "string" || name === "" || name !== name.trim() || !isPrintable(name)) {
    throw invalid("name", "a printable text without white space around it", name);
  }
  if (textBytes(name) > BOUNDS.maxJobBytes) {
    throw invalid("name", `at most ${BOUNDS.maxJobBytes} bytes`, name, RangeError);
  }
  if (typeof work !== "function") throw invalid("work", "a function", work);
  if (typeof options !== "object" || options === null) throw invalid("options", "an object", options);
  const known = ["store", "patience", "timeLimit", "retries", "backoff", ...more];
  const unknown = Object.keys(options).find((key) => !known.includes(key));
  if (unknown !== undefined) {
    const meant = OTHER_NAMES.get(unknown) ?? closestTo(unknown, known);
    const error = invalid("options", `among ${known.join(", ")}`, unknown);
    throw meant === undefined ? error : new TypeError(`${error.message}. Did you mean "${meant}"?`);
  }
  const { store = host.store, patience = DEFAULTS.jobPatience } = options;
  if (store === undefined) {
    throw new TypeError(
      `Cannot declare the job ${describe(name)}: nothing records what has run. Give the member a "witness", or give ` +
        'the job a "store", such as { store: postgres(url) }',
    );
  }
  if (typeof store?.read !== "function" || typeof store.swap !== "function") {
    throw invalid("store", "an object with the methods read and swap", store);
  }
  checkDuration("patience", patience, 0, BOUNDS.maxTimeout);
  return { host, name, store: options.store?.jobs ?? store, patience, ...readRetryOptions(options) };
}

/** Validates the options on failing runs. Throws a TypeError or a RangeError. */
export function readRetryOptions({ timeLimit, retries, backoff }: RetryOptions): RetryOptions {
  if (timeLimit !== undefined) checkDuration("timeLimit", timeLimit, 1, LONGEST_TIME_LIMIT);
  if (backoff !== undefined) checkDuration("backoff", backoff, 0, BOUNDS.maxBackoff);
  if (retries !== undefined && !(Number.isInteger(retries) && retries >= 0 && retries <= MOST_RETRIES)) {
    const Type = typeof retries === "number" ? RangeError : TypeError;
    throw invalid("retries", `a whole number from 0 to ${MOST_RETRIES}`, retries, Type);
  }
  return { timeLimit, retries, backoff };
}

/** Returns the option `jitter` in whole ms. Throws a TypeError or a RangeError. */
export function readJitter(jitter: unknown = 0): number {
  return Math.floor(checkDuration("jitter", jitter, 0, BOUNDS.maxBackoff));
}

/** Returns an option that is a number of ms. Throws a TypeError or a RangeError. */
export function checkDuration(label: string, value: unknown, least: number, most: number): number {
  if (typeof value !== "number") throw invalid(label, "a number of ms", value);
  if (!(value >= least && value <= most)) throw invalid(label, `from ${least} to ${most} ms`, value, RangeError);
  return value;
}
