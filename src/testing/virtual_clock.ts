/**
 * Time that passes only on request.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { unlessAborted } from "../base/waits.ts";
import { nextRandom, type Random } from "../core/util/random.ts";
import { turn } from "../base/turn.ts";

/**
 * The default wall time at which a virtual clock starts, in Unix ms. It is fixed because fencing tokens derive from the
 * wall time, and should be the same in every run. It lies in the future because a view that is attached to the member
 * compares lease deadlines with the real clock, and would otherwise find every lease expired.
 */
export const VIRTUAL_EPOCH: number = Date.UTC(2100, 0);

interface Timer {
  readonly due: number;
  readonly run: () => void;
}

/**
 * A clock that advances only in `run`. Its timers fire in the order of their due times. After the timers of one instant
 * have fired, pending promise callbacks run before the clock moves on.
 */
export class VirtualClock implements Clock {
  /** Sorted by due time, earliest first. */
  readonly #timers: Timer[] = [];
  readonly #random: Random;
  readonly #work = new Set<Promise<unknown>>();
  readonly #epoch: number;
  #now = 0;

  constructor(seed: number, epoch: number = VIRTUAL_EPOCH) {
    this.#epoch = epoch;
    this.#random = { word: seed };
  }

  now(): number {
    return this.#now;
  }

  wall(): number {
    return this.#epoch + Math.floor(this.#now);
  }

  jitter(): number {
    return nextRandom(this.#random);
  }

  /**
   * Sets a timer, and returns a function that cancels it. As in Node, the delay is at least 1 ms, so a timer that keeps
   * setting itself again cannot hold the clock at one instant.
   */
  after(ms: number, run: () => void): () => void {
    const timer = { due: this.#now + Math.max(1, ms), run };
    this.#timers.splice(this.#timers.findLastIndex(({ due }) => due <= timer.due) + 1, 0, timer);
    return () => {
      const index = this.#timers.indexOf(timer);
      if (index !== -1) this.#timers.splice(index, 1);
    };
  }

  /**
   * Registers a job's work until it ends or `signal` aborts. With `awaitsJobs`, `run` holds the clock for that long.
   */
  track(work: Promise<void>, signal: AbortSignal): void {
    const forget = (): boolean => this.#work.delete(ended);
    const ended = unlessAborted(work, signal).then(forget, forget);
    this.#work.add(ended);
  }

  /**
   * Advances the clock until `look` returns something truthy, but by `ms` at most. Returns the last result of `look`.
   * Several calls may be in progress at once.
   */
  async run<Seen>(ms: number, look: () => Seen, awaitsJobs = false): Promise<Seen> {
    const end = this.#now + ms;
    for (;;) {
      await turn();
      while (awaitsJobs && this.#work.size > 0) await Promise.all(this.#work).then(turn);
      const seen = look();
      if (seen || this.#now >= end) return seen;
      this.#now = Math.min(end, this.#timers[0]?.due ?? end);
      while (this.#timers[0]?.due === this.#now) this.#timers.shift()?.run();
    }
  }
}
