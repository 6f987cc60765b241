/**
 * Leader-only tasks that must stop when leadership is lost.
 *
 * @module
 */

import { LinkedController } from "../../base/abort.ts";
import { type Clock, SYSTEM_CLOCK } from "../../base/clock.ts";
import type { ResignReason } from "../../core/effect.ts";

/** The context passed to a leader's work. */
export interface LeadContext {
  /** The fencing token of this leadership: send it along with every write. */
  readonly token: number;
  /** Aborts when leadership is lost, or is about to be handed over. The reason is an Error that explains the loss. */
  readonly signal: AbortSignal;
}

/** The tasks that run while this member leads. */
export class LeadTasks {
  readonly #running = new Set<{ readonly token: number; readonly controller: LinkedController }>();
  readonly #clock: Clock;

  constructor(clock: Clock = SYSTEM_CLOCK) {
    this.#clock = clock;
  }

  /** The number of tasks that have not returned. */
  get size(): number {
    return this.#running.size;
  }

  /**
   * Runs `work` and returns its result. The work's signal aborts on {@linkcode LeadTasks.end}, when `signal` aborts, or
   * when `holds` says that the lease has run out. `holds` is polled, each time after `wait()` ms, because the worker
   * that runs the election may hang and never report the loss.
   */
  async run<Result>(
    work: (lead: LeadContext) => Result | Promise<Result>,
    token: number,
    options: { readonly signal: AbortSignal | undefined; readonly holds: () => boolean; readonly wait: () => number },
  ): Promise<Result> {
    const { signal, holds, wait } = options;
    const controller = signal ? new LinkedController(signal) : new LinkedController();
    const task = { token, controller };
    this.#running.add(task);
    const watch = (): void => {
      if (holds()) stopWatching = this.#clock.after(wait(), watch);
      else controller.abort(lost(token, "lease-expired"));
    };
    let stopWatching = this.#clock.after(wait(), watch);
    try {
      return await work({ token, signal: controller.signal });
    } finally {
      stopWatching();
      controller.release();
      this.#running.delete(task);
    }
  }

  /** Aborts all work, except the work that runs under the token `spared`. */
  end(reason: ResignReason, spared?: number): void {
    for (const { token, controller } of this.#running) if (token !== spared) controller.abort(lost(token, reason));
  }
}

function lost(token: number, reason: ResignReason): Error {
  return new Error(`Lost the lead (token ${token}): ${reason}`);
}
