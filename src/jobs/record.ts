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
/** The format of a schedule's record while it has a lease. Commit 0becef5 would ignore the lease, and leaves this alone. */
const LEASED_FORMAT = 2;
/** The most that an error's message takes in a record, in bytes. */
const ERROR_BYTES = 300;
const OUTCOMES: readonly unknown[] = ["running", "succeeded", "failed", "lost"];
/** A firing that has not begun after this many ms is missed. It covers a failover, and clocks that differ. */
export const MISSED_AFTER = 10_000;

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
  /** 1 for the first try, and at most 3. */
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

/** A run's lease in its record. Its times are in ms, and count from when a member first sees the text. */
export interface RecordLease {
  /** After this time any member may take the job over. */
  readonly duration: number;
  /** The run's writes since its claim. */
  readonly renewals: number;
  /** After this shorter time the election's winner may. */
  readonly leaderWaits?: number;
}

/** One job's record. Commit 0becef5 drops the optional fields when it writes. */
export interface JobRecord {
  /** `null` for `runOnce`. */
  readonly plan: Plan | null;
  readonly last: RunInfo | null;
  /** The runs in a row that have not succeeded. */
  readonly failures: number;
  readonly lease?: RecordLease;
  /** The `renewals` of a run without a lease. They keep a text from coming back, which a late swap could replace. */
  readonly renewals?: number;
  /** The attempts that are used up, the last run included, if that is less than its `attempt`. */
  readonly used?: number;
  /** The skipped firings up to this time have been reported. */
  readonly reported?: number;
  /** Set if a member that may have missed the latest run has written this back after a loss. */
  readonly isRestored?: true;
}

/** Returns the number of attempts that the last firing, or `runOnce`, has used up. */
export function attemptsIn(record: JobRecord | undefined): number {
  return record?.used ?? record?.last?.attempt ?? 0;
}

/** Whether the record shows a run in progress. */
export function isRunning(record: JobRecord | undefined): boolean {
  return record?.last?.outcome === "running";
}

/** Returns the key of a cluster's list of names, or of one job's record. */
export function jobKey(cluster: string, name?: string): string {
  return name === undefined ? `${cluster}/jobs` : `${cluster}/jobs/${name}`;
}

export function formatJob(record: JobRecord): string {
  const { plan, last, failures, lease, renewals, used, reported, isRestored } = record;
  const format = plan !== null && lease !== undefined ? LEASED_FORMAT : JOB_FORMAT;
  return JSON.stringify({ [JOB_FIELD]: format, plan, last, failures, lease, renewals, used, reported, isRestored });
}

export function formatNames(names: readonly string[]): string {
  return JSON.stringify({ [NAMES_FIELD]: JOB_FORMAT, names });
}

/** Throws a JobError unless the text is a job's record. */
export function parseJob(text: string, key: string): JobRecord {
  const isPlan = shaped({ pattern: isText, timezone: isText, since: isTime });
  const isRun = shaped({
    at: orNull(isTime),
    startedAt: isTime,
    duration: orNull(isWhole),
    runner: isText,
    attempt: isWhole,
    token: isWhole,
    outcome: (value) => OUTCOMES.includes(value),
    error: orNull(isText),
  });
  return parse(text, key, { field: JOB_FIELD, newest: LEASED_FORMAT }, {
    plan: orNull(isPlan),
    last: orNull(isRun),
    failures: isWhole,
    lease: optional(shaped({ duration: isWhole, renewals: isWhole, leaderWaits: optional(isWhole) })),
    renewals: optional(isWhole),
    used: optional(isWhole),
    reported: optional(isTime),
    isRestored: optional((value) => value === true),
  });
}

/** Throws a JobError unless the text is a list of names. */
export function parseNames(text: string, key: string): readonly string[] {
  const isList: Check = (value) => Array.isArray(value) && value.every(isText);
  return parse<{ names: string[] }>(text, key, { field: NAMES_FIELD, newest: JOB_FORMAT }, { names: isList }).names;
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

function parse<Parsed>(
  text: string,
  key: string,
  { field, newest }: { field: string; newest: number },
  checks: Record<string, Check>,
): Parsed {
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
  if (isWhole(format) && Number(format) > newest) fail(`has format ${format}, which needs a newer version`);
  const all = { [field]: (value: unknown) => isWhole(value) && value !== 0, ...checks };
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

function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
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
