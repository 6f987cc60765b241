/**
 * The one way from a member's jobs to a store. It repeats calls, spares a store that fails, and tells each job how its
 * calls have fared.
 *
 * @module
 */

import { Backoff } from "../../base/backoff.ts";
import { type Clock, SYSTEM_CLOCK } from "../../base/clock.ts";
import { JobError } from "../../base/errors.ts";
import { kindOf } from "../../contracts/failure_kind.ts";
import { DEFAULTS } from "../../base/limits.ts";
import type { Log } from "../../base/log/events.ts";
import { type Action, SharedBackoff } from "../../base/shared_backoff.ts";
import {
  type CallOptions,
  callStore,
  type Priority,
  type QueuedStore,
  type StoreUser,
} from "../../contracts/store_calls.ts";
import { sleep } from "../../base/waits.ts";
import type { JobHost } from "../job_host.ts";
import { type StoreTraits, traitsOf } from "../../contracts/store_traits.ts";
import type { Witness } from "../../contracts/witness.ts";
import { type HealthListener, StoreHealth, WaitingJobs } from "./health.ts";
import { WriteQueue } from "./write_queue.ts";

/** The first and the longest pause after a failed call, in ms. */
export const STORE_RETRY = { first: 100, longest: 2000 } as const;
/** The factor by which each conflict on a shared text widens the random wait, and the longest wait in ms. */
const CONFLICT_WAIT = { growth: 4, longest: 5000 } as const;

/** Returns the text that is to replace a stored one, or undefined to leave it. */
type Change = (text: string | undefined) => string | undefined | Promise<string | undefined>;

/** What is known of a swap once it has ended. A swap whose answer was lost can reach the store even after a read. */
export type SwapOutcome = "stored" | "not stored" | "unknown";

/** On whose behalf a call is made. */
export interface Caller {
  /** The call rejects once this aborts. */
  readonly signal: AbortSignal;
  /** The default is `"job"`. */
  readonly priority?: Priority;
  /** The health of the job that waits for the call. It is told how the call has fared. */
  readonly health?: StoreHealth;
  /**
   * Sends the call even while the store's failures hold other calls back. Set it only if something else limits the
   * repeats, as for an operator's request, which must see the store as it is now.
   */
  readonly skipsBackoff?: true;
  /** Called once for each swap that was sent. */
  readonly onSwap?: (outcome: SwapOutcome) => void;
}

/** One read or swap. Times are in monotonic ms. */
interface Call extends CallOptions {
  readonly action: Action;
  readonly key: string;
  readonly caller: Caller;
  readonly calledAt: number;
  /** When the call left the queue of the store's connection pool. It equals `calledAt` for a store without a queue. */
  sentAt: number;
}

/** What the calls need of a member. */
interface CallHost {
  readonly clock: Clock;
  readonly settings: { readonly timeout: number };
  readonly user?: StoreUser;
  readonly log?: Log;
}

const NO_MEMBER: CallHost = { clock: SYSTEM_CLOCK, settings: DEFAULTS };
const memberlessClients = new WeakMap<Witness, StoreClient>();

/** One member's calls to one store. */
export class StoreClient {
  readonly witness: Witness;
  /** Serializes this client's writes to the texts that all jobs share: the commands, and the lists of names. */
  readonly sharedWrites: WriteQueue = new WriteQueue();
  readonly #host: CallHost;
  /**
   * Calls that meet a locked row, and writes of a history, can fail for a long time in a store that otherwise works.
   * Each of these two kinds has a backoff of its own, so that its repeats do not use up those that the other failing
   * calls are allowed.
   */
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

  /** The member's log. Undefined in a program that has no member. */
  get log(): Log | undefined {
    return this.#host.log;
  }

  get traits(): StoreTraits {
    return traitsOf(this.witness);
  }

  /**
   * Returns a client that only reads, and answers all reads from one request, if the store can do that. Use it for one
   * listing, and never to prepare a write.
   */
  snapshot(): StoreClient | undefined {
    const view = this.traits.snapshotOf?.(this.witness);
    return view && new StoreClient(this.#host, view);
  }

  /** Creates the `StoreHealth` of a new job, which the job passes with each of its calls. */
  healthFor(job: HealthListener & { readonly host: JobHost }): StoreHealth {
    this.#waiting ??= new WaitingJobs(job.host);
    return new StoreHealth(this.#waiting, job);
  }

  /** Reads once. */
  get(key: string, caller: Caller): Promise<string | undefined> {
    return this.#holdBack("read", key, caller) ?? this.#read(key, caller);
  }

  /** Tries one compare-and-swap, and returns the text that is stored afterwards, even if the swap's answer was lost. */
  put(key: string, expected: string | undefined, next: string, caller: Caller): Promise<string | undefined> {
    return this.#holdBack("swap", key, caller) ?? this.#write(key, expected, next, caller);
  }

  /**
   * Reads a text and replaces it with what `change` makes of it, again after each conflict. Returns what is stored
   * then.
   */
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
   * As `update`, for a text that many processes write. After each conflict it waits for a random, growing multiple of
   * the time that the try took, so that the wait suits fast and slow stores alike.
   */
  async updateShared(key: string, change: Change, caller: Caller): Promise<string | undefined> {
    const { clock } = this;
    const { growth, longest } = CONFLICT_WAIT;
    for (let conflicts = 1;; conflicts++) {
      const startedAt = clock.now();
      const text = await this.get(key, caller);
      const next = await change(text);
      if (next === undefined || next === text) return text;
      if (await this.put(key, text, next, caller) === next) return next;
      const took = clock.now() - startedAt;
      // A try that took no time gets no wait, because a test's clock may stand still until this call has resolved.
      if (took > 0) await sleep(Math.min(took * growth ** conflicts, longest) * clock.jitter(), caller.signal, clock);
    }
  }

  /** Counts a failure against `key`, whose write was never sent because a call that had to precede it has failed. */
  noteUnwritten(key: string, caller: Caller, error: unknown): void {
    if (caller.signal.aborted || error instanceof JobError) return;
    this.#backoffOf(caller, error)?.noteFailure(key, "swap", error, this.clock.now());
  }

  /** Repeats `act` with a backoff until it succeeds. Rejects if `act` throws a JobError, or once `signal` aborts. */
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

  /** Returns a rejection with the key's last error, if a backoff keeps this call from the store. */
  #holdBack(action: Action, key: string, caller: Caller): Promise<never> | undefined {
    if (caller.signal.aborted) return Promise.reject(caller.signal.reason);
    if (caller.skipsBackoff) return undefined;
    const now = this.clock.now();
    for (const backoff of this.#allBackoffs) {
      const failure = backoff.holdBack(key, action, now);
      if (failure === undefined) continue;
      caller.health?.noteFailure(action, now, failure.error);
      return Promise.reject(failure.error);
    }
    return undefined;
  }

  async #read(key: string, caller: Caller): Promise<string | undefined> {
    const call = this.#begin("read", key, caller);
    try {
      const text = await this.#send(call) as string | undefined;
      caller.health?.noteTimes("read", call.calledAt, call.sentAt);
      this.#noteAnswer(call);
      return text;
    } catch (error) {
      this.#noteFailure(call, error);
      throw error;
    }
  }

  /**
   * Swaps once. If the swap fails or is refused, only a read can show what is stored, so one follows despite any
   * backoff.
   */
  async #write(key: string, expected: string | undefined, next: string, caller: Caller): Promise<string | undefined> {
    const call = this.#begin("swap", key, caller);
    let failure: { readonly error: unknown } | undefined;
    let text: string | undefined;
    const { health } = caller;
    if (health !== undefined) health.hasUnansweredWrite = true;
    try {
      if (await this.#send(call, expected, next)) text = next;
      health?.noteTimes("swap", call.calledAt, call.sentAt);
    } catch (error) {
      failure = { error };
    }
    try {
      text ??= await this.#read(key, caller);
    } finally {
      const isRefused = failure === undefined || this.traits.isDenial?.(failure.error);
      caller.onSwap?.(text === next ? "stored" : isRefused ? "not stored" : "unknown");
    }
    const isUnchanged = text === expected && text !== next;
    if (isUnchanged) failure ??= { error: new Error("its swap() returns false, although the record is unchanged") };
    if (health !== undefined) {
      health.hasUnansweredWrite = false;
      health.hasWritten ||= text === next;
    }
    if (text === next || failure === undefined) this.#noteAnswer(call);
    else this.#noteFailure(call, failure.error);
    if (isUnchanged) throw failure!.error;
    return text;
  }

  #begin(action: Action, key: string, caller: Caller): Call {
    const { clock, user } = this.#host;
    const calledAt = clock.now();
    const onSent = (): void => void (call.sentAt = clock.now());
    const call: Call = {
      action,
      key,
      caller,
      calledAt,
      sentAt: calledAt,
      priority: caller.priority ?? "job",
      user,
      onSent,
    };
    return call;
  }

  /**
   * Sends a call with a deadline. A signal and a timer for each call cost much CPU and memory, so they are left out for
   * a store that enforces a deadline itself.
   */
  #send(call: Call, expected?: string, next?: string): Promise<unknown> {
    const { key, caller: { signal }, priority, user, onSent } = call;
    if (this.traits.hasOwnDeadline) {
      const store: QueuedStore = this.witness;
      return next === undefined ? store.read(key, signal, call) : store.swap(key, expected, next, signal, call);
    }
    const { clock, settings: { timeout } } = this.#host;
    return callStore<unknown>(
      this.witness,
      { clock, timeout, signal, priority, user, onSent },
      (store) => next === undefined ? store.read(key) : store.swap(key, expected, next),
    );
  }

  #noteAnswer({ action, key, caller }: Call): void {
    for (const backoff of this.#allBackoffs) backoff.noteAnswer(key, action);
    caller.health?.noteAnswer(action);
  }

  #noteFailure({ action, key, caller, calledAt }: Call, error: unknown): void {
    if (caller.signal.aborted) return;
    caller.health?.noteFailure(action, calledAt, error);
    this.#backoffOf(caller, error)?.noteFailure(key, action, error, this.clock.now(), calledAt);
  }

  /** Returns the backoff that a failure counts for, if any. */
  #backoffOf(caller: Caller, error: unknown): SharedBackoff | undefined {
    if (caller.skipsBackoff) return undefined;
    if (kindOf(error) === "locked") return this.#backoffs.locked;
    return caller.priority === "history" ? this.#backoffs.history : this.#backoffs.other;
  }
}
