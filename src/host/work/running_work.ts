/**
 * The work that a hand-over waits for.
 *
 * Work may itself await a hand-over, and must not then wait for itself. Only the asynchronous context tells which work a
 * call comes from, and it also covers handlers that the work has merely registered. So such a call returns early, and
 * the hand-over waits for the work all the same.
 *
 * @module
 */

import type { AsyncLocalStorage } from "node:async_hooks";
import { builtin } from "../../base/builtin.ts";
import type { Clock } from "../../base/clock.ts";
import { endsWithin } from "../../base/waits.ts";

/** One call of the application's work. */
interface Task {
  readonly owner: RunningWork;
  /** The number of its calls for a hand-over that have not returned. */
  calls: number;
  /** The hand-overs that it has asked for. */
  readonly handOvers: Set<Promise<void>>;
}

/** Holds the tasks that the running code belongs to, outermost first. */
let context: AsyncLocalStorage<readonly Task[]> | undefined;
let taskCount = 0;

/** How long a hand-over waits, and what happens after that. */
export interface RunningWorkOptions {
  /** In ms. */
  readonly patience: number;
  readonly timers: Pick<Clock, "after">;
  warn(message: string): void;
}

/** How long work may go on before it is aborted. */
export interface GracePeriod {
  readonly ms: number;
  abort(): void;
}

/** The running work of one election. */
export class RunningWork {
  readonly #options: RunningWorkOptions;
  readonly #tasks = new Set<Task>();
  /** Called whenever the tasks change, or the wait for them begins. */
  readonly #watchers = new Set<() => void>();
  #ending: Promise<void> | undefined;

  constructor(options: RunningWorkOptions) {
    this.#options = options;
  }

  /**
   * If the caller is work of these elections, returns a promise that resolves as soon as `handOver` waits for nothing but
   * such callers. Otherwise returns undefined.
   */
  static forCaller(handOver: Promise<void>, elections: readonly RunningWork[]): Promise<void> | undefined {
    const callers = context?.getStore()?.filter((task) =>
      task.owner.#tasks.has(task) && elections.includes(task.owner)
    );
    if (callers === undefined || callers.length === 0) return undefined;
    const forget = (): void => callers.forEach(({ handOvers }) => handOvers.delete(handOver));
    handOver.then(forget, forget);
    for (const task of callers) {
      task.calls += 1;
      task.handOvers.add(handOver);
      task.owner.#review();
    }
    let isOver = false;
    const others = elections.map((each) => each.#until(() => isOver || each.#waitsOnlyForCallers()));
    return Promise.race([handOver, Promise.all(others).then(() => {})]).finally(() => {
      isOver = true;
      for (const task of callers) task.calls -= 1;
      for (const each of elections) each.#review();
    });
  }

  /** Whether a hand-over would have to wait. */
  get isRunning(): boolean {
    return this.#tasks.size > 0;
  }

  /** Calls `work`, which counts as running until its promise settles. Then waits for the hand-overs that it asked for. */
  async run<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    context ??= new (builtin("node:async_hooks").AsyncLocalStorage)();
    const task: Task = { owner: this, calls: 0, handOvers: new Set() };
    const outer = context.getStore()?.filter((each) => each.owner.#tasks.has(each)) ?? [];
    this.#tasks.add(task);
    taskCount += 1;
    try {
      return await context.run([...outer, task], work);
    } finally {
      this.#forget(task);
      // A hand-over that also waits for the outer work cannot end before this call returns.
      if (task.handOvers.size > 0 && outer.length === 0) await Promise.allSettled(task.handOvers);
    }
  }

  /** Waits until the work has ended, for `patience` at most after any grace period. Returns undefined if none runs. */
  ended(grace?: GracePeriod): Promise<void> | undefined {
    if (this.#tasks.size === 0) return undefined;
    this.#ending ??= this.#wait(grace);
    this.#review();
    return this.#ending;
  }

  /** Stops waiting for the work that is running now. */
  abandon(): void {
    for (const task of this.#tasks) this.#forget(task);
  }

  async #wait(grace: GracePeriod | undefined): Promise<void> {
    const { patience, timers, warn } = this.#options;
    const idle = this.#until(() => this.#tasks.size === 0);
    if (grace !== undefined && !await endsWithin(idle, grace.ms, timers)) grace.abort();
    const hasEnded = await endsWithin(idle, patience, timers);
    this.#ending = undefined;
    if (hasEnded) return;
    this.abandon();
    if (patience === 0) return;
    warn(
      `The work is still running ${patience} ms after its signal aborted, and may overlap with the next leader's. ` +
        'Stop it when the signal aborts, or raise "patience"',
    );
  }

  #forget(task: Task): void {
    if (!this.#tasks.delete(task)) return;
    // Before Node 24, a context that is in use slows down every promise of the process.
    if (--taskCount === 0) context?.disable();
    this.#review();
  }

  #waitsOnlyForCallers(): boolean {
    return this.#tasks.size === 0 || (this.#ending !== undefined && [...this.#tasks].every(({ calls }) => calls > 0));
  }

  #until(holds: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const watcher = (): void => {
        if (holds() && this.#watchers.delete(watcher)) resolve();
      };
      this.#watchers.add(watcher);
      watcher();
    });
  }

  #review(): void {
    for (const watcher of this.#watchers) watcher();
  }
}
