/**
 * The one way from a member's jobs to a store. It repeats calls, spares a store that fails, and tells each job how its
 * calls have fared.
 *
 * @module
 */

import { Backoff } from "../../base/backoff.ts";
import { type Clock, SYSTEM_CLOCK } from "../../base/clock.ts";
import { JobError } from "../../base/errors.ts";
import { kindOf } from "../../base/failure_kind.ts";
import { DEFAULTS } from "../../base/limits.ts";
import { type Action, SharedBackoff } from "../../base/shared_backoff.ts";
import { callStore, type CallTerms, type Priority, type QueuedStore, type StoreUser } from "../../base/store_calls.ts";
import { sleep } from "../../base/waits.ts";
import type { JobHost } from "../../host/job_host.ts";
import { type StoreTraits, traitsOf } from "../../options/store_traits.ts";
import type { Witness } from "../../host/witness.ts";
import { type HealthListener, StoreHealth, WaitingJobs } from "./health.ts";
import { WriteQueue } from "./write_queue.ts";

/** The first and the longest pause after a failed call, in ms. */
export const STORE_RETRY = { first: 100, longest: 2000 } as const;
/** The factor by which each conflict on a shared text widens the random wait, and the longest wait in ms. */
const CONFLICT_WAIT = { growth: 4, longest: 5000 } as const;

/** Returns the text that is to replace a stored one, or undefined to leave it. */
type Change = (text: string | undefined) => string | undefined | Promise<string | undefined>;

/** On whose behalf a call is made. */
export interface Caller {
  /** The call rejects once this aborts. */
  readonly signal: AbortSignal;
  /** The default is `"job"`. The backoff never holds back a `"lease"`. */
  readonly priority?: Priority;
  /** That of the job that waits for the call. */
  readonly health?: StoreHealth;
  /** Set for an operator's request. Nothing repeats it, so the backoff lets it see the store as it is now. */
  readonly isOperator?: true;
}

/** What the calls need of a member. */
interface CallHost {
  readonly clock: Clock;
  readonly settings: { readonly timeout: number };
  readonly user?: StoreUser;
}

const NO_MEMBER: CallHost = { clock: SYSTEM_CLOCK, settings: DEFAULTS };
const memberlessClients = new WeakMap<Witness, StoreClient>();

/** One member's calls to one store. */
export class StoreClient {
  readonly witness: Witness;
  /** For the writes to the commands and the lists of names. */
  readonly sharedWrites: WriteQueue = new WriteQueue();
  readonly #host: CallHost;
  /** Locked rows and histories can fail for long in a store that works, so each has a backoff of its own. */
  readonly #backoffs = { locked: new SharedBackoff(), history: new SharedBackoff(), other: new SharedBackoff() };
  readonly #allBackoffs = Object.values(this.#backoffs);
  #waiting: WaitingJobs | undefined;

  /** Returns the client of a program that has no member. */
  static withoutMember(witness: Witness): StoreClient {
    if (!memberlessClients.has(witness)) memberlessClients.set(witness, new StoreClient(NO_MEMBER, witness));
    return memberlessClients.get(witness)!;
  }

  /** A member gets its client from `MemberJobs`. */
  constructor(host: CallHost, witness: Witness) {
    this.#host = host;
    this.witness = witness;
  }

  get clock(): Clock {
    return this.#host.clock;
  }

  get traits(): StoreTraits {
    return traitsOf(this.witness);
  }

  /** Returns the health that a new job of this client's member passes with its calls. */
  healthFor(job: HealthListener & { readonly host: JobHost }): StoreHealth {
    return new StoreHealth(this.#waiting ??= new WaitingJobs(job.host), job);
  }

  /** Reads once. */
  async get(key: string, caller: Caller): Promise<string | undefined> {
    const calledAt = this.clock.now();
    try {
      const text = await this.#call("read", key, caller) as string | undefined;
      caller.health?.noteAnswer("read");
      return text;
    } catch (error) {
      if (!caller.signal.aborted) caller.health?.noteFailure("read", calledAt, error);
      throw error;
    }
  }

  /** Writes once, and returns what is stored afterwards. That is `next` also if only the answer was lost. */
  async put(key: string, expected: string | undefined, next: string, caller: Caller): Promise<string | undefined> {
    const { health } = caller;
    const calledAt = this.clock.now();
    let failure: { readonly error: unknown } | undefined;
    let text: string | undefined;
    try {
      if (await this.#call("swap", key, caller, expected, next)) text = next;
    } catch (error) {
      failure = { error };
    }
    text ??= await this.get(key, caller);
    if (text === expected && text !== next && failure === undefined) {
      failure = { error: new Error("its swap() returns false, although the record is unchanged") };
      this.#noteFailure("swap", key, caller, failure.error, calledAt);
    }
    if (text === next || failure === undefined) this.#noteAnswer("swap", key);
    if (health !== undefined) {
      health.hasWritten ||= text === next;
      if (text === next || failure === undefined) health.noteAnswer("swap");
      else health.noteFailure("swap", calledAt, failure.error);
    }
    if (text === expected && text !== next) throw failure!.error;
    return text;
  }

  /** Reads a text and replaces it with what `change` makes of it, again after each conflict. Returns what is stored then. */
  async update(key: string, change: Change, caller: Caller): Promise<string | undefined> {
    return await this.updateFrom(key, await this.get(key, caller), change, caller);
  }

  /** As `update`, without the first read. `text` is what is believed to be stored. */
  async updateFrom(key: string, text: string | undefined, change: Change, caller: Caller): Promise<string | undefined> {
    for (;;) {
      const next = await change(text);
      if (next === undefined || next === text) return text;
      text = await this.put(key, text, next, caller);
      if (text === next) return text;
    }
  }

  /**
   * As `update`, for a text that many processes write. It waits after each conflict. The unit of that wait is the time
   * of one try, which suits any store's speed.
   */
  async updateShared(key: string, change: Change, caller: Caller): Promise<string | undefined> {
    const [{ clock }, { growth, longest }] = [this, CONFLICT_WAIT];
    for (let conflicts = 1;; conflicts++) {
      const startedAt = clock.now();
      const text = await this.get(key, caller);
      const next = await change(text);
      if (next === undefined || next === text) return text;
      if (await this.put(key, text, next, caller) === next) return next;
      const took = clock.now() - startedAt;
      // A test's clock may stand still until the command has resolved.
      if (took > 0) await sleep(Math.min(took * growth ** conflicts, longest) * clock.jitter(), caller.signal, clock);
    }
  }

  /** Repeats `act` until the store has answered its calls. Rejects with a JobError that it throws. */
  async persist<Result>(signal: AbortSignal, act: () => Promise<Result>): Promise<Result> {
    let backoff: Backoff | undefined;
    for (;;) {
      try {
        return await act();
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof JobError) throw error;
      }
      backoff ??= new Backoff(STORE_RETRY.first, STORE_RETRY.longest, this.clock);
      await sleep(backoff.next(), signal, this.clock);
    }
  }

  /** Makes one call, unless a backoff holds it back. Only `put` can tell whether a swap that returns false has worked. */
  async #call(action: Action, key: string, caller: Caller, expected?: string, next?: string): Promise<unknown> {
    const { clock, user } = this.#host;
    const { signal, priority = "job", health } = caller;
    const calledAt = clock.now();
    signal.throwIfAborted();
    for (const backoff of mayHoldBack(caller) ? this.#allBackoffs : []) {
      const failure = backoff.holdBack(key, action, calledAt);
      if (failure !== undefined) throw failure.error;
    }
    let sentAt = calledAt;
    const onSent = (): void => void (sentAt = clock.now());
    try {
      const answer = await this.#send(key, expected, next, signal, { priority, user, onSent });
      health?.noteTimes(action, calledAt, sentAt);
      if (action === "read") this.#noteAnswer(action, key);
      return answer;
    } catch (error) {
      if (!signal.aborted) this.#noteFailure(action, key, caller, error, calledAt);
      throw error;
    }
  }

  /** Reads if there is no `next`. A signal and a deadline for each call cost much, so a store with its own gets neither. */
  #send(
    key: string,
    expected: string | undefined,
    next: string | undefined,
    signal: AbortSignal,
    terms: CallTerms,
  ): Promise<unknown> {
    if (this.traits.hasOwnDeadline) {
      const store: QueuedStore = this.witness;
      return next === undefined ? store.read(key, signal, terms) : store.swap(key, expected, next, signal, terms);
    }
    const { clock, settings: { timeout } } = this.#host;
    return callStore<unknown>(
      this.witness,
      { clock, timeout, signal, ...terms },
      (store) => next === undefined ? store.read(key) : store.swap(key, expected, next),
    );
  }

  #noteAnswer(action: Action, key: string): void {
    for (const backoff of this.#allBackoffs) backoff.noteAnswer(key, action);
  }

  #noteFailure(action: Action, key: string, caller: Caller, error: unknown, calledAt: number): void {
    if (!mayHoldBack(caller)) return;
    const kind = kindOf(error) === "locked" ? "locked" : caller.priority === "history" ? "history" : "other";
    const now = this.clock.now();
    this.#backoffs[kind].noteFailure(key, action, error, now, now - calledAt);
  }
}

function mayHoldBack({ priority, isOperator }: Caller): boolean {
  return priority !== "lease" && !isOperator;
}
