/**
 * What a store holds about jobs: one JSON object for each job, and one with all their names. The first field of each
 * gives the version of its format.
 *
 * @module
 */

import { JobError } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import { escapeUnprintable } from "../base/printable.ts";
import { textBytes } from "../core/message/size.ts";

const JOB_FIELD = "democracy-job";
const NAMES_FIELD = "democracy-jobs";
const JOB_FORMAT = 1;
/** The most that an error's message takes in a record, in bytes. */
const ERROR_BYTES = 300;
const OUTCOMES: readonly unknown[] = ["running", "succeeded", "failed", "lost"];

/** One run of a job. Times are in ms since the Unix epoch, by its runner's clock. */
export interface RunInfo {
  /** When the firing was due, or `null` for `runOnce`. */
  readonly at: number | null;
  /** When the run began. */
  readonly startedAt: number;
  /** How long it took, in ms, or `null` if that is not known. */
  readonly duration: number | null;
  /** The id of the member that ran it. */
  readonly runner: string;
  /** From 1 to 3. */
  readonly attempt: number;
  /** Its fencing token. */
  readonly token: number;
  /** `"lost"` means that its runner died or lost its lease. It stays `"running"` until another member notices that. */
  readonly outcome: "running" | "succeeded" | "failed" | "lost";
  /** The start of the error's message, or `null`. */
  readonly error: string | null;
}

/** A schedule, and the time up to which its firings have begun or are skipped. */
export interface Plan {
  readonly pattern: string;
  readonly timezone: string;
  readonly since: number;
}

/** One job's record. */
export interface JobRecord {
  /** `null` for `runOnce`. */
  readonly plan: Plan | null;
  readonly last: RunInfo | null;
  /** The runs in a row that have not succeeded. */
  readonly failures: number;
  /** Present while a run holds a lease in this record. Another may begin once the text has stood for `duration` ms. */
  readonly lease?: { readonly duration: number; readonly renewals: number };
}

/** Returns the key of a cluster's list of names, or of one job's record. */
export function jobKey(cluster: string, name?: string): string {
  return name === undefined ? `${cluster}/jobs` : `${cluster}/jobs/${name}`;
}

export function formatJob({ plan, last, failures, lease }: JobRecord): string {
  return JSON.stringify({ [JOB_FIELD]: JOB_FORMAT, plan, last, failures, lease });
}

export function formatNames(names: readonly string[]): string {
  return JSON.stringify({ [NAMES_FIELD]: JOB_FORMAT, names });
}

/** Throws a JobError unless the text is a job's record. */
export function parseJob(text: string, key: string): JobRecord {
  const isPlan = shaped({ pattern: isText, timezone: isText, since: isTime });
  const isRun = shaped({
    ...{ at: orNull(isTime), startedAt: isTime, duration: orNull(isWhole), runner: isText },
    ...{ attempt: isWhole, token: isWhole, outcome: (value) => OUTCOMES.includes(value), error: orNull(isText) },
  });
  const isLease: Check = (value) => value === undefined || shaped({ duration: isWhole, renewals: isWhole })(value);
  return parse(text, key, JOB_FIELD, { plan: orNull(isPlan), last: orNull(isRun), failures: isWhole, lease: isLease });
}

/** Throws a JobError unless the text is a list of names. */
export function parseNames(text: string, key: string): readonly string[] {
  const isList: Check = (value) => Array.isArray(value) && value.every(isText);
  return parse<{ names: string[] }>(text, key, NAMES_FIELD, { names: isList }).names;
}

/** Returns the start of an error's message, as a record holds it. */
export function recordedError(error: unknown): string {
  const { message = error } = Object(error);
  const text = typeof message === "object" && message !== null ? "an object was thrown" : String(message);
  const characters = [...escapeUnprintable(text.slice(0, ERROR_BYTES))];
  while (textBytes(JSON.stringify(characters.join(""))) > ERROR_BYTES) characters.pop();
  return characters.join("");
}

type Check = (value: unknown) => boolean;

function parse<Parsed>(text: string, key: string, field: string, checks: Record<string, Check>): Parsed {
  const fail = (what: string): never => {
    throw new JobError(`The job record ${JSON.stringify(key)} ${what}, and is left as it is`);
  };
  let json: Record<string, unknown> = {};
  try {
    if (text.length <= LIMITS.recordBytes) json = Object(JSON.parse(text.trim()));
  } catch {
    fail("is damaged: it is not JSON");
  }
  const format = json[field] ?? fail("is not Democracy's");
  if (isWhole(format) && Number(format) > JOB_FORMAT) fail(`has format ${format}, which needs a newer version`);
  const all = { [field]: (value: unknown) => value === JOB_FORMAT, ...checks };
  const wrong = Object.keys(all).find((name) => !all[name]!(json[name]));
  if (wrong !== undefined) fail(`is damaged: "${wrong}" is invalid`);
  return Object.fromEntries(Object.keys(checks).map((name) => [name, json[name]])) as Parsed;
}

function shaped(checks: Record<string, Check>): Check {
  return (value) => Object.entries(checks).every(([name, check]) => check(Object(value)[name]));
}

function orNull(check: Check): Check {
  return (value) => value === null || check(value);
}

function isText(value: unknown): boolean {
  return typeof value === "string";
}

function isWhole(value: unknown): boolean {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

function isTime(value: unknown): boolean {
  return isWhole(value) && !Number.isNaN(new Date(Number(value)).getTime());
}
