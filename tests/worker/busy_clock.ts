/** Virtual time that also passes while code runs, as on a machine with one core. */

import type { Clock } from "../../src/base/clock.ts";
import { turn } from "../../src/base/turn.ts";
import { VIRTUAL_EPOCH } from "../../src/testing/virtual_clock.ts";

export class BusyClock implements Clock {
  readonly #timers: { readonly due: number; readonly run: () => void }[] = [];
  #now = 0;

  /** The number of timers that are set. */
  get timers(): number {
    return this.#timers.length;
  }

  now(): number {
    return this.#now;
  }

  wall(): number {
    return VIRTUAL_EPOCH + Math.floor(this.#now);
  }

  jitter(): number {
    return 0.5;
  }

  after(ms: number, run: () => void): () => void {
    const timer = { due: this.#now + ms, run };
    this.#timers.splice(this.#timers.findLastIndex(({ due }) => due <= timer.due) + 1, 0, timer);
    return () => void (this.#timers.includes(timer) && this.#timers.splice(this.#timers.indexOf(timer), 1));
  }

  /** Lets time pass in which no timer can fire. */
  spend(ms: number): void {
    this.#now += ms;
  }

  /** Lets time pass, and fires the timers. */
  async pass(ms: number): Promise<void> {
    const end = this.#now + ms;
    await turn();
    while (this.#timers.length > 0 && this.#timers[0]!.due <= end) {
      const { due, run } = this.#timers.shift()!;
      this.#now = Math.max(this.#now, due);
      run();
      await Promise.resolve();
    }
    this.#now = Math.max(this.#now, end);
    await turn();
  }
}
