/**
 * Logs the failure of a store once for all of a member's jobs.
 *
 * @module
 */

import { describe } from "../../base/errors.ts";
import { TroubleLog } from "../../base/log/trouble.ts";
import type { JobHost } from "../../host/job_host.ts";

/** The calls that fail apart: a store may take reads and refuse writes. */
export type Access = "read" | "swap" | "commands";

/** A job. It waits for nothing once its signal has aborted. */
export interface WaitingJob {
  readonly name: string;
  readonly signal: AbortSignal;
}

/** The trouble is over once each job has had an answer, so that one locked row does not make the log flap. */
export class StoreLog {
  readonly #host: JobHost;
  readonly #trouble: TroubleLog;
  readonly #waiting = new Map<Access, Set<WaitingJob>>();

  constructor(host: JobHost) {
    this.#host = host;
    this.#trouble = new TroubleLog(host.log, "job-store");
  }

  /** Takes a failure of calls that have been failing `since`, in monotonic ms. */
  fail(job: WaitingJob, access: Access, reason: string, since: number): void {
    this.#waiting.set(access, (this.#waiting.get(access) ?? new Set()).add(job));
    const how = access === "commands" ? "fails to give their commands" : "fails";
    const text = `Jobs such as ${describe(job.name)} wait, because their store ${how}: ${reason}`;
    this.#trouble.fail(this.#host.clock.now(), { text, since, fields: { job: job.name, reason } });
  }

  /** Takes the end of a wait. */
  pass(job: WaitingJob, access: Access): void {
    const waiting = this.#waiting.get(access);
    if (waiting === undefined) return;
    waiting.delete(job);
    for (const other of waiting) {
      if (!other.signal.aborted) return;
      waiting.delete(other);
    }
    this.#waiting.delete(access);
    if (this.#waiting.size === 0) this.#trouble.recover(this.#host.clock.now(), "Jobs no longer wait for their store");
  }
}
