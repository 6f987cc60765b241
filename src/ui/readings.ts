/**
 * Shares the reads of a store among all viewers of a page.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../base/clock.ts";
import { asLogLine } from "../base/log/error_text.ts";
import { withoutPasswords } from "../base/passwords.ts";
import { endsWithin } from "../base/waits.ts";
import { messageOf } from "../base/error_code.ts";

/** The last value that was read successfully, and the error of the latest read if that one has failed. */
export interface Reading<Value> {
  readonly value: Value | undefined;
  /** When the read that returned `value` began, in monotonic ms. */
  readonly at: number | null;
  readonly error: string | null;
}

/** How long a `SharedReading` caches and waits. Durations are in ms. */
export interface ReadingOptions<Value> {
  /** Returns how long the result of a read is cached. `value` is undefined if no read has succeeded yet. */
  keep(value: Value | undefined): number;
  /**
   * How long `get` waits for a new read before it returns the expired value instead. This applies only if the value
   * expired less than `timeout` ago. Otherwise `get` waits for up to `timeout`.
   */
  readonly wait: number;
  /** After this time a read counts as failed. */
  readonly timeout: number;
}

/** A cached value that is read on demand. Callers that ask while a read is in progress share that read. */
export class SharedReading<Value> {
  readonly #read: () => Promise<Value>;
  readonly #options: ReadingOptions<Value>;
  #last: Reading<Value> = { value: undefined, at: null, error: null };
  #goodUntil = -Infinity;
  #pending: { readonly done: Promise<void>; readonly since: number; readonly waitsUntil: number } | undefined;

  constructor(read: () => Promise<Value>, options: ReadingOptions<Value>) {
    this.#read = read;
    this.#options = options;
  }

  /** Returns the cached reading, or starts a new read if that has expired. Never rejects: a failure is in `error`. */
  async get(): Promise<Reading<Value>> {
    if (performance.now() < this.#goodUntil) return this.#last;
    const { timeout } = this.#options;
    const pending = this.#pending ??= this.#begin();
    const wait = pending.waitsUntil - performance.now();
    if (wait > 0) await endsWithin(pending.done, wait, SYSTEM_CLOCK);
    // The factor 0.99 allows for a timer that fires slightly before its time.
    const isLate = this.#pending === pending && performance.now() - pending.since >= timeout * 0.99;
    return isLate ? { ...this.#last, error: `The store has not answered within ${timeout / 1000} s` } : this.#last;
  }

  /**
   * Makes the next `get` wait for a new read. Call it after changing the store. The result of a read that is already in
   * progress is ignored, because that read may have missed the change.
   */
  expire(): void {
    this.#goodUntil = -Infinity;
    this.#pending = undefined;
  }

  #begin(): { done: Promise<void>; since: number; waitsUntil: number } {
    const { keep, wait, timeout } = this.#options;
    const since = performance.now();
    const settle = (reading: Reading<Value>): void => {
      if (this.#pending !== pending) return;
      this.#pending = undefined;
      this.#last = reading;
      this.#goodUntil = performance.now() + keep(reading.value);
    };
    const done = this.#read().then(
      (value) => settle({ value, at: since, error: null }),
      (error) => settle({ ...this.#last, error: shownError(error) }),
    );
    const pending = { done, since, waitsUntil: since + (since - this.#goodUntil < timeout ? wait : timeout) };
    return pending;
  }
}

/** Returns a store's error as the page shows it: on one line, and without passwords. */
export function shownError(error: unknown): string {
  return asLogLine(withoutPasswords(messageOf(error)));
}
