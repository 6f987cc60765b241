/**
 * Makes a store's calls abortable, and keeps them from piling up in its client.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import { LIMITS } from "../base/limits.ts";

/** The number of aborted calls that a client may hold before further calls are refused. */
const MOST_ABANDONED = 4;

/**
 * The calls to one client. Most clients cannot take a command back, so an aborted one stays in their queue until the
 * store returns or the pool has room.
 */
export class Calls {
  readonly #store: string;
  readonly #now: () => number;
  readonly #abandoned = new Set<Promise<unknown>>();
  #lastStart = 0;

  constructor(store: string, now: () => number = () => performance.now()) {
    this.#store = store;
    this.#now = now;
  }

  /** Runs `call`, and rejects as soon as `signal` aborts. */
  run<Value>(signal: AbortSignal, call: () => Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      this.#admit();
      const running = call();
      const stopWatching = onAbort(signal, () => {
        this.#abandoned.add(running);
        reject(signal.reason);
      });
      running.finally(() => {
        stopWatching();
        this.#abandoned.delete(running);
      }).then((value) => {
        this.#abandoned.clear();
        resolve(value);
      }, reject);
    });
  }

  /** A client can also lose a call for good, so further ones get through at doubling intervals. */
  #admit(): void {
    const { size } = this.#abandoned;
    const pause = size < MOST_ABANDONED ? 0 : LIMITS.witnessPatience * 2 ** (size - MOST_ABANDONED + 1);
    if (this.#now() - this.#lastStart < pause) {
      throw new Error(
        `${this.#store} has not answered ${size} earlier calls: it is unreachable, or all connections are busy`,
      );
    }
    this.#lastStart = this.#now();
  }
}
