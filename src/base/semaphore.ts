/**
 * Limits how many tasks run at once.
 *
 * @module
 */

import { onAbort } from "./abort.ts";

/** The semaphore of one key. A running task occupies one place. A line is deleted when its last place is freed. */
interface Line {
  /** The number of places that are taken. */
  taken: number;
  /** Each function gives a place to a task that waits, oldest first. */
  readonly waiting: (() => void)[];
}

/** A counting semaphore for each key. Tasks get their places in the order in which they asked. */
export class Semaphore {
  readonly #places: number;
  readonly #lines = new Map<string, Line>();

  /** At most `places` tasks of one key run at once. */
  constructor(places: number) {
    this.#places = places;
  }

  /** The number of keys that have a task. */
  get size(): number {
    return this.#lines.size;
  }

  /**
   * Calls `task` once it has a place, but never before this method returns, and settles with the task's result.
   *
   * Rejects with the signal's reason as soon as `signal` aborts. A task that has not begun is then skipped. A task that
   * has begun keeps its place until its promise settles, so wrap it in `unlessAborted` to free the place at the abort.
   */
  run<Result>(task: () => Promise<Result>, signal?: AbortSignal, key = ""): Promise<Result> {
    return new Promise((resolve, reject) => {
      const stopListening = signal && onAbort(signal, () => reject(signal.reason));
      const runInPlace = async (): Promise<void> => {
        await this.#take(key);
        try {
          if (!signal?.aborted) resolve(await task());
        } catch (error) {
          reject(error);
        } finally {
          stopListening?.();
          this.#free(key);
        }
      };
      void runInPlace();
    });
  }

  /** Takes a place. Returns a promise if that means waiting. */
  #take(key: string): Promise<void> | void {
    const line = this.#lines.get(key);
    if (line === undefined) this.#lines.set(key, { taken: 1, waiting: [] });
    else if (line.taken < this.#places) line.taken += 1;
    else return new Promise((resolve) => line.waiting.push(resolve));
  }

  #free(key: string): void {
    const line = this.#lines.get(key)!;
    const next = line.waiting.shift();
    if (next !== undefined) next();
    else if (--line.taken === 0) this.#lines.delete(key);
  }
}
