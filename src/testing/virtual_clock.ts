/**
 * Time that passes only on request.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { unlessAborted } from "../base/waits.ts";
import { nextRandom, type Random } from "../core/util/random.ts";
import { turn } from "./turn.ts";

/**
 * The start time is fixed so that tokens are reproducible. It lies in the future so that attached views do not treat
 * leases as expired.
 */
export const VIRTUAL_EPOCH: number = Date.UTC(2100, 0);

interface Timer {
  readonly due: number;
  readonly run: () => void;
}

/** A clock whose timers fire in order, with a turn for the application's promises after each instant. */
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

  /** Waits at least 1 ms, like Node's timers: a timer that sets itself again cannot stop time. */
  after(ms: number, run: () => void): () => void {
    const timer = { due: this.#now + Math.max(1, ms), run };
    this.#timers.splice(this.#timers.findLastIndex(({ due }) => due <= timer.due) + 1, 0, timer);
    return () => {
      const index = this.#timers.indexOf(timer);
      if (index !== -1) this.#timers.splice(index, 1);
    };
  }

  /** Notes the work of a job, for the runs that await it. */
  track(work: Promise<void>, signal: AbortSignal): void {
    const forget = (): boolean => this.#work.delete(ended);
    const ended = unlessAborted(work, signal).then(forget, forget);
    this.#work.add(ended);
  }

  /** Lets time pass until `look` returns something truthy, for `ms` at most, and returns its last result. Runs may overlap. */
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
