/**
 * Limits how many calls of jobs are in Deno KV at once.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";

const KV_JOB_CALLS = 16;

/**
 * A file serves its calls in order, and a remote client opens a connection for each. So the calls of jobs wait here,
 * where they can be aborted, and those for the voters' record pass them.
 */
export class JobQueue {
  readonly #waiting = new Set<() => void>();
  #running = 0;

  /** Runs `call` once it is its turn. Rejects if `signal` aborts before that. */
  async run<Value>(key: string, signal: AbortSignal, call: () => Promise<Value>): Promise<Value> {
    signal.throwIfAborted();
    if (!key.includes("/jobs")) return await call();
    if (this.#running < KV_JOB_CALLS) this.#running++;
    else await this.#turn(signal);
    try {
      return await call();
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) this.#running--;
      else next();
    }
  }

  #turn(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const start = (): void => {
        this.#waiting.delete(start);
        stopWatching();
        resolve();
      };
      this.#waiting.add(start);
      const stopWatching = onAbort(signal, () => {
        this.#waiting.delete(start);
        reject(signal.reason);
      });
    });
  }
}
