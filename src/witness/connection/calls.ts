/**
 * Makes a store's calls abortable, and keeps them from piling up in its client.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { LIMITS } from "../../base/limits.ts";

/** A call is overdue after this many ms, or once it is aborted. With that many overdue, further calls are refused. */
const OVERDUE = { after: 1000, most: 4 };

/**
 * The calls to one client. Most clients cannot take a command back, so an aborted one stays in their queue until the
 * store returns or the pool has room.
 */
export class Calls {
  readonly #store: string;
  readonly #now: () => number;
  /** The unanswered calls, and from when each is overdue. */
  readonly #open = new Map<Promise<unknown>, number>();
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
      this.#open.set(running, this.#now() + OVERDUE.after);
      const stopWatching = onAbort(signal, () => {
        this.#open.set(running, -Infinity);
        reject(signal.reason);
      });
      running.finally(() => {
        stopWatching();
        this.#open.delete(running);
      }).then((value) => {
        for (const lost of this.#overdue()) this.#open.delete(lost);
        resolve(value);
      }, reject);
    });
  }

  #overdue(): Promise<unknown>[] {
    const now = this.#now();
    return [...this.#open].filter(([, from]) => from <= now).map(([call]) => call);
  }

  /** A client can also lose a call for good, so further ones get through at doubling intervals. */
  #admit(): void {
    const size = this.#overdue().length;
    const pause = size < OVERDUE.most ? 0 : LIMITS.storeCallTimeout * 2 ** (size - OVERDUE.most + 1);
    if (this.#now() - this.#lastStart < pause) {
      throw new Error(
        `${this.#store} has not answered ${size} earlier calls: it is unreachable, or all connections are busy`,
      );
    }
    this.#lastStart = this.#now();
  }
}
