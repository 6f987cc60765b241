/**
 * A job's record: its schedule, and its last run.
 *
 * @module
 */

import { describe } from "../../base/errors.ts";
import { asLogLine, contentsOf } from "../../base/log/error_text.ts";
import { textBytes } from "../../core/message/size.ts";
import {
  type Check,
  isText,
  isTime,
  isTrue,
  isWhole,
  listOf,
  optional,
  orNull,
  parseIfKind,
  parseStored,
  shaped,
} from "./format.ts";
import { isError, messagesIn } from "../../base/error_code.ts";
import { withoutPasswords } from "../../base/passwords.ts";

const JOB_FIELD = "democracy-job";
const JOB_FORMAT = 1;
/**
 * The format of a schedule's record while it has a lease. A member that knows only format 1 would ignore the lease and
 * take the run over, but it refuses to touch this format.
 */
const LEASED_FORMAT = 2;
/** The most that an error's message takes in a record, in bytes. */
const ERROR_BYTES = 300;
const RECORDED_CAUSES = 3;
const NO_MESSAGE = "an error without a message";
const OUTCOMES: readonly unknown[] = ["running", "succeeded", "failed", "lost"];
/**
 * A firing that has not begun after this many ms counts as missed. That allows for a failover and for clocks that
 * differ.
 */
export const MISSED_AFTER = 10_000;

/** One run of a job. Times are in ms since the Unix epoch, by its runner's clock. */
export interface RunInfo {
  /** When the firing was due or the run was triggered, or `null` for `runOnce`. */
  readonly at: number | null;
  /** When the run began. */
  readonly startedAt: number;
  /** How long it took, in ms, or `null` if that is not known. */
  readonly duration: number | null;
  /** The id of the member that ran it. */
  readonly runner: string;
  /** 1 for the first try, and higher for any later one. */
  readonly attempt: number;
  /** Its fencing token. */
  readonly token: number;
  /** `"lost"` means that its runner died or lost its lease. It stays `"running"` until another member notices that. */
  readonly outcome: "running" | "succeeded" | "failed" | "lost";
  /**
   * The error's message in at most 300 bytes, with `…` where it was cut, or `null`. For a thrown object without a
   * `message`, it shows the object's properties, with `***` for whatever is named like a password, token or secret.
   */
  readonly error: string | null;
  /** Set if an operator has cancelled it, or the attempts that would have followed it. */
  readonly isCancelled?: true;
  /** When an operator cancelled the further attempts, by that operator's clock. Set only if the run had ended. */
  readonly cancelledAt?: number;
  /** Set if its firing was triggered by an operator. */
  readonly isTriggered?: true;
  /** When another member found it lost, by that member's clock. Set only if its runner has recorded no end. */
  readonly lostAt?: number;
}

/** A schedule, and the time up to which its firings have begun or are skipped. */
export interface Plan {
  readonly pattern: string;
  readonly timezone: string;
  readonly since: number;
  readonly jitter?: number;
  /** Tells a reader without a member that the schedule makes up every firing. Members use their own option instead. */
  readonly catchUp?: "all";
}

/** A run's lease in its record. Its times are in ms, and count from when a member first sees the text. */
export interface StoredLease {
  /** After this time any member may take the job over. */
  readonly duration: number;
  /** How many times the runner has written the record since its claim. It makes each renewal a new text. */
  readonly renewals: number;
  /** After this shorter time, the winner of the job's election may take the job over. */
  readonly leaderWaits?: number;
}

/** A firing in a record. Read and write it through `firing.ts`. */
export interface StoredFiring {
  readonly last: RunInfo | null;
  /** How many attempts are used up, including the last run. Omitted if that equals the last run's `attempt`. */
  readonly used?: number;
  /** How many of the used attempts have failed. The others were lost. */
  readonly thrown?: number;
  /** Set if the firing is a scheduled one, although the record's `trigger` may have the same time. */
  readonly isScheduled?: true;
  readonly lostAt?: number;
  readonly outages?: number;
  /**
   * Set while another transaction keeps the firing's runs from the row that `fence()` locks. See `Blocked` in
   * `firing.ts`.
   */
  readonly blocked?: readonly [runs: number, seconds: number];
}

/**
 * The last run of a firing that was given up or cancelled. It is a tuple to save room, because the records of 200 jobs
 * must fit into one Kubernetes Lease.
 */
export type StoredEnd = readonly [
  at: number,
  attempt: number,
  startedAt: number,
  isTriggered?: true | 0,
  /** 1 if it was cancelled, and 2 if the fence would refuse its retry. */
  mark?: 1 | 2,
];

/** One job's record. A member drops the fields that it does not know when it writes. */
export interface JobRecord extends StoredFiring {
  /** `null` for `runOnce`. */
  readonly plan: Plan | null;
  /** The runs in a row that have failed or were lost. */
  readonly failures: number;
  readonly lease?: StoredLease;
  /**
   * Counts the writes of a run that has no lease in the record. Without it, the record could return to an earlier text,
   * and a delayed compare-and-swap that expects that text would succeed. A cancel sets it to the time
   * of a trigger that it has withdrawn, for the same purpose.
   */
  readonly renewals?: number;
  /**
   * The skipped firings up to this time have been logged. In the record of a removed job, the field instead keeps the
   * value that `plan.since` had before the removal.
   */
  readonly reported?: number;
  /**
   * Set if the store had lost the record, and a member other than the last runner has written it back from memory. That
   * member may not know of the latest run.
   */
  readonly isRestored?: true;
  /** The time of the triggered firing that has run last. */
  readonly trigger?: number;
  /** A firing that waits for another attempt while the last run belongs to another. */
  readonly postponed?: StoredFiring;
  /** The latest firings that were given up or cancelled. */
  readonly givenUp?: readonly StoredEnd[];
  /** Set while missed firings are being made up, so that only the first of those runs logs a warning. */
  readonly isCatchingUp?: true;
  /**
   * How many runs of a `runOnce` were cut off because their member closed. It is used only to warn of a job that never
   * gets to finish.
   */
  readonly shutdowns?: number;
  /** When an operator last removed the job. Members do not restore a record from before that time. */
  readonly removedAt?: number;
  /** The last token before a removal, which the next run's token must exceed. That run's claim clears the field. */
  readonly floor?: number;
  /** Set if the job has been removed. A store cannot delete a key, so this record stands for a missing one. */
  readonly isRemoved?: true;
}

/** The record of a job that has never run. */
export const NO_RUN: JobRecord = { plan: null, last: null, failures: 0 };

/** Whether the record shows a run in progress. */
export function isRunning(record: JobRecord | undefined): boolean {
  return record?.last?.outcome === "running";
}

/** Returns when a run that is over has ended, or was found lost. If neither is recorded, it returns the run's start. */
export function endOf({ startedAt, duration, lostAt }: RunInfo): number {
  return lostAt ?? startedAt + (duration ?? 0);
}

/** Whether it is the record of a `runOnce` that has succeeded. */
export function isFinished(record: JobRecord | undefined): boolean {
  return record?.plan === null && record.last?.outcome === "succeeded";
}

/** Returns the record as the next runner must read it: a run that is still recorded as running was lost. */
export function withoutRun(record: JobRecord): JobRecord {
  const { last, failures } = record;
  if (last?.outcome !== "running") return record;
  const error = recordedError(`its runner ${describe(last.runner)} died, was stopped or lost its lease`);
  const lost: RunInfo = { ...last, outcome: "lost", error };
  return {
    ...record,
    last: lost,
    failures: failures + 1,
    lease: undefined,
    renewals: undefined,
    isRestored: undefined,
  };
}

/** Returns the record, unless the job has been removed. */
export function unlessRemoved(record: JobRecord | undefined): JobRecord | undefined {
  return record?.isRemoved ? undefined : record;
}

/** The fields that tell one run from another. */
export const RUN_IDENTITY = ["runner", "token", "at", "attempt", "startedAt"] as const;

/** Whether both describe the same run, even if at different stages of it. */
export function isSameRun(one: RunInfo | null, other: RunInfo | null): boolean {
  return one !== null && other !== null && RUN_IDENTITY.every((field) => one[field] === other[field]);
}

/** Returns the key of one job's record, or of the first list of a cluster's names. All keys of jobs begin with that. */
export function jobKey(cluster: string, name?: string): string {
  return name === undefined ? `${cluster}/jobs` : `${cluster}/jobs/${name}`;
}

/** Returns a record's text. The fields always come in the same order, because writes compare whole texts. */
export function formatJob(record: JobRecord): string {
  const json = formatFieldOf(record);
  for (const name in JOB_CHECKS) {
    const value = record[name as keyof JobRecord];
    if (value !== undefined) json[name] = value;
  }
  return JSON.stringify(json);
}

/** Returns a new object with the field that gives the format of a record's text. */
export function formatFieldOf({ plan, lease }: JobRecord): Record<string, unknown> {
  return { [JOB_FIELD]: plan !== null && lease !== undefined ? LEASED_FORMAT : JOB_FORMAT };
}

/** Whether a stored value is a {@linkcode RunInfo}. */
export const isRun: Check = shaped({
  at: orNull(isTime),
  startedAt: isTime,
  duration: orNull(isWhole),
  runner: isText,
  attempt: isWhole,
  token: isWhole,
  outcome: (value) => OUTCOMES.includes(value),
  error: orNull(isText),
  isCancelled: optional(isTrue),
  cancelledAt: optional(isTime),
  isTriggered: optional(isTrue),
  lostAt: optional(isTime),
});

const isBlocked: Check = (value) => Array.isArray(value) && isWhole(value[0]) && isWhole(value[1]);

const JOB_CHECKS: Record<keyof JobRecord, Check> = {
  plan: orNull(shaped({ pattern: isText, timezone: isText, since: isTime, jitter: optional(isWhole) })),
  last: orNull(isRun),
  failures: isWhole,
  lease: optional(shaped({ duration: isWhole, renewals: isWhole, leaderWaits: optional(isWhole) })),
  renewals: optional(isWhole),
  used: optional(isWhole),
  reported: optional(isTime),
  isRestored: optional(isTrue),
  thrown: optional(isWhole),
  trigger: optional(isTime),
  isScheduled: optional(isTrue),
  postponed: optional(
    shaped({
      last: isRun,
      used: optional(isWhole),
      thrown: isWhole,
      isScheduled: optional(isTrue),
      outages: optional(isWhole),
      blocked: optional(isBlocked),
    }),
  ),
  lostAt: optional(isTime),
  removedAt: optional(isTime),
  floor: optional(isWhole),
  isRemoved: optional(isTrue),
  outages: optional(isWhole),
  givenUp: optional(listOf((end) => Array.isArray(end) && isTime(end[0]) && isWhole(end[1]) && isTime(end[2]))),
  isCatchingUp: optional(isTrue),
  shutdowns: optional(isWhole),
  blocked: optional(isBlocked),
};

/** Throws a JobError unless the text is a job's record. */
export function parseJob(text: string, key: string): JobRecord {
  return parseStored(text, key, { field: JOB_FIELD, newest: LEASED_FORMAT }, JOB_CHECKS);
}

/** Returns when a job was removed, in ms since the Unix epoch. Undefined unless the stored text is its tombstone. */
export function removalTimeIn(text: string): number | undefined {
  const record = parseIfKind(text, JOB_FIELD, parseJob);
  return record?.isRemoved ? record.removedAt ?? 0 : undefined;
}

/** Returns the start of an error's message and of its causes, as a record holds them. */
export function recordedError(error: unknown): string {
  return errorWithin(error, ERROR_BYTES);
}

/** How much of a message is read. It is more than a record holds, because indentation takes no room there. */
const READ_ERROR_LENGTH = 4096;
/** How much of it is searched for passwords, which is slow. It holds any password that begins in the part above. */
const SEARCHED_ERROR_LENGTH = 4 * READ_ERROR_LENGTH;

/** As {@linkcode recordedError}, in at most this many bytes. */
export function errorWithin(error: unknown, bytes: number): string {
  const { message = error } = Object(error);
  const hasMessage = typeof message !== "object" || message === null;
  const text = hasMessage ? String(message) : contentsOf(isError(error) ? message : error);
  // The contents of a plain object include its code and its causes.
  const said = hasMessage || isError(error) ? messagesIn(error) : [];
  const causes = said.filter((each) => each !== text).slice(-RECORDED_CAUSES);
  const masked = [text, ...causes].map((part) => withoutPasswords(part.slice(0, SEARCHED_ERROR_LENGTH)));
  const parts = masked.filter((part) => part.trim() !== "").map((part) => {
    const line = asLogLine(part.slice(0, READ_ERROR_LENGTH));
    return { kept: [...line.slice(0, bytes)], isCut: part.length > READ_ERROR_LENGTH || line.length > bytes };
  });
  if (parts.length === 0) return NO_MESSAGE;
  for (;;) {
    const whole = parts.map(({ kept, isCut }) => kept.join("") + (isCut ? "…" : "")).join(": ");
    if (textBytes(JSON.stringify(whole)) <= bytes) return whole;
    // A long message, such as a failed query, must not push out its cause.
    const longest = parts.reduce((longest, part) => part.kept.length > longest.kept.length ? part : longest);
    longest.kept.pop();
    longest.isCut = true;
  }
}
