/**
 * A _farewell_ is a call of a handler of `resigned` that has returned a promise. A close waits for it, because the
 * process may end after the close, and would cut off the handler's clean-up.
 *
 * The next leader never waits, because a handler that cleans up looks like one that awaits that leader.
 *
 * @module
 */

import type { AsyncLocalStorage } from "node:async_hooks";
import { builtin } from "../../base/builtin.ts";
import type { Clock } from "../../base/clock.ts";
import type { Log } from "../../base/log/events.ts";
import { endsWithin } from "../../base/waits.ts";

const FAILED = 'A handler of "resigned" has failed';
const GOES_ON = 'A handler of "resigned" has held up the close for all of "patience". If it awaits that close, or ' +
  "anything else but its own clean-up, return no promise from it";

/** What a farewell needs of its election. */
export interface FarewellTerms {
  /** How long after its call a handler is waited for, in ms. */
  readonly patience: number;
  readonly log: Log;
}

interface Farewell {
  readonly result: PromiseLike<unknown>;
  /** Resolves once the handler has called `close()`, which it may await. */
  readonly excused: Promise<void>;
  /** When the wait for it ends, in monotonic ms. */
  readonly until: number;
  readonly log: Log;
}

/** The farewells of one member, in all of its elections. */
export class Farewells {
  readonly #clock: Clock;
  readonly #timers: Pick<Clock, "after">;
  /** Holds the function that excuses the handler which the running code belongs to. */
  #context: AsyncLocalStorage<() => void> | undefined;
  /**
   * The recent farewells, until the close begins. A drain or a `resign()` ends the lead just before the close. Nothing
   * follows their promises yet, because a rejection would then no longer end the process.
   */
  #recent: Set<Farewell> | undefined = new Set();
  /** The waits of the close. */
  readonly #waits: Promise<void>[] = [];

  constructor(clock: Clock, timers: Pick<Clock, "after">) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Calls a handler of `resigned`. */
  follow(handler: () => unknown, { patience, log }: FarewellTerms): void {
    const { promise: excused, resolve: excuse } = Promise.withResolvers<void>();
    this.#context ??= new (builtin("node:async_hooks").AsyncLocalStorage)();
    const result = Object(this.#context.run(excuse, handler));
    if (typeof result.then !== "function") return;
    const now = this.#clock.now();
    const farewell = { result, excused, until: now + patience, log };
    const recent = this.#recent;
    if (recent === undefined) return this.#await(farewell, () => patience > 0 && log("warn", "work-stuck", GOES_ON));
    // Only the oldest are looked at, because thousands of elections can end together.
    for (const oldest of recent) {
      if (oldest.until > now) break;
      recent.delete(oldest);
    }
    recent.add(farewell);
  }

  /** Stops waiting for the handler that the calling code belongs to, which would otherwise wait for itself. */
  excuseCaller(): void {
    this.#context?.getStore()?.();
  }

  /** Called when the close begins. */
  onClose(): void {
    const now = this.#clock.now();
    // These get no warning, because outside a close a handler may well await the next lead.
    for (const farewell of this.#recent ?? []) if (farewell.until > now) this.#await(farewell);
    this.#recent = undefined;
  }

  /** Resolves once the farewells so far have ended, or have had their time. Returns undefined if there are none. */
  ended(): Promise<unknown> | undefined {
    return this.#waits.length === 0 ? undefined : Promise.all(this.#waits);
  }

  /** A rejection is only logged, because it would end the process in the middle of the close. */
  #await({ result, excused, until, log }: Farewell, onExpiry?: () => void): void {
    const ms = Math.max(0, until - this.#clock.now());
    const ended = Promise.resolve(result).catch((err) => log("warn", "work-failed", FAILED, { isStopping: true, err }));
    const waited = endsWithin(Promise.race([ended, excused]), ms, this.#timers);
    this.#waits.push(waited.then((hasEnded) => void (hasEnded || onExpiry?.())));
  }
}
