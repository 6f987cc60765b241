/**
 * Liveness check for the election loop.
 *
 * @module
 */

import { clearInterval, setInterval } from "node:timers";
import type { Democracy } from "../api/democracy.ts";
import { memberOf } from "../host/door.ts";

/** Checks without progress before the loop is considered dead. */
const STALLED_CHECKS = 3;
/** Minimum time between checks, in ms. */
const MIN_CHECK_PERIOD = 1000;

/**
 * Watches a member's loop, which ticks at least once per `timeout` from the first answer of its discovery on. It counts
 * checks rather than elapsed time, so that a pause of the whole process does not get the member killed.
 */
export class Pulse {
  readonly #democracy: Democracy;
  readonly #timer: ReturnType<typeof setInterval>;
  #ticks = 0;
  #stalledChecks = 0;
  #failed = false;

  /** Starts watching. `timeout` is the member's timeout. */
  constructor(democracy: Democracy, timeout: number) {
    this.#democracy = democracy;
    this.#timer = setInterval(() => this.#look(), Math.max(MIN_CHECK_PERIOD, timeout));
    this.#timer.unref();
    democracy.on("error", this.#fail);
  }

  /** Whether the loop has ticked recently and has not failed. */
  alive(): boolean {
    if (this.#stalledChecks > 0 && this.#count() !== this.#ticks) this.#stalledChecks = 0;
    return !this.#failed && this.#stalledChecks < STALLED_CHECKS;
  }

  /** Stops watching. */
  stop(): void {
    clearInterval(this.#timer);
    this.#democracy.off("error", this.#fail);
  }

  readonly #fail = (): void => {
    this.#failed = true;
  };

  #look(): void {
    const ticks = this.#count();
    // A running loop that has never ticked waits for its discovery, which a restart would not hurry.
    const isWaiting = ticks === 0 && !memberOf(this.#democracy)!.over.aborted;
    this.#stalledChecks = !isWaiting && ticks === this.#ticks ? this.#stalledChecks + 1 : 0;
    this.#ticks = ticks;
  }

  #count(): number {
    return this.#democracy.stats().workerLateness.counts.reduce((sum, count) => sum + count, 0);
  }
}
