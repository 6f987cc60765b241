/**
 * Calls a shard's `stop` after its `start`, and repeats a call that has failed before it could save.
 *
 * ```text
 *             start ends             abort
 *   starting -----------> started --------+              returns, or fails for good
 *      |                                  +--> calling ----------------------------> done
 *      +----------------> waiting --------+     ^   |                                 ^
 *             abort            start ends,      |   | fails                           | giveUp()
 *                              or is too slow   |   v                                 |
 *                                         pausing <--> failed ------------------------+
 * ```
 *
 * The wait for `start` has a limit, because a loop that only `stop` ends would otherwise run beside the next owner for
 * ever.
 *
 * A repeat comes in a hand-over, while the member is finishing the shard (`src/core/election/finishing.ts`), or as a
 * last try before the member leaves or loads the shard again. None comes once another owner is known, or if the failed
 * call may have saved (`stop_fence.ts`).
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { startTimeOf } from "../base/hand_over_times.ts";
import { sleep } from "../base/waits.ts";
import type { ElectionHandle } from "../host/election_handle.ts";
import type { FenceHolder } from "../host/work/holder.ts";
import { type FenceUse, type StopCall, StopFence } from "./stop_fence.ts";
import type { StopTally } from "./stop_tally.ts";

/** When the repeats come, as shares of their time. The first cures a dead connection, and the last leaves time to save. */
const REPEATS = {
  inHandOver: [0.02, 0.25, 0.6],
  /** A driver can pause for many seconds between its attempts to connect. */
  afterExpiry: [0.02, 0.3, 0.87],
} as const;

/** What the calls of one spread's `stop` share. */
export interface Stops extends FenceUse {
  readonly clock: Clock;
  /** The timers of a hand-over. */
  readonly timers: Pick<Clock, "after">;
  /** Aborts once the member has closed or failed. */
  readonly over: AbortSignal;
  readonly tally: StopTally;
}

/** The application's `stop` for one shard, and where its failures go. */
export interface StopHandler {
  call(): Promise<void>;
  /** Whether an error only says that the shard's signal has aborted. */
  isAbort(error: unknown): boolean;
  onFailure(error: unknown, isFirst: boolean): void;
  /** Called before a `stop` that runs beside its `start`. */
  onSlowStart(): void;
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

/** Only the states before `done` hold the handler, which keeps the shard's state in memory. */
type State =
  | { readonly name: "starting" | "started" | "calling"; readonly handler: StopHandler }
  | { readonly name: "waiting"; readonly handler: StopHandler; readonly cancelTimer: () => void }
  /** The store may be to blame, but no repeat is planned. A new respite may allow one. */
  | { readonly name: "failed"; readonly handler: StopHandler }
  | { readonly name: "pausing"; readonly handler: StopHandler; readonly pause: AbortController }
  | { readonly name: "done" };

/** The calls of `stop` that belong to one call of `start`. */
export class Stop {
  readonly token: number;
  readonly #handle: ElectionHandle;
  readonly #shared: Stops;
  readonly #fence: StopFence;
  readonly #begun = Promise.withResolvers<void>();
  /** Resolves once no call runs or is planned. */
  #calls: Promise<void> | undefined;
  #state: State;
  #repeatsLeft: number = REPEATS.inHandOver.length;
  /** Set from the first call on. */
  #respite: Respite | undefined;
  /** Set from the first failure until the tally has the outcome. */
  #settle: ((hasSucceeded: boolean) => void) | undefined;

  constructor(holder: FenceHolder, handler: StopHandler, handle: ElectionHandle, shared: Stops) {
    this.token = holder.token;
    this.#state = { name: "starting", handler };
    this.#handle = handle;
    this.#shared = shared;
    this.#fence = holder.watcher = new StopFence(handle.running, shared);
  }

  get awaitsStart(): boolean {
    return this.#state.name === "starting" || this.#state.name === "waiting";
  }

  /** Resolves once the first call counts as running work. */
  get begun(): Promise<void> {
    return this.#begun.promise;
  }

  /** Call it while `start` still counts as running work, or a hand-over could end before `stop`. */
  onStartEnded(): void {
    const state = this.#state;
    if (state.name === "starting") this.#state = { name: "started", handler: state.handler };
    if (state.name !== "waiting") return;
    state.cancelTimer();
    this.#begin(state.handler);
  }

  /** Call it from an abort listener, because a hand-over looks for running work right after the abort. */
  onAbort(): void {
    const state = this.#state;
    if (state.name === "started") this.#begin(state.handler);
    if (state.name !== "starting") return;
    const { handler } = state;
    const cancelTimer = this.#shared.timers.after(startTimeOf(this.#handle.times), () => {
      handler.onSlowStart();
      this.#begin(handler);
    });
    this.#state = { name: "waiting", handler, cancelTimer };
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
    if (this.#state.name === "pausing") this.#state.pause.abort();
    this.#allow({});
  }

  /** Makes no repeat. The first call still comes, and one that runs goes on. */
  giveUp(): void {
    const state = this.#state;
    this.#repeatsLeft = 0;
    if (state.name === "pausing") state.pause.abort();
    if (state.name === "pausing" || state.name === "failed") this.#end(false);
    else this.#report(false);
  }

  get #isLeased(): boolean {
    return this.#handle.token === this.token;
  }

  /** Makes the first call. In a hand-over, the repeats follow within `patience`. */
  #begin(handler: StopHandler): void {
    // While `start` was running, a member that leaves may have allowed repeats without the lease.
    this.#allow({ needsLease: this.#respite === undefined });
    this.#calls = this.#attempt(handler);
    this.#begun.resolve();
  }

  /** Begins a respite, by default of `patience`, and plans a repeat if the last call has failed. */
  #allow(terms: Partial<Respite>): void {
    const [since, ms] = [this.#shared.clock.now(), this.#handle.times.patience];
    this.#respite = { since, ms, repeats: REPEATS.inHandOver, needsLease: false, ...terms };
    if (this.#state.name === "failed") this.#calls = this.#repeat();
  }

  /** Each call is a task of its own. It includes the pause before it, so that a hand-over waits through that too. */
  async #attempt(handler: StopHandler, pause?: Promise<void>): Promise<void> {
    const call: StopCall = { isFenced: false };
    let next: Promise<void> | undefined;
    const attempt = async (): Promise<void> => {
      if (pause !== undefined) {
        await pause;
        if (this.#state.name === "done") return;
        this.#state = { name: "failed", handler };
        if (!this.#mayRepeat()) return;
        this.#repeatsLeft -= 1;
      }
      await this.#call(handler, call, pause === undefined);
      next = this.#repeat();
    };
    await this.#handle.running.run(attempt, undefined, call);
    await next;
  }

  async #call(handler: StopHandler, call: StopCall, isFirst: boolean): Promise<void> {
    this.#state = { name: "calling", handler };
    this.#fence.begin(call);
    try {
      await handler.call();
      this.#end(true);
    } catch (error) {
      // The fence itself rejects with the signal's reason if it has to wait for its row.
      const isAborted = handler.isAbort(error) && !call.isFenced;
      const isCurable = !isAborted && !(error instanceof TypeError || error instanceof ReferenceError);
      if (isFirst && !isAborted && this.#fence.isUsed) this.#settle = this.#shared.tally.open(this.#handle.election!);
      handler.onFailure(error, isFirst);
      if (isCurable && this.#repeatsLeft > 0 && !this.#fence.mayHaveSaved) this.#state = { name: "failed", handler };
      else this.#end(false);
    }
  }

  #repeat(): Promise<void> | undefined {
    const state = this.#state;
    if (state.name !== "failed" || !this.#mayRepeat()) return undefined;
    const { clock, timers, over } = this.#shared;
    const { since, ms, repeats } = this.#respite!;
    const pause = new AbortController();
    this.#state = { name: "pausing", handler: state.handler, pause };
    const left = since + repeats.at(-this.#repeatsLeft)! * ms - clock.now();
    return this.#attempt(state.handler, sleep(Math.max(0, left), [over, pause.signal], timers));
  }

  #mayRepeat(): boolean {
    const { clock, over } = this.#shared;
    const { since, ms, needsLease } = this.#respite!;
    const isInTime = clock.now() < since + ms && (this.#isLeased || !needsLease) && !over.aborted;
    return this.#fence.isUsed && !this.#fence.mayHaveSaved && isInTime;
  }

  #end(hasSucceeded: boolean): void {
    this.#state = { name: "done" };
    this.#report(hasSucceeded);
  }

  #report(hasSucceeded: boolean): void {
    this.#settle?.(hasSucceeded);
    this.#settle = undefined;
  }
}
