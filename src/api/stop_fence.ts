/**
 * Tells from a shard's calls of `fence()` whether a `stop` that has failed can have saved anything.
 *
 * Only the fence can show that it has not. So the shard must be known to use it, and no transaction may have reached
 * the fence's row since the first call.
 *
 * An unfenced write in a `stop` cannot be seen. To this module, a `stop` that throws after one looks like a `stop` that
 * got no connection. The error does not tell them apart either, because a proxy turns a refused connection into a lost
 * one.
 *
 * @module
 */

import type { FenceWatcher } from "../host/work/holder.ts";
import type { RunningWork } from "../host/work/running_work.ts";

const WRITES_TWICE = 'its "stop" was called again, and this transaction could repeat one that has got past the fence';

/**
 * What has reached the row:
 *
 * - `"owned"`: `stop` has not been called, so transactions do not count.
 * - `"unsaved"`: nothing, since the first call.
 * - `"reached"`: a transaction, during the only call.
 * - `"repeating"`: nothing, and a repeat has begun.
 * - `"repeat writes"`: a transaction of the latest repeat, whose further transactions may write too.
 * - `"shut"`: a transaction of unknown origin, after a repeat had begun. No other may write.
 */
type Row = "owned" | "unsaved" | "reached" | "repeating" | "repeat writes" | "shut";

/** One call of `stop`. It is also the label of that call's task. */
export interface StopCall {
  /** Whether it has called `fence()`. */
  isFenced: boolean;
}

/** What the shards of one spread share. */
export interface FenceUse {
  /** Whether a `stop` has used `fence()`, which shows that the others do too. */
  areFenced: boolean;
}

/** Watches the fenced transactions under one lead of a shard. */
export class StopFence implements FenceWatcher {
  readonly #running: RunningWork;
  readonly #spread: FenceUse;
  #row: Row = "owned";
  #latest: StopCall | undefined;
  #isUsed = false;

  constructor(running: RunningWork, spread: FenceUse) {
    this.#running = running;
    this.#spread = spread;
  }

  /** Whether the shard is known to use the fence. */
  get isUsed(): boolean {
    return this.#isUsed || this.#spread.areFenced;
  }

  /** Whether a transaction has reached the row since the first call of `stop`. */
  get mayHaveSaved(): boolean {
    return this.#row !== "owned" && this.#row !== "unsaved" && this.#row !== "repeating";
  }

  /** Notes that a call begins. A repeat must not come once the shard may have saved. */
  begin(call: StopCall): void {
    this.#row = this.#latest === undefined ? "unsaved" : "repeating";
    this.#latest = call;
  }

  onCall(): void {
    this.#isUsed = true;
    if (this.#isInLatest) this.#latest!.isFenced = this.#spread.areFenced = true;
  }

  /**
   * A failed call can go on beside its repeat, as in a branch of `Promise.all` or after a time limit of its own. So the
   * first transaction to reach the row is the only one, unless its async context shows that it belongs to the repeat.
   * Any other context proves nothing, because a queue can lose a context, or pass it on to later saves.
   */
  onRow(): string | undefined {
    if (this.#row === "shut" || (this.#row === "repeat writes" && !this.#isInLatest)) return WRITES_TWICE;
    if (this.#row === "unsaved") this.#row = "reached";
    if (this.#row === "repeating") this.#row = this.#isInLatest ? "repeat writes" : "shut";
    return undefined;
  }

  /** Whether the calling code belongs to the latest call. */
  get #isInLatest(): boolean {
    return this.#latest !== undefined && this.#running.callersLabel === this.#latest;
  }
}
