/**
 * Queues a burst of calls outside the driver, where they fill no pool and an aborted one can be taken back. `Calls`
 * would refuse the whole queue once a busy server takes a second for a few of them.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { endsWithin } from "../../base/waits.ts";

/** Runs a limited number of calls at once, in the order of their arrival. */
export class Slots {
  readonly #waiting = new Set<() => Promise<void>>();
  readonly #patience: number;
  #free: number;

  /** A call keeps its slot until it settles, also if it is aborted, but for at most `patience` ms. */
  constructor(size: number, patience: number) {
    this.#free = size;
    this.#patience = patience;
  }

  /** Runs `call` once a slot is free. Rejects as soon as `signal` aborts. */
  run<Value>(signal: AbortSignal, call: () => Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const begin = (): Promise<void> => call().then(resolve, reject).finally(stopWatching);
      const stopWatching = onAbort(signal, () => {
        this.#waiting.delete(begin);
        reject(signal.reason);
      });
      this.#waiting.add(begin);
      if (this.#free > 0) void this.#drain();
    });
  }

  async #drain(): Promise<void> {
    this.#free--;
    for (const begin of this.#waiting) {
      this.#waiting.delete(begin);
      await endsWithin(begin(), this.#patience, SYSTEM_CLOCK);
    }
    this.#free++;
  }
}
