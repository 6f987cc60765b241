/**
 * _Mints_ fencing tokens: requests them from the option `fencing`, with a deadline, when this member has won an
 * election. After a failure the member resigns and _stands aside_, so that another member can try. For a longer time it
 * is also _demoted_: it leads only if no other member with the same work can.
 *
 * @module
 */

import { LinkedController } from "../base/abort.ts";
import { doubled } from "../base/backoff.ts";
import type { Clock } from "../base/clock.ts";
import { describe } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import { Semaphore } from "../base/semaphore.ts";
import { unlessAborted } from "../base/waits.ts";
import type { Fencing, MintRequest } from "../contracts/fencing.ts";
import { isError } from "../base/error_code.ts";
import { StandAside } from "./work/stand_aside.ts";
import { TroubleLog } from "../base/log/trouble.ts";
import type { Log } from "../base/log/events.ts";

/**
 * The default deadline of a request is `timeouts` times the member's `timeout`, and at least `least` ms. Failures
 * double it, up to `most` ms.
 */
const DEADLINE = { timeouts: 5, least: 5000, most: 60_000 };
/**
 * The longest time that a member stands aside after a failed mint, in ms. If all members have failed, the cluster gets
 * a leader within this time once `fencing` works again.
 */
const MAX_ASIDE = 30_000;
/**
 * How long a member is demoted after a failed mint, in ms. It doubles with each failure in a row, because the
 * election has no working leader during each attempt that fails.
 */
const DEMOTION = { first: 30_000, longest: 480_000 };

/** Calls a member's `fencing`. It limits concurrent requests, so that many elections do not flood the server. */
export class Minter {
  readonly clock: Clock;
  /** Logs failures and the recovery. All elections share it, so that one outage is not logged for each of them. */
  readonly trouble: TroubleLog;
  /** The member's option of that name, in ms. */
  readonly timeout: number;
  readonly #fencing: Fencing;
  readonly #deadline: number;
  readonly #requests = new Semaphore(LIMITS.mints);
  /** When `fencing` last answered, in monotonic ms. */
  #answeredAt = -Infinity;

  constructor(fencing: Fencing, timeout: number, clock: Clock, log: Log) {
    this.clock = clock;
    this.trouble = new TroubleLog(log, "mint");
    this.#fencing = fencing;
    this.timeout = timeout;
    this.#deadline = fencing.mintTimeout ?? Math.max(DEADLINE.least, DEADLINE.timeouts * timeout);
  }

  /**
   * Returns the backoff for one election's failed mints. It starts at four timeouts, so that even with jitter it is not
   * shorter than the two timeouts for which any resignation keeps a member out.
   */
  newStandAside(): StandAside {
    const first = 4 * this.timeout;
    return new StandAside(first, Math.max(first, MAX_ASIDE), this.clock);
  }

  /**
   * Returns a token. Rejects if the request is cancelled, fails or misses its deadline. `doublings` says how often the
   * usual deadline is doubled.
   */
  async mint(request: MintRequest, doublings: number): Promise<number> {
    const { clock } = this;
    const deadline = Math.max(this.#deadline, doubled(this.#deadline, doublings, DEADLINE.most));
    // `call` needs no disposal, because `request.signal` serves only this request and is collected with it.
    const call = new LinkedController(request.signal);
    const { signal } = call;
    let startedAt = Infinity;
    const expire = (): void => {
      // A request that is still queued does not expire as long as `fencing` keeps answering the requests ahead of it.
      const left = Math.min(startedAt, this.#answeredAt) + deadline - clock.now();
      if (left > 0) cancel = clock.after(left, expire);
      else call.abort(new Error(`"fencing" did not answer within ${deadline} ms`));
    };
    let cancel = clock.after(deadline, expire);
    try {
      return await this.#requests.run(() => {
        startedAt = clock.now();
        // The wait ends on the abort, so that a `fencing` that ignores its signal does not block the queue.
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

/** Receives the results of minting. `onToken` and `onFailure` are not called after the leadership has ended. */
export interface MintingHandlers {
  onToken(term: number, token: number): void;
  /** The member should stand aside for `aside` ms. */
  onFailure(term: number, error: unknown, aside: number): void;
  /** Called when {@linkcode Minting.failure} may have changed. */
  onChange(): void;
}

/** A request that has failed. */
export interface MintFailure {
  readonly text: string;
  /** Whether it has taken a `timeout` or longer. */
  readonly wasSlow: boolean;
}

/** The token requests of one election. */
export class Minting {
  readonly #minter: Minter;
  readonly #for: Pick<MintRequest, "id" | "election">;
  readonly #handlers: MintingHandlers;
  readonly #aside: StandAside;
  #current: AbortController | undefined;
  #term: number | undefined;
  #failure: MintFailure & { readonly cancel: () => void } | undefined;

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

  /** Why the last request failed. It is set for as long as the member is demoted. */
  get failure(): MintFailure | undefined {
    return this.#failure;
  }

  /** Requests a token for `term` and cancels any pending request. `null` only cancels. */
  async request(term: number | null): Promise<void> {
    this.#current?.abort();
    this.#term = term ?? undefined;
    if (term === null) return;
    const { signal } = this.#current = new AbortController();
    const { clock, timeout } = this.#minter;
    const startedAt = clock.now();
    try {
      // The deadline is doubled only while this member is demoted, so the longer wait keeps no peer from its work or
      // routes.
      const token = await this.#minter.mint({ ...this.#for, term, signal }, this.#failure ? this.#aside.failures : 0);
      if (signal.aborted) return;
      this.#term = undefined;
      this.#aside.reset();
      this.#forgive();
      this.#handlers.onToken(term, token);
    } catch (error) {
      if (!signal.aborted) this.#fail(term, error, clock.now() - startedAt >= timeout);
    }
  }

  /** Cancels the pending request and all timers. */
  stop(): void {
    void this.request(null);
    this.#failure?.cancel();
  }

  #fail(term: number, error: unknown, wasSlow: boolean): void {
    const ms = doubled(DEMOTION.first, this.#aside.failures, DEMOTION.longest);
    const text = isError(error) ? error.message : describe(error);
    this.#term = undefined;
    this.#failure?.cancel();
    this.#failure = { text, wasSlow, cancel: this.#minter.clock.after(ms, () => this.#forgive()) };
    this.#handlers.onFailure(term, error, this.#aside.fail());
    this.#handlers.onChange();
  }

  #forgive(): void {
    this.#failure?.cancel();
    this.#failure = undefined;
    this.#handlers.onChange();
  }
}
