/**
 * The work that a hand-over waits for.
 *
 * Work may itself await a hand-over, and must not then wait for itself. Only the asynchronous context tells which work a
 * call comes from.
 *
 * @module
 */

import type { AsyncLocalStorage } from "node:async_hooks";
import { builtin } from "../base/builtin.ts";
import type { Clock } from "../base/clock.ts";
import { onAwait } from "../base/on_await.ts";
import { endsWithin } from "../base/within.ts";

/** One call of the application's work. */
interface Task {
  readonly owner: RunningWork;
  /** The number of hand-overs that it awaits. */
  awaits: number;
}

/** Holds the tasks that the running code belongs to, outermost first. */
let context: AsyncLocalStorage<readonly Task[]> | undefined;
let taskCount = 0;

/** How long a hand-over waits, and what happens after that. */
export interface Patience {
  /** In ms. */
  readonly patience: number;
  readonly timers: Pick<Clock, "after">;
  warn(message: string): void;
}

/** The running work of one election. */
export class RunningWork {
  readonly #patience: Patience;
  readonly #tasks = new Set<Task>();
  #ending: Promise<void> | undefined;
  #onEnd: (() => void) | undefined;

  constructor(patience: Patience) {
    this.#patience = patience;
  }

  /**
   * Returns a promise like `handOver`. If the caller is work of these elections and awaits it, they do not wait for that
   * work. `onAwaited` is called if anybody awaits it.
   */
  static sparingCaller(
    handOver: Promise<void>,
    elections: readonly RunningWork[],
    onAwaited?: (handOver: Promise<void>) => void,
  ): Promise<void> {
    const callers = context?.getStore() ?? [];
    return onAwait(handOver, () => {
      for (const task of [...callers, ...context?.getStore() ?? []]) {
        if (elections.includes(task.owner)) task.owner.#spare(task, handOver);
      }
      onAwaited?.(handOver);
    });
  }

  /** Calls `work`, which counts as running until its promise settles. */
  async run<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    context ??= new (builtin("node:async_hooks").AsyncLocalStorage)();
    const task = { owner: this, awaits: 0 };
    const outer = context.getStore()?.filter((each) => each.owner.#tasks.has(each)) ?? [];
    this.#tasks.add(task);
    taskCount += 1;
    try {
      return await context.run([...outer, task], work);
    } finally {
      this.#forget(task);
    }
  }

  /** Waits until the work has ended, for `patience` at most. Returns undefined if there is nothing to wait for. */
  ended(): Promise<void> | undefined {
    return this.#isBusy() ? this.#ending ??= this.#wait() : undefined;
  }

  /** Stops waiting for the work that is running now. */
  abandon(): void {
    for (const task of this.#tasks) this.#forget(task);
  }

  async #wait(): Promise<void> {
    const { patience, timers, warn } = this.#patience;
    const hasEnded = await endsWithin(new Promise<void>((resolve) => this.#onEnd = resolve), patience, timers);
    this.#ending = this.#onEnd = undefined;
    if (hasEnded) return;
    this.abandon();
    if (patience === 0) return;
    warn(
      `The work is still running ${patience} ms after its signal aborted, and may overlap with the next leader's. ` +
        'Stop it when the signal aborts, or raise "patience"',
    );
  }

  #spare(task: Task, handOver: Promise<void>): void {
    const resume = (): void => void (task.awaits -= 1);
    task.awaits += 1;
    handOver.then(resume, resume);
    this.#review();
  }

  #forget(task: Task): void {
    if (!this.#tasks.delete(task)) return;
    // Before Node 24, a context that is in use slows down every promise of the process.
    if (--taskCount === 0) context?.disable();
    this.#review();
  }

  #review(): void {
    if (this.#onEnd !== undefined && !this.#isBusy()) this.#onEnd();
  }

  #isBusy(): boolean {
    for (const { awaits } of this.#tasks) if (awaits === 0) return true;
    return false;
  }
}
