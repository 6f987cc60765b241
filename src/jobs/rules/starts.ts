/**
 * When a schedule's firings begin. Times are in ms since the Unix epoch.
 *
 * @module
 */

import { hashOf } from "../../core/util/hash.ts";
import type { Firings } from "./firings.ts";

/** A delay takes at most this fraction of the time until the next firing, so that firings begin in their order. */
const MAX_DELAY = 0.9;

/** Delays each firing by a part of `jitter` that every member computes alike. */
export class Starts {
  readonly firings: Firings;
  readonly jitter: number;
  readonly #name: string;

  constructor(firings: Firings, name: string, jitter: number) {
    this.firings = firings;
    this.#name = name;
    this.jitter = jitter;
  }

  /** Returns when the firing `at` begins. */
  of(at: number): number {
    if (this.jitter === 0 || at === Infinity) return at;
    const most = Math.min(this.jitter, Math.floor(MAX_DELAY * (this.firings.after(at) - at)));
    return at + hashOf(`${at} ${this.#name}`) % (most + 1);
  }

  /** Returns the last firing after `since` that should have begun by `until`, if any. */
  last(since: number, until: number): number | undefined {
    const at = this.firings.last(since, until);
    return at === undefined || this.of(at) <= until ? at : this.firings.last(since, at - 1);
  }

  /** Returns the first start after `now` of a firing after `since`, or Infinity. */
  next(since: number, now: number): number {
    let at = this.firings.after(Math.max(since, now - this.jitter));
    while (this.of(at) <= now) at = this.firings.after(this.last(at, now) ?? at);
    return this.of(at);
  }
}
