/**
 * One shard: runs the application's handlers while the member leads it, and stops them before the lead moves.
 *
 * @module
 */

import type { Clock } from "./base/clock.ts";
import { endsWithin } from "./base/within.ts";
import type { LeadContext } from "./leadership/lead_tasks.ts";
import type { NamedSeat, ShardWork } from "./named_seats.ts";

/** A shard that this member owns. */
export interface Shard {
  /** The name that was given to `spread`. */
  readonly name: string;
  /** The fencing token of this leadership: send it along with every write. */
  readonly token: number;
  /** Aborts when the shard has to be given up, or was lost. Its reason is an Error that says why. */
  readonly signal: AbortSignal;
}

/** The application's handlers for its shards. */
export interface SpreadHandlers {
  /**
   * Called when this member gets the shard. It may return at once, or run until the signal aborts. If it throws before the signal
   * aborts, the shard is stopped and goes to another member.
   *
   * @param shard The name, the fencing token, and a signal that aborts when the shard has to move.
   * @returns An optional promise for the work. Its value is ignored.
   */
  start(shard: Shard): unknown;
  /**
   * Called once for each `start`, as soon as the signal aborts or `start` throws; `start` may still be running. A hand-over waits
   * for both to end, for `patience` at most. A lease that expires cannot wait.
   *
   * @param shard The shard that `start` received.
   * @returns An optional promise for the clean-up. Its value is ignored.
   */
  stop?(shard: Shard): unknown;
}

/** The context shared by the shards of one spread. */
export interface ShardContext {
  readonly handlers: SpreadHandlers;
  /** How long a hand-over waits for the handlers, in ms. */
  readonly patience: number;
  readonly clock: Clock;
  enter(name: string, work: ShardWork): NamedSeat;
  warn(message: string, error: unknown): void;
}

/** This member's candidacy for one shard, and the work that runs under it. */
export class ShardRunner implements ShardWork {
  readonly #name: string;
  readonly #context: ShardContext;
  readonly #named: NamedSeat;
  /** The latest run of `start` and `stop`. It ends within `patience` after its signal aborts. */
  #running: Promise<unknown> = Promise.resolve();
  #moving: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;

  constructor(name: string, context: ShardContext) {
    this.#name = name;
    this.#context = context;
    this.#named = context.enter(name, this);
    this.#named.seat.work.whileLeading((lead) => this.#serve(lead))
      .catch((error) => context.warn(`The shard "${name}" is no longer served`, error));
  }

  /** Whether this member leads the shard now. */
  get isOwned(): boolean {
    return this.#named.seat.view.isLeader();
  }

  move(to?: string): Promise<void> {
    return this.#stopping ?? (this.#moving ??= this.#move(to).finally(() => this.#moving = undefined));
  }

  stop(reason: "closed" | "requested"): Promise<void> {
    return this.#stopping ??= this.#interrupt(reason);
  }

  /** Hands the shard over and leaves its election. Call {@linkcode stop} first. */
  withdraw(): Promise<void> {
    return this.#named.withdraw();
  }

  async #move(to: string | undefined): Promise<void> {
    const { seat } = this.#named;
    const reason = to === undefined ? "requested" : "outweighed";
    await this.#interrupt(reason);
    // The work has ended, so the lead has to end too, even if the successor is gone by now.
    await seat.giveAway({ reason, to }).catch(() => seat.giveAway({ reason }));
  }

  async #interrupt(reason: "closed" | "requested" | "outweighed"): Promise<void> {
    this.#named.seat.work.end(reason);
    await Promise.allSettled([this.#running]);
  }

  async #serve(lead: LeadContext): Promise<void> {
    while (this.#moving !== undefined) await this.#moving;
    // The handlers run in a microtask, so that `#running` is set when one of them closes the member.
    await (this.#running = Promise.resolve({ name: this.#name, ...lead }).then((shard) => this.#run(shard)));
  }

  async #run(shard: Shard): Promise<void> {
    const { handlers, patience, clock, warn } = this.#context;
    const { name, token, signal } = shard;
    if (this.#stopping !== undefined || signal.aborted || this.#named.seat.token !== token) return;
    const aborted = new Promise((resolve) => signal.addEventListener("abort", resolve));
    const stop = (): Promise<unknown> =>
      attempt(() => handlers.stop?.(shard)).catch((error) => warn(`The shard "${name}" failed to stop`, error));
    const started = attempt(() => handlers.start(shard)).catch((error) => {
      // Aborted work may throw, which is not a failure.
      if (!signal.aborted) throw error;
    });
    try {
      await Promise.race([aborted, started.then(() => aborted)]);
    } catch (error) {
      this.#named.seat.work.end("failed");
      await endsWithin(stop(), patience, clock);
      throw error;
    }
    await endsWithin(Promise.allSettled([started, stop()]), patience, clock);
  }
}

/** Turns an exception into a rejection. */
function attempt(handler: () => unknown): Promise<unknown> {
  return new Promise((resolve) => resolve(handler()));
}
