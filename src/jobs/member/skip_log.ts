/**
 * Logs one line for all the `runOnce` jobs that a member skips because they have succeeded before.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { describe } from "../../base/errors.ts";
import type { JobHost } from "../job_host.ts";

/**
 * The line names only this many jobs. It names those that were added last, because in a series of migrations those are
 * the newest.
 */
const LOGGED_NAMES = 10;
/**
 * The line is written once no job has been added for `QUIET_TIME` ms plus `QUIET_READS` times the latency of a read.
 */
const QUIET_TIME = 1000;
const QUIET_READS = 4;
/** A steady stream of jobs delays the line by at most this many ms. */
const MAX_DELAY = 60_000;

/** Gathers jobs until no more come, or the member closes. */
export class SkipLog {
  readonly #host: JobHost;
  #names: string[] = [];
  #count = 0;
  #deadline = Infinity;
  #cancelTimer: (() => void) | undefined;
  #stopListening: (() => void) | undefined;

  constructor(host: JobHost) {
    this.#host = host;
  }

  /** Adds a job, whose record took `latency` ms to read. */
  add(name: string, latency: number): void {
    const { clock, over } = this.#host;
    this.#names = [...this.#names, name].slice(-LOGGED_NAMES);
    const isFirst = this.#count++ === 0;
    if (isFirst) this.#deadline = clock.now() + MAX_DELAY;
    const wait = Math.min(QUIET_TIME + QUIET_READS * latency, this.#deadline - clock.now());
    if (wait <= 0) return this.#write();
    this.#cancelTimer?.();
    this.#cancelTimer = clock.after(wait, () => this.#write());
    if (isFirst) this.#stopListening = onAbort(over, () => this.#write());
  }

  #write(): void {
    this.#cancelTimer?.();
    this.#stopListening?.();
    const jobs = this.#names;
    const count = this.#count;
    this.#names = [];
    this.#count = 0;
    const subject = count === 1 ? "a runOnce job" : `${count} runOnce jobs`;
    const names = jobs.map(describe).join(", ") +
      (count > LOGGED_NAMES ? ` and ${count - LOGGED_NAMES} before them` : "");
    this.#host.log("info", "jobs-skipped", `Skipped ${subject} that the store records as done: ${names}`, {
      jobs,
      count,
    });
  }
}
