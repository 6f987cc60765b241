/**
 * Calls to the store of jobs: their deadlines, their repetition, and what they show of the store's health.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import { Backoff } from "../base/backoff.ts";
import { type Clock, SYSTEM_CLOCK } from "../base/clock.ts";
import { describe, JobError } from "../base/errors.ts";
import { DEFAULTS, LIMITS } from "../base/limits.ts";
import type { Witness } from "../host/witness.ts";
import { sleep, unlessAborted } from "../base/waits.ts";

/** The first and the longest pause after a failed call, in ms. */
export const STORE_RETRY = { first: 100, longest: 2000 } as const;
/** Timeouts for which calls fail before the store counts as away. */
export const STORE_AWAY = 2;
/** In ms: until a warning is repeated, and until a member whose writes fail may try to lead again. */
const WARNS_AGAIN = 600_000;
const WRITES_AGAIN = 30_000;

type CallKind = "read" | "swap";

/** Who hears of the store's health. */
export interface StoreListener {
  /** Told after each call whether this member's calls have been failing for long. */
  onAway(isAway: boolean): void;
  /** Told of each failure while they have. */
  onFailure(error: unknown): void;
  /** Takes a warning, which continues a sentence that begins with the job. */
  warn(text: string): void;
}

/** The time of a member, or of a program without one. */
export interface CallHost {
  readonly clock: Clock;
  readonly settings: { readonly timeout: number };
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
  hasWritten = false;
  readonly #host: CallHost;
  readonly #listener: StoreListener | undefined;
  /** When the first of the failures in a row began, and when the last one ended, in monotonic ms. */
  readonly #failing = new Map<CallKind, { readonly since: number; readonly last: number }>();
  #warnedAt = -Infinity;

  constructor(host: CallHost, witness: Witness, listener?: StoreListener) {
    this.#host = host;
    this.witness = witness;
    this.#listener = listener;
  }

  /** Reads once. */
  async get(key: string, signal: AbortSignal): Promise<string | undefined> {
    const sentAt = this.#host.clock.now();
    try {
      const text = await this.#limit("read", signal, (call) => this.witness.read(key, call)) ?? undefined;
      if (text !== undefined && typeof text !== "string") {
        throw new TypeError(`its read() must return a string or undefined, got ${describe(text)}`);
      }
      this.#noteAnswer("read");
      return text;
    } catch (error) {
      if (!signal.aborted) this.#noteFailure("read", sentAt, error);
      throw error;
    }
  }

  /** Writes once, and returns what is stored afterwards. That is `next` also if only the answer was lost. */
  async put(key: string, expected: string | undefined, next: string, signal: AbortSignal): Promise<string | undefined> {
    const sentAt = this.#host.clock.now();
    let failure: { readonly error: unknown } | undefined;
    let text: string | undefined;
    try {
      const swap = (call: AbortSignal): Promise<unknown> => this.witness.swap(key, expected, next, call);
      if (await this.#limit("swap", signal, swap) === true) text = next;
    } catch (error) {
      failure = { error };
    }
    text ??= await this.get(key, signal);
    if (text === next) this.hasWritten = true;
    else if (text === expected) {
      failure ??= { error: new Error("its swap() returns false, although the record is unchanged") };
    }
    if (failure === undefined || text === next) this.#noteAnswer("swap");
    else this.#noteFailure("swap", sentAt, failure.error);
    if (text === expected && text !== next) throw failure!.error;
    return text;
  }

  /**
   * Replaces a text with what `change` makes of it, again after each conflict. `change` returns undefined to leave it.
   * `text` is what is believed to be stored. Returns what is stored afterwards.
   */
  async update(
    key: string,
    text: string | undefined,
    change: (text: string | undefined) => string | undefined | Promise<string | undefined>,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    for (;;) {
      const next = await change(text);
      if (next === undefined || next === text) return text;
      text = await this.put(key, text, next, signal);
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

  /** A slow answer is no failure. Another member would wait as long, and moving the job would only delay it. */
  #noteAnswer(kind: CallKind): void {
    this.#failing.delete(kind);
    this.review();
  }

  #noteFailure(kind: CallKind, sentAt: number, error: unknown): void {
    const [last, message] = [this.#host.clock.now(), Object(error).message || describe(error)];
    this.trouble = { at: last, what: `failed: ${message}` };
    this.#failing.set(kind, { since: this.#failing.get(kind)?.since ?? sentAt, last });
    if (this.review()) this.#report(message, error);
  }

  /** Tells and returns whether the store is away. */
  review(): boolean {
    const { clock, settings: { timeout } } = this.#host;
    // A member that does not lead the job has nothing to write, and would never learn that it can again.
    if (clock.now() - (this.#failing.get("swap")?.last ?? Infinity) >= WRITES_AGAIN) this.#failing.delete("swap");
    const isAway = [...this.#failing.values()].some(({ since, last }) => last - since >= STORE_AWAY * timeout);
    if (this.#failing.size === 0) this.#warnedAt = -Infinity;
    this.#listener?.onAway(isAway);
    return isAway;
  }

  #report(message: string, error: unknown): void {
    const { clock } = this.#host;
    this.#listener?.onFailure(error);
    if (clock.now() - this.#warnedAt < WARNS_AGAIN) return;
    this.#warnedAt = clock.now();
    this.#listener?.warn(`waits, because its store fails: ${message}`);
  }

  /** A store may ignore the signal, so the call is also abandoned. */
  async #limit(
    kind: CallKind,
    signal: AbortSignal,
    call: (signal: AbortSignal) => Promise<unknown>,
  ): Promise<unknown> {
    signal.throwIfAborted();
    const { clock, settings: { timeout } } = this.#host;
    const [controller, sentAt, ms] = [new AbortController(), clock.now(), LIMITS.storeCallTimeout];
    const callOffs = [
      clock.after(ms, () => controller.abort(new Error(`no answer within ${ms} ms`))),
      onAbort(signal, () => controller.abort(signal.reason)),
    ];
    try {
      const answer = await unlessAborted(call(controller.signal), controller.signal);
      const took = this.latency[kind] = Math.round(clock.now() - sentAt);
      if (took > timeout) this.trouble = { at: clock.now(), what: `took ${took} ms to answer` };
      return answer;
    } finally {
      for (const callOff of callOffs) callOff();
    }
  }
}
