/**
 * Decides whether a run that has failed or was lost gets another attempt, and when.
 *
 * @module
 */

import { BOUNDS } from "../../base/limits.ts";
import type { JobTerms } from "../options.ts";
import { attemptsIn, isRunning, type JobRecord, withoutRun } from "../records/record.ts";

/** The lost runs after which a firing or a `runOnce` is given up. Without `retries`, `runOnce` counts its failures too. */
export const JOB_ATTEMPTS = 3;
/** The fields of a record whose lost run is not made up. */
export const NO_ATTEMPT_LEFT: Pick<JobRecord, "used" | "thrown"> = { used: JOB_ATTEMPTS, thrown: undefined };
/** The ms before the last attempt after lost ones. A process that the job has killed restarts, and a locked row is freed. */
const LAST_ATTEMPT_WAIT = 30_000;
const BACKOFF_TIMEOUTS = 2;

/** One attempt at a firing, or at a `runOnce`. */
export interface Attempt {
  /** The number that the work sees. */
  readonly attempt: number;
  /** The attempts that are used up once this one is. */
  readonly used: number;
  /** How many of the earlier ones have failed. */
  readonly thrown: number;
}

export const FIRST_ATTEMPT: Attempt = { attempt: 1, used: 1, thrown: 0 };

/** The rules of one job. */
export class Attempts {
  readonly #terms: JobTerms;
  readonly #retries: number;
  readonly #most: number;

  constructor(terms: JobTerms, kind: "once" | "schedule") {
    this.#terms = terms;
    this.#retries = terms.retries ?? (kind === "once" ? JOB_ATTEMPTS - 1 : 0);
    this.#most = JOB_ATTEMPTS + (terms.retries ?? 0);
  }

  /** Returns the attempt that follows the ended run in a record, if it gets one. */
  after(record: JobRecord): Attempt | undefined {
    const { attempt = 0, outcome } = record.last ?? {};
    const [used, thrown] = [attemptsIn(record), thrownIn(record)];
    const isAllowed = outcome === "lost"
      ? used - thrown < JOB_ATTEMPTS
      : outcome === "failed" && thrown > 0 && thrown <= this.#retries;
    if (!isAllowed || used >= this.#most) return undefined;
    return { attempt: Math.min(attempt + 1, this.#most), used: used + 1, thrown };
  }

  /** Whether that attempt waits because of the losses before it. */
  waitsAfterLoss(record: JobRecord | undefined): boolean {
    if (record?.lostAt === undefined || this.#terms.host.waits.respite(LAST_ATTEMPT_WAIT) === 0) return false;
    return attemptsIn(record) - thrownIn(record) === JOB_ATTEMPTS - 1 && this.after(record) !== undefined;
  }

  /** Returns the record with which that wait begins, if `stored` shows the run whose crash causes it. */
  waitAfterCrash(stored: JobRecord | undefined): JobRecord | undefined {
    if (!isRunning(stored)) return undefined;
    const record = { ...withoutRun(stored!), lostAt: Math.floor(this.#terms.host.clock.wall()) };
    return this.waitsAfterLoss(record) ? record : undefined;
  }

  /**
   * Returns the ms since that attempt became due, which is negative before. This member first saw the record at the
   * monotonic time `seenAt`, so a runner's wrong clock cannot prolong the wait.
   */
  lateBy(record: JobRecord | undefined, seenAt: number): number {
    const { clock } = this.#terms.host;
    const age = clock.now() - seenAt;
    if (this.waitsAfterLoss(record)) return Math.max(age, clock.wall() - record!.lostAt!) - LAST_ATTEMPT_WAIT;
    if (record?.last?.outcome !== "failed") return age;
    const { startedAt, duration } = record.last;
    return Math.max(age, clock.wall() - (startedAt + (duration ?? 0))) - this.#waitAfter(thrownIn(record));
  }

  /** Returns the number of an attempt, such as "2 of 3". */
  describe({ used, thrown }: Attempt): string {
    return `${used} of ${Math.min(this.#most, used + this.#retries - thrown)}`;
  }

  #waitAfter(thrown: number): number {
    const { retries, backoff, host: { waits, settings: { timeout } } } = this.#terms;
    const usual = BACKOFF_TIMEOUTS * timeout;
    // On a fake, the three attempts of a plain `runOnce` need no `advance`.
    if (retries === undefined && backoff === undefined) return waits.respite(usual);
    return Math.min((backoff ?? usual) * 2 ** Math.min(thrown - 1, 64), BOUNDS.maxBackoff);
  }
}

/** Explains the wait after two losses. It continues a sentence that begins with the job. */
export function lostTwiceText({ last }: JobRecord): string {
  const cause = last!.duration === null ? ". If it died, the job may be the cause, as when it runs out of memory" : "";
  return `waits ${LAST_ATTEMPT_WAIT / 1000} s before its last attempt, because a second run was lost: ${
    last!.error
  }${cause}`;
}

/** Version 0.2.0 does not tell the failures of a `runOnce` from its lost runs. */
function thrownIn(record: JobRecord): number {
  return record.thrown ?? (record.plan === null && record.last?.outcome === "failed" ? attemptsIn(record) : 0);
}
