/**
 * What the calls of jobs show of their store's health. Each job judges by its own calls, because one row can be locked in
 * a store that works. The log has one line for all jobs.
 *
 * @module
 */

import { describe } from "../../base/errors.ts";
import { TroubleLog } from "../../base/log/trouble.ts";
import type { Action } from "../../base/shared_backoff.ts";
import { describeFailure } from "../../base/store_calls.ts";
import type { JobHost } from "../../host/job_host.ts";

/** Timeouts for which calls fail before the store counts as away. */
const STORE_AWAY = 2;
/** The ms until a member whose writes fail may try to lead again. */
const WRITES_AGAIN = 30_000;

/** The calls that fail apart: a store may take reads and refuse writes, and all jobs share the read of the commands. */
export type Access = Action | "commands";

/** A job that hears of its store's health. */
export interface HealthListener {
  readonly name: string;
  /** The job waits for nothing once this has aborted. */
  readonly signal: AbortSignal;
  /** Told when its calls have been failing for long, and when that is over. */
  setObstacle(cause: object, isAway: boolean): void;
  /** Told of each failure meanwhile. */
  readonly onFailure: ((error: unknown) => void) | undefined;
}

/** A call that has failed or was slow. */
export interface Trouble {
  /** When it ended, in monotonic ms. */
  readonly at: number;
  /** Continues "its store". */
  readonly what: string;
}

/** The jobs of one member that wait for one store. The wait is over once each has had an answer, so the log does not flap. */
export class WaitingJobs {
  readonly host: JobHost;
  readonly #trouble: TroubleLog;
  readonly #waiting = new Map<Access, Set<HealthListener>>();

  constructor(host: JobHost) {
    this.host = host;
    this.#trouble = new TroubleLog(host.log, "job-store");
  }

  /** Takes a failure of calls that have been failing `since`, in monotonic ms. */
  add(job: HealthListener, access: Access, reason: string, since: number): void {
    this.#waiting.set(access, (this.#waiting.get(access) ?? new Set()).add(job));
    const how = access === "commands" ? "fails to give their commands" : "fails";
    const text = `Jobs such as ${describe(job.name)} wait, because their store ${how}: ${reason}`;
    this.#trouble.fail(this.host.clock.now(), { text, since, fields: { job: job.name, reason } });
  }

  /** Takes the end of a wait. */
  delete(job: HealthListener, access: Access): void {
    const waiting = this.#waiting.get(access);
    if (waiting === undefined) return;
    waiting.delete(job);
    for (const other of waiting) {
      if (!other.signal.aborted) return;
      waiting.delete(other);
    }
    this.#waiting.delete(access);
    if (this.#waiting.size === 0) this.#trouble.recover(this.host.clock.now(), "Jobs no longer wait for their store");
  }
}

/** The health of a store, as one job sees it. */
export class StoreHealth {
  /** How long the last answer of each kind took, in ms. */
  readonly latency: Record<Action, number> = { read: 0, swap: 0 };
  trouble: Trouble | undefined;
  /** When a call last failed while the store was away, in monotonic ms. */
  awayAt = -Infinity;
  hasWritten = false;
  /** How many reads and writes of the job's record have failed. A write that has failed may be stored all the same. */
  failures = 0;
  readonly #waiting: WaitingJobs;
  readonly #job: HealthListener;
  /** When the first of the failures in a row began, and when the last one ended, in monotonic ms. Made at a failure. */
  #failing: Map<Access, { readonly since: number; readonly last: number }> | undefined;

  constructor(waiting: WaitingJobs, job: HealthListener) {
    this.#waiting = waiting;
    this.#job = job;
  }

  /** Takes the times of a call that was answered, in monotonic ms. It has waited in a queue until `sentAt`. */
  noteTimes(action: Action, calledAt: number, sentAt: number): void {
    const { clock, settings: { timeout } } = this.#waiting.host;
    const at = clock.now();
    // A lease must outlast the queue too, but the store is not to blame for that.
    this.latency[action] = Math.round(at - calledAt);
    const took = Math.round(at - sentAt);
    if (took > timeout) this.trouble = { at, what: `took ${took} ms to answer` };
  }

  /** Notes that the job's record has changed, so that another member has made any write that failed here. */
  noteChange(): void {
    this.#waiting.delete(this.#job, "swap");
  }

  /** A slow answer is no failure. Another member would wait as long, and moving the job would only delay it. */
  noteAnswer(access: Access): void {
    this.#failing?.delete(access);
    this.#waiting.delete(this.#job, access);
    this.review();
  }

  /** Reports the failure if the store is away. The commands count apart, because all jobs share their read. */
  noteFailure(access: Access, sentAt: number, error: unknown): void {
    const [last, message] = [this.#waiting.host.clock.now(), describeFailure(error)];
    const failing = this.#failing ??= new Map();
    const since = failing.get(access)?.since ?? sentAt;
    if (access !== "commands") {
      this.trouble = { at: last, what: `failed: ${message}` };
      this.failures += 1;
    }
    failing.set(access, { since, last });
    if (!this.review().some((away) => (away === "commands") === (access === "commands"))) return;
    this.awayAt = last;
    this.#job.onFailure?.(error);
    this.#waiting.add(this.#job, access, message, since);
  }

  /** Tells the job whether the store is away, and returns for what. */
  review(): Access[] {
    const failing = this.#failing;
    if (failing === undefined) return [];
    const { clock, settings: { timeout } } = this.#waiting.host;
    // A member that does not lead the job has nothing to write, and would never learn that it can again.
    if (clock.now() - (failing.get("swap")?.last ?? Infinity) >= WRITES_AGAIN) failing.delete("swap");
    const away = [...failing].filter(([, { since, last }]) => last - since >= STORE_AWAY * timeout);
    this.#job.setObstacle(this, away.length > 0);
    if (failing.size === 0) this.#failing = undefined;
    return away.map(([access]) => access);
  }
}
