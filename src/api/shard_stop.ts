/**
 * Calls a shard's `stop`, and repeats a call that has failed before it could save.
 *
 * A repeat comes in a hand-over, while the member is finishing the shard (`src/core/election/finishing.ts`), or as a
 * last try before the member leaves or loads the shard again. None comes once another owner is known.
 *
 * Only `fence()` can show that a call has saved nothing. So the shard must be known to use it, and no transaction may
 * have reached the fence's row since the first call.
 *
 * An unfenced write in a `stop` cannot be seen. To this module, a `stop` that throws after one looks like a `stop` that
 * got no connection. The error does not tell them apart either, because a proxy turns a refused connection into a lost
 * one.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { sleep } from "../base/waits.ts";
import type { ElectionHandle, ShardStop } from "../host/election_handle.ts";
import type { FenceHolder, FenceWatcher } from "../host/work/holder.ts";
import type { StopTally } from "./stop_tally.ts";

/** When the repeats come, as shares of their time. The first cures a dead connection, and the last leaves time to save. */
const REPEATS = {
  inHandOver: [0.02, 0.25, 0.6],
  /** A driver can pause for many seconds between its attempts to connect. */
  afterExpiry: [0.02, 0.3, 0.87],
} as const;
const WRITES_TWICE = 'its "stop" was called again, and this transaction could repeat one that has got past the fence';

/** What the calls of one spread's `stop` share. */
export interface Stops {
  readonly clock: Clock;
  /** The timers of a hand-over. */
  readonly timers: Pick<Clock, "after">;
  /** Aborts once the member has closed or failed. */
  readonly over: AbortSignal;
  readonly tally: StopTally;
  /** Whether a call has used `fence()`, which shows that the others do too. */
  areFenced: boolean;
}

/** The application's `stop` for one shard, and where its failures go. */
export interface StopHandler {
  call(): Promise<void>;
  /** Whether an error only says that the shard's signal has aborted. */
  isAbort(error: unknown): boolean;
  onFailure(error: unknown, isFirst: boolean): void;
}

/** A time in which `stop` may be repeated. */
interface Respite {
  /** In monotonic ms. */
  readonly since: number;
  readonly ms: number;
  readonly repeats: readonly number[];
  /** Whether it ends with the lease. */
  readonly needsLease: boolean;
}

/** The calls of `stop` that belong to one call of `start`. */
export class Stop implements FenceWatcher, ShardStop {
  readonly token: number;
  readonly #handle: ElectionHandle;
  readonly #shared: Stops;
  /** It keeps the shard's state in memory, so it is dropped once no further call can come. */
  #handler: StopHandler | undefined;
  /** The label of the latest call's task. */
  #latest: object | undefined;
  /** Who may still write, once a transaction has reached the row after a repeat began. */
  #writer: "repeat" | "nobody" | undefined;
  #hasRepeated = false;
  /** Set if the latest call has failed, and the store may be to blame. */
  #isCurable = false;
  #repeatsLeft: number = REPEATS.inHandOver.length;
  #isFenced = false;
  /** Whether the latest call has called `fence()`. */
  #isCallFenced = false;
  #respite: Respite | undefined;
  /** Ends the pause before the next call. */
  #pause: AbortController | undefined;
  /** Set while a call runs or is planned. */
  #calls: Promise<void> | undefined;
  /** Set from the first failure until the tally has the outcome. */
  #settle: ((hasSucceeded: boolean) => void) | undefined;

  constructor(holder: FenceHolder, handler: StopHandler, handle: ElectionHandle, shared: Stops) {
    this.token = holder.token;
    this.#handler = handler;
    this.#handle = handle;
    this.#shared = shared;
    holder.watcher = this;
  }

  onCall(): void {
    this.#isFenced = true;
    if (this.#isInLatest) this.#isCallFenced = this.#shared.areFenced = true;
  }

  /**
   * A failed call can go on beside its repeat, as in a branch of `Promise.all` or after a time limit of its own. So the
   * first transaction to reach the row is the only one, unless its async context shows that it belongs to the repeat.
   * Any other context proves nothing, because a queue can lose a context, or pass it on to later saves.
   */
  onRow(): string | undefined {
    if (this.#latest !== undefined) this.#repeatsLeft = 0;
    if (!this.#hasRepeated) return undefined;
    const mayWrite = this.#writer === undefined || (this.#writer === "repeat" && this.#isInLatest);
    this.#writer ??= this.#isInLatest ? "repeat" : "nobody";
    return mayWrite ? undefined : WRITES_TWICE;
  }

  /** Makes the first call. In a hand-over, the repeats follow within `patience`. */
  begin(): void {
    this.#allow({ needsLease: true });
    this.#follow(this.#attempt());
  }

  /** Called when nobody takes the shard for `ms`, although its lease has expired. Resolves once `stop` is done. */
  async finish(ms: number): Promise<void> {
    this.#allow({ ms, repeats: REPEATS.afterExpiry });
    await this.#calls;
    this.giveUp();
  }

  /** Makes the repeats of an expired lease within `patience`, because the member leaves or has won the shard again. */
  hurry(): void {
    if (this.#isLeased) return;
    this.#pause?.abort();
    this.#allow({});
  }

  /** Makes no further call. One that runs goes on. */
  giveUp(): void {
    this.#repeatsLeft = 0;
    this.#pause?.abort();
    this.#end(false);
  }

  get #isLeased(): boolean {
    return this.#handle.token === this.token;
  }

  /** Whether the calling code belongs to the latest call. */
  get #isInLatest(): boolean {
    return this.#latest !== undefined && this.#handle.running.callersLabel === this.#latest;
  }

  get #usesFence(): boolean {
    return this.#isFenced || this.#shared.areFenced;
  }

  /** Begins a respite, by default of `patience`, and plans the next repeat if one is waiting. */
  #allow(terms: Partial<Respite>): void {
    const [since, ms] = [this.#shared.clock.now(), this.#handle.times.patience];
    this.#respite = { since, ms, repeats: REPEATS.inHandOver, needsLease: false, ...terms };
    if (this.#calls === undefined) this.#follow(this.#repeat());
  }

  #follow(calls: Promise<void> | undefined): void {
    this.#calls = calls?.then(() => this.#calls = undefined);
  }

  /** Each call is a task of its own. It includes the pause before it, so that a hand-over waits through that too. */
  async #attempt(pause?: Promise<void>): Promise<void> {
    const label = {};
    let next: Promise<void> | undefined;
    const attempt = async (): Promise<void> => {
      if (pause !== undefined) {
        await pause;
        if (!this.#mayRepeat()) return;
        this.#repeatsLeft -= 1;
        this.#hasRepeated = true;
      }
      await this.#call(label);
      next = this.#repeat();
    };
    await this.#handle.running.run(attempt, undefined, label);
    await next;
  }

  async #call(label: object): Promise<void> {
    const handler = this.#handler!;
    const isFirst = !this.#hasRepeated;
    this.#latest = label;
    this.#isCurable = this.#isCallFenced = false;
    try {
      await handler.call();
      this.#end(true);
    } catch (error) {
      // The fence itself rejects with the signal's reason if it has to wait for its row.
      const isAborted = handler.isAbort(error) && !this.#isCallFenced;
      this.#isCurable = !isAborted && !(error instanceof TypeError || error instanceof ReferenceError);
      if (isFirst && !isAborted && this.#usesFence) this.#settle = this.#shared.tally.open(this.#handle.election!);
      handler.onFailure(error, isFirst);
      if (!this.#isCurable || this.#repeatsLeft === 0) this.giveUp();
    }
  }

  #repeat(): Promise<void> | undefined {
    if (!this.#mayRepeat()) return undefined;
    const { clock, timers, over } = this.#shared;
    const { since, ms, repeats } = this.#respite!;
    const { signal } = this.#pause = new AbortController();
    const left = since + repeats.at(-this.#repeatsLeft)! * ms - clock.now();
    return this.#attempt(sleep(Math.max(0, left), [over, signal], timers));
  }

  #mayRepeat(): boolean {
    const { clock, over } = this.#shared;
    const { since, ms, needsLease } = this.#respite!;
    const isInTime = clock.now() < since + ms && (this.#isLeased || !needsLease) && !over.aborted;
    return this.#isCurable && this.#usesFence && this.#repeatsLeft > 0 && isInTime;
  }

  #end(hasSucceeded: boolean): void {
    this.#settle?.(hasSucceeded);
    this.#settle = undefined;
    if (this.#latest !== undefined) this.#handler = undefined;
  }
}
