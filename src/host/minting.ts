/**
 * Requests fencing tokens, with a deadline and a backoff.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import type { Clock } from "../base/clock.ts";
import { describe } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import { Semaphore } from "../base/semaphore.ts";
import { unlessAborted } from "../base/waits.ts";
import type { Fencing, MintRequest } from "./fencing.ts";
import { StandAside } from "./stand_aside.ts";
import { TroubleLog } from "../base/log/trouble.ts";
import type { Log } from "../base/log/events.ts";

/** The default deadline is this many timeouts, and at least `least` ms. Doubling ends at `most` ms. */
const DEADLINE = { timeouts: 5, least: 5000, most: 60_000 };
/** The longest time that a member stands aside after a failed mint, in ms. It bounds the recovery of a whole cluster. */
const LONGEST_ASIDE = 30_000;
/** How long it then leads only if no other member can, in ms. Each turn that it takes leaves the election idle. */
const AS_LAST_RESORT = { first: 30_000, longest: 480_000 };

/** A member's access to its `fencing`. It limits concurrent requests, so that many elections do not flood the server. */
export class Minter {
  readonly clock: Clock;
  /** One for all elections. */
  readonly trouble: TroubleLog;
  readonly #fencing: Fencing;
  readonly #timeout: number;
  readonly #deadline: number;
  readonly #requests = new Semaphore(LIMITS.mints);
  /** When `fencing` last answered. */
  #answeredAt = -Infinity;

  /** `timeout` is the member's, in ms. */
  constructor(fencing: Fencing, timeout: number, clock: Clock, log: Log) {
    this.clock = clock;
    this.trouble = new TroubleLog(log, "mint");
    this.#fencing = fencing;
    this.#timeout = timeout;
    this.#deadline = fencing.mintTimeout ?? Math.max(DEADLINE.least, DEADLINE.timeouts * timeout);
  }

  /** Returns one election's times aside after failed mints. None is below the two timeouts after any resignation. */
  newStandAside(): StandAside {
    const first = 4 * this.#timeout;
    return new StandAside(first, Math.max(first, LONGEST_ASIDE), this.clock);
  }

  /** Returns a token, or rejects when the request is cancelled or late. The first deadline is doubled `doublings` times. */
  async mint(request: MintRequest, doublings: number): Promise<number> {
    const { clock } = this;
    const deadline = Math.max(this.#deadline, Math.min(this.#deadline * 2 ** doublings, DEADLINE.most));
    const call = new AbortController();
    const { signal } = call;
    onAbort(request.signal, () => call.abort(request.signal.reason));
    let startedAt = Infinity;
    const expire = (): void => {
      // Time in the queue does not count while the requests ahead get answers.
      const left = Math.min(startedAt, this.#answeredAt) + deadline - clock.now();
      if (left > 0) cancel = clock.after(left, expire);
      else call.abort(new Error(`"fencing" did not answer within ${deadline} ms`));
    };
    let cancel = clock.after(deadline, expire);
    try {
      return await this.#requests.run(() => {
        startedAt = clock.now();
        // A `fencing` that ignores the signal must not keep its place.
        return unlessAborted(this.#ask({ ...request, signal }), signal);
      }, signal);
    } finally {
      cancel();
    }
  }

  async #ask(request: MintRequest): Promise<number> {
    try {
      const token = await this.#fencing.mint(request);
      if (Number.isSafeInteger(token) && token >= request.term) return token;
      throw new RangeError(
        `A minted token must be a safe integer of at least the term ${request.term}, got ${String(token)}`,
      );
    } finally {
      if (!request.signal.aborted) this.#answeredAt = this.clock.now();
    }
  }
}

/** Result callbacks. The first two are not called after the leadership has ended. */
export interface MintingHandlers {
  onToken(term: number, token: number): void;
  /** The member should stand aside for `aside` ms. */
  onFailure(term: number, error: unknown, aside: number): void;
  /** Called when {@linkcode Minting.failure} may have changed. */
  onChange(): void;
}

/** The token requests of one election. */
export class Minting {
  readonly #minter: Minter;
  readonly #for: Pick<MintRequest, "id" | "election">;
  readonly #handlers: MintingHandlers;
  readonly #aside: StandAside;
  #current: AbortController | undefined;
  #term: number | undefined;
  #failure: { readonly text: string; readonly cancel: () => void } | undefined;

  constructor(minter: Minter, leader: Pick<MintRequest, "id" | "election">, handlers: MintingHandlers) {
    this.#minter = minter;
    this.#for = leader;
    this.#handlers = handlers;
    this.#aside = minter.newStandAside();
  }

  /** The term of the pending request. */
  get term(): number | undefined {
    return this.#term;
  }

  /** Why the last request failed, for as long as the member should leave the lead to others. */
  get failure(): string | undefined {
    return this.#failure?.text;
  }

  /** Requests a token for `term` and cancels any pending request. `null` only cancels. */
  async request(term: number | null): Promise<void> {
    this.#current?.abort();
    this.#term = term ?? undefined;
    if (term === null) return;
    const { signal } = this.#current = new AbortController();
    try {
      // A member that leads as the last resort holds up nobody, so a slow `fencing` gets more time.
      const token = await this.#minter.mint({ ...this.#for, term, signal }, this.#failure ? this.#aside.failures : 0);
      if (signal.aborted) return;
      this.#term = undefined;
      this.#aside.reset();
      this.#forgive();
      this.#handlers.onToken(term, token);
    } catch (error) {
      if (!signal.aborted) this.#fail(term, error);
    }
  }

  /** Cancels the pending request and all timers. */
  stop(): void {
    void this.request(null);
    this.#failure?.cancel();
  }

  #fail(term: number, error: unknown): void {
    const ms = Math.min(AS_LAST_RESORT.first * 2 ** this.#aside.failures, AS_LAST_RESORT.longest);
    const text = error instanceof Error ? error.message : describe(error);
    this.#term = undefined;
    this.#failure?.cancel();
    this.#failure = { text, cancel: this.#minter.clock.after(ms, () => this.#forgive()) };
    this.#handlers.onFailure(term, error, this.#aside.fail());
    this.#handlers.onChange();
  }

  #forgive(): void {
    this.#failure?.cancel();
    this.#failure = undefined;
    this.#handlers.onChange();
  }
}
