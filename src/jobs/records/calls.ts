/**
 * Calls to the store of jobs: their repetition, and what they show of the store's health.
 *
 * @module
 */

import { Backoff } from "../../base/backoff.ts";
import { type Clock, SYSTEM_CLOCK } from "../../base/clock.ts";
import { JobError } from "../../base/errors.ts";
import { DEFAULTS } from "../../base/limits.ts";
import {
  callStore,
  type CheckedStore,
  describeFailure,
  type Priority,
  type StoreUser,
} from "../../base/store_calls.ts";
import { type StoreTraits, traitsOf } from "../../options/store_traits.ts";
import type { Witness } from "../../host/witness.ts";
import { sleep } from "../../base/waits.ts";
import type { Access, StoreLog, WaitingJob } from "./store_log.ts";

/** The first and the longest pause after a failed call, in ms. */
export const STORE_RETRY = { first: 100, longest: 2000 } as const;
/** Timeouts for which calls fail before the store counts as away. */
const STORE_AWAY = 2;
/** The ms until a member whose writes fail may try to lead again. */
const WRITES_AGAIN = 30_000;

type CallKind = "read" | "swap";

/** Returns the text that is to replace a stored one, or undefined to leave it. */
type Change = (text: string | undefined) => string | undefined | Promise<string | undefined>;

/** The job that hears of the store's health. */
export interface StoreListener extends WaitingJob {
  /** Told after each call whether its calls have been failing for long. */
  setObstacle(cause: object, isAway: boolean): void;
  /** Told of each failure while they have. */
  readonly onFailure: ((error: unknown) => void) | undefined;
  readonly storeLog: StoreLog;
}

/** The time of a member, or of a program without one. */
export interface CallHost {
  readonly clock: Clock;
  readonly settings: { readonly timeout: number };
  readonly user?: StoreUser;
}

/** For calls that belong to no member. */
export const NO_MEMBER: CallHost = { clock: SYSTEM_CLOCK, settings: DEFAULTS };

/** A call that has failed or was slow. */
export interface Trouble {
  /** When it ended, in monotonic ms. */
  readonly at: number;
  /** Continues "its store". */
  readonly what: string;
}

/** Calls a store. Each method rejects once its signal aborts. */
export class StoreCalls {
  readonly witness: Witness;
  /** How long the last answer of each kind took, in ms. */
  readonly latency: Record<CallKind, number> = { read: 0, swap: 0 };
  trouble: Trouble | undefined;
  /** When a call last failed while the store was away, in monotonic ms. */
  awayAt = -Infinity;
  hasWritten = false;
  readonly #host: CallHost;
  readonly #listener: StoreListener | undefined;
  /** When the first of the failures in a row began, and when the last one ended, in monotonic ms. */
  readonly #failing = new Map<Access, { readonly since: number; readonly last: number }>();

  constructor(host: CallHost, witness: Witness, listener?: StoreListener) {
    this.#host = host;
    this.witness = witness;
    this.#listener = listener;
  }

  get traits(): StoreTraits {
    return traitsOf(this.witness);
  }

  /** Reads once. */
  async get(key: string, signal: AbortSignal, priority: Priority = "job"): Promise<string | undefined> {
    const sentAt = this.#host.clock.now();
    try {
      const text = await this.#call("read", signal, priority, (store) => store.read(key));
      this.noteAnswer("read");
      return text;
    } catch (error) {
      if (!signal.aborted) this.noteFailure("read", sentAt, error);
      throw error;
    }
  }

  /** Writes once, and returns what is stored afterwards. That is `next` also if only the answer was lost. */
  async put(
    key: string,
    expected: string | undefined,
    next: string,
    signal: AbortSignal,
    priority: Priority = "job",
  ): Promise<string | undefined> {
    const sentAt = this.#host.clock.now();
    let failure: { readonly error: unknown } | undefined;
    let text: string | undefined;
    try {
      if (await this.#call("swap", signal, priority, (store) => store.swap(key, expected, next))) text = next;
    } catch (error) {
      failure = { error };
    }
    text ??= await this.get(key, signal, priority);
    if (text === next) this.hasWritten = true;
    else if (text === expected) {
      failure ??= { error: new Error("its swap() returns false, although the record is unchanged") };
    }
    if (failure === undefined || text === next) this.noteAnswer("swap");
    else this.noteFailure("swap", sentAt, failure.error);
    if (text === expected && text !== next) throw failure!.error;
    return text;
  }

  /** Reads a text and replaces it with what `change` makes of it, again after each conflict. Returns what is stored then. */
  async update(key: string, change: Change, signal: AbortSignal, priority?: Priority): Promise<string | undefined> {
    return await this.updateFrom(key, await this.get(key, signal, priority), change, signal, priority);
  }

  /** As `update`, without the first read. `text` is what is believed to be stored. */
  async updateFrom(
    key: string,
    text: string | undefined,
    change: Change,
    signal: AbortSignal,
    priority?: Priority,
  ): Promise<string | undefined> {
    for (;;) {
      const next = await change(text);
      if (next === undefined || next === text) return text;
      text = await this.put(key, text, next, signal, priority);
      if (text === next) return text;
    }
  }

  /** Repeats `act` until the store has answered its calls. Rejects with a JobError that it throws. */
  async persist<Result>(signal: AbortSignal, act: () => Promise<Result>): Promise<Result> {
    const { clock } = this.#host;
    const backoff = new Backoff(STORE_RETRY.first, STORE_RETRY.longest, clock);
    for (;;) {
      try {
        return await act();
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof JobError) throw error;
      }
      await sleep(backoff.next(), signal, clock);
    }
  }

  /** Notes that the job's record has changed, so that another member has made any write that failed here. */
  noteChange(): void {
    this.#listener?.storeLog.pass(this.#listener, "swap");
  }

  /** A slow answer is no failure. Another member would wait as long, and moving the job would only delay it. */
  noteAnswer(access: Access): void {
    this.#failing.delete(access);
    this.#listener?.storeLog.pass(this.#listener, access);
    this.review();
  }

  /** Reports the failure if the store is away. The commands count apart, because all jobs share their read. */
  noteFailure(access: Access, sentAt: number, error: unknown): void {
    const [last, message] = [this.#host.clock.now(), describeFailure(error)];
    const since = this.#failing.get(access)?.since ?? sentAt;
    if (access !== "commands") this.trouble = { at: last, what: `failed: ${message}` };
    this.#failing.set(access, { since, last });
    if (!this.review().some((away) => (away === "commands") === (access === "commands"))) return;
    this.awayAt = last;
    this.#listener?.onFailure?.(error);
    this.#listener?.storeLog.fail(this.#listener, access, message, since);
  }

  /** Tells whether the store is away, and returns for what. */
  review(): Access[] {
    const { clock, settings: { timeout } } = this.#host;
    // A member that does not lead the job has nothing to write, and would never learn that it can again.
    if (clock.now() - (this.#failing.get("swap")?.last ?? Infinity) >= WRITES_AGAIN) this.#failing.delete("swap");
    const away = [...this.#failing].filter(([, { since, last }]) => last - since >= STORE_AWAY * timeout);
    this.#listener?.setObstacle(this, away.length > 0);
    return away.map(([access]) => access);
  }

  async #call<Result>(
    kind: CallKind,
    signal: AbortSignal,
    priority: Priority,
    use: (store: CheckedStore) => Promise<Result>,
  ): Promise<Result> {
    const { clock, user, settings: { timeout } } = this.#host;
    const calledAt = clock.now();
    let sentAt = calledAt;
    const onSent = (): void => void (sentAt = clock.now());
    const answer = await callStore(this.witness, { clock, timeout, signal, priority, user, onSent }, use);
    // A lease must outlast the queue too, but the store is not to blame for that.
    this.latency[kind] = Math.round(clock.now() - calledAt);
    const took = Math.round(clock.now() - sentAt);
    if (took > timeout) this.trouble = { at: clock.now(), what: `took ${took} ms to answer` };
    return answer;
  }
}
