/**
 * Queues a burst of calls outside the driver, where they fill no pool and an aborted one can be taken back.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";

/** Runs a limited number of calls at once, in the order of their arrival. */
export class Slots {
  readonly #waiting = new Set<() => void>();
  #free: number;

  constructor(size: number) {
    this.#free = size;
  }

  /** Runs `call` once a slot is free. Rejects if `signal` aborts before that. */
  async run<Value>(signal: AbortSignal, call: () => Promise<Value>): Promise<Value> {
    signal.throwIfAborted();
    if (this.#free > 0) this.#free--;
    else await this.#turn(signal);
    try {
      return await call();
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) this.#free++;
      else next();
    }
  }

  #turn(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const begin = (): void => {
        this.#waiting.delete(begin);
        stopWatching();
        resolve();
      };
      this.#waiting.add(begin);
      const stopWatching = onAbort(signal, () => {
        this.#waiting.delete(begin);
        reject(signal.reason);
      });
    });
  }
}
