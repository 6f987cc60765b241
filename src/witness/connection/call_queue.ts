/**
 * Queues a burst of jobs outside a store's client, so that it ends no lease.
 *
 * @module
 */

import { clearTimeout, setTimeout } from "node:timers";
import { onAbort } from "../../base/abort.ts";
import type { Attachment } from "../../host/seams.ts";
import { Calls } from "./calls.ts";

/** How many calls of jobs one client gets. */
export interface JobSlots {
  /** The most that run at once. */
  readonly count: number;
  /** A call keeps its slot until it settles, also if it is aborted, but for at most this many ms. */
  readonly patience: number;
}

/**
 * The calls to one client. Those of jobs wait here in order, where they fill no pool and can be taken back. Those for
 * the voters' record pass them. Only these count in {@linkcode Calls}, which would otherwise refuse all calls once a
 * busy server takes a second for a few jobs.
 */
export class CallQueue {
  readonly #voters: Calls;
  readonly #clusters = new Set<string>();
  readonly #waiting = new Set<() => Promise<void>>();
  readonly #patience: number;
  #free: number;

  /** `store` is its name in messages. */
  constructor(store: string, { count, patience }: JobSlots) {
    this.#voters = new Calls(store);
    this.#free = count;
    this.#patience = patience;
  }

  /** Notes the key of a member's record. Before that, keys are judged by their looks, which a cluster's name can mimic. */
  attach({ key }: Pick<Attachment, "key">): void {
    this.#clusters.add(key);
  }

  /** Runs the call for `key` in its turn. Rejects as soon as `signal` aborts. */
  run<Value>(key: string, signal: AbortSignal, call: () => Promise<Value>): Promise<Value> {
    const isRecord = this.#clusters.size === 0 ? !key.includes("/jobs") : this.#clusters.has(key);
    if (isRecord) return this.#voters.run(signal, call);
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const begin = (): Promise<void> =>
        new Promise<Value>((settle) => settle(call())).then(resolve, reject).finally(stopWatching);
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
      await new Promise<void>((resolve) => {
        const limit = setTimeout(resolve, this.#patience).unref();
        void begin().finally(() => clearTimeout(limit)).then(resolve);
      });
    }
    this.#free++;
  }
}
