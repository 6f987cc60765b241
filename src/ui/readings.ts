/**
 * Shares the reads of a store among all viewers of a page.
 *
 * @module
 */

import { SYSTEM_CLOCK } from "../base/clock.ts";
import { escapeUnprintable } from "../base/printable.ts";
import { endsWithin } from "../base/waits.ts";

/** The last value that could be read, and why a later read has failed. */
export interface Reading<Value> {
  readonly value: Value | undefined;
  /** When the read that returned `value` began, in monotonic ms. */
  readonly at: number | null;
  readonly error: string | null;
}

/** Durations in ms. */
export interface ReadingOptions<Value> {
  /** How long a reading is good for. */
  keep(value: Value | undefined): number;
  /** How long a viewer waits for a new reading when there is one that has only just run out. */
  readonly wait: number;
  /** After this time a read counts as failed. */
  readonly timeout: number;
}

/** A value that is read on demand, by one read at a time. */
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

  /** Never rejects. */
  async get(): Promise<Reading<Value>> {
    if (performance.now() < this.#goodUntil) return this.#last;
    const { timeout } = this.#options;
    const pending = this.#pending ??= this.#begin();
    const wait = pending.waitsUntil - performance.now();
    if (wait > 0) await endsWithin(pending.done, wait, SYSTEM_CLOCK);
    // Timers may fire a little early.
    const isLate = this.#pending === pending && performance.now() - pending.since >= timeout * 0.99;
    return isLate ? { ...this.#last, error: `The store has not answered within ${timeout / 1000} s` } : this.#last;
  }

  /** Makes the next viewer wait for a new read. One that is under way may have missed the change, and is ignored. */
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
      (error) =>
        settle({ ...this.#last, error: escapeUnprintable(error instanceof Error ? error.message : String(error)) }),
    );
    const pending = { done, since, waitsUntil: since + (since - this.#goodUntil < timeout ? wait : timeout) };
    return pending;
  }
}
