/**
 * Calls a shard's `stop`, and repeats a call that has failed before it could save.
 *
 * A repeat comes only while no successor can begin: in a hand-over, which keeps the lease, or while the member is
 * finishing the shard (`src/core/election/finishing.ts`). Only `fence()` can show that a call has saved nothing, so the
 * shard must be known to use it, and no call of it may have reached the row since the first call of `stop`.
 *
 * An unfenced write in a `stop` cannot be seen. To this module, a `stop` that throws after one looks like a `stop` that
 * got no connection. The error does not tell them apart either, because a proxy turns a refused connection into a lost
 * one.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { sleep } from "../base/waits.ts";
import type { ElectionHandle } from "../host/election_handle.ts";
import { type FenceWatcher, holderOf } from "../host/holder.ts";
import { isAbort } from "../host/work/clean_up.ts";
import type { LeadContext } from "../host/work/lead_tasks.ts";

/**
 * When the repeats come, as shares of the time that the shard has. The first cures a dead connection of a pool, and the
 * last leaves time for the save.
 */
const REPEATS: readonly number[] = [0.02, 0.25, 0.6];
const SUPERSEDED = 'this transaction is left over from a call of "stop" that has failed, and "stop" was called again';

/** What the calls of one spread's `stop` share. */
export interface Stops {
  readonly clock: Clock;
  /** The timers of a hand-over. */
  readonly timers: Pick<Clock, "after">;
  /** Aborts once the member has closed or failed. */
  readonly over: AbortSignal;
  /** Whether a call has used `fence()`, which shows that the others do too. */
  areFenced: boolean;
}

/** The application's `stop` for one shard, and where its failures go. */
export interface StopHandler {
  call(): Promise<void>;
  onFailure(error: unknown, isFirst: boolean): void;
  /** Called if the store may be to blame for the last failure, and no call follows. */
  onLoss(): void;
}

/** A time in which no successor begins. */
interface Respite {
  /** In monotonic ms. */
  readonly since: number;
  readonly ms: number;
  holds(): boolean;
}

/** The calls of `stop` that belong to one call of `start`. */
export class Stop implements FenceWatcher {
  readonly token: number;
  readonly #lead: LeadContext;
  readonly #handle: ElectionHandle;
  readonly #shared: Stops;
  /** It keeps the shard's state in memory, so it is dropped once no further call can come. */
  #handler: StopHandler | undefined;
  /** The label of the latest call's task. A failed call can leave branches behind, as of a `Promise.all`. */
  #latest: object | undefined;
  /** Set if the latest call has failed, and the store may be to blame. */
  #isCurable = false;
  #repeatsLeft = REPEATS.length;
  #isFenced = false;
  /** Whether the latest call has called `fence()`. */
  #isCallFenced = false;
  /** Resolves once no call runs, and none is planned. */
  #rested: Promise<void> | undefined;

  constructor(lead: LeadContext, handler: StopHandler, handle: ElectionHandle, shared: Stops) {
    this.token = lead.token;
    this.#lead = lead;
    this.#handler = handler;
    this.#handle = handle;
    this.#shared = shared;
    holderOf(lead)!.watcher = this;
  }

  onCall(): void {
    this.#isFenced = true;
    const label = this.#handle.running.callersLabel;
    if (label !== undefined && label === this.#latest) this.#isCallFenced = this.#shared.areFenced = true;
  }

  onRow(): string | undefined {
    if (this.#latest === undefined) return undefined;
    if ((this.#handle.running.callersLabel ?? this.#latest) !== this.#latest) return SUPERSEDED;
    this.#repeatsLeft = 0;
    return undefined;
  }

  /** Makes the first call. In a hand-over, the repeats follow within `patience`. */
  begin(): void {
    const holds = (): boolean => this.#handle.token === this.token;
    this.#rested = this.#attempt({ since: this.#shared.clock.now(), ms: this.#handle.times.patience, holds });
  }

  /** Called when nobody takes the shard for `ms`, although its lease has expired. Resolves once `stop` is done. */
  async finish(ms: number): Promise<void> {
    const since = this.#shared.clock.now();
    await this.#rested;
    await this.#repeat({ since, ms, holds: () => !this.#handle.hasWithdrawn });
    this.giveUp();
  }

  /** Makes no further call. One that runs goes on. */
  giveUp(): void {
    if (this.#isCurable && this.#usesFence) this.#handler?.onLoss();
    this.#repeatsLeft = 0;
    if (this.#isCurable) this.#handler = undefined;
  }

  get #usesFence(): boolean {
    return this.#isFenced || this.#shared.areFenced;
  }

  /** Each call is a task of its own. It includes the pause before it, so that a hand-over waits through that too. */
  async #attempt(respite: Respite, pause?: Promise<void>): Promise<void> {
    const label = {};
    let next: Promise<void> | undefined;
    const attempt = async (): Promise<void> => {
      if (pause !== undefined) {
        await pause;
        if (!this.#mayRepeat(respite)) return;
        this.#repeatsLeft -= 1;
      }
      await this.#call(label);
      next = this.#repeat(respite);
    };
    await this.#handle.running.run(attempt, undefined, label);
    await next;
  }

  async #call(label: object): Promise<void> {
    const handler = this.#handler!;
    const isFirst = this.#latest === undefined;
    this.#latest = label;
    this.#isCurable = this.#isCallFenced = false;
    try {
      await handler.call();
    } catch (error) {
      // The fence itself rejects with the signal's reason if it has to wait for its row.
      const isAborted = isAbort(error, this.#lead) && !this.#isCallFenced;
      this.#isCurable = !isAborted && !(error instanceof TypeError || error instanceof ReferenceError);
      handler.onFailure(error, isFirst);
    }
    if (!this.#isCurable) this.#handler = undefined;
    else if (this.#repeatsLeft === 0) this.giveUp();
  }

  #repeat(respite: Respite): Promise<void> | undefined {
    if (!this.#mayRepeat(respite)) return undefined;
    const { clock, timers, over } = this.#shared;
    const due = respite.since + REPEATS.at(-this.#repeatsLeft)! * respite.ms;
    return this.#attempt(respite, sleep(Math.max(0, due - clock.now()), over, timers));
  }

  #mayRepeat({ since, ms, holds }: Respite): boolean {
    const { clock, over } = this.#shared;
    const isInTime = clock.now() < since + ms && holds() && !over.aborted;
    return this.#isCurable && this.#usesFence && this.#repeatsLeft > 0 && isInTime;
  }
}
