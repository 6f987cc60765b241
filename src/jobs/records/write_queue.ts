/**
 * Serializes one process's writes to a text that all jobs share. Of n concurrent compare-and-swaps only one succeeds,
 * so without a queue n writes would take about n² calls.
 *
 * @module
 */

import { JobError } from "../../base/errors.ts";
import { Semaphore } from "../../base/semaphore.ts";

/**
 * After this many failures of the store in a row, the queued writes fail at once. Otherwise each would wait for its own
 * deadline in turn.
 */
const QUEUE_FAILURES = 2;

/** Writes that wait for each other. */
export class WriteQueue {
  readonly #writes = new Semaphore(1);
  /** The errors of the writes that the store has failed in a row since the queue was last empty, oldest first. */
  #failures: unknown[] = [];

  /** Calls `write` once the earlier writes have ended. */
  run<Result>(write: () => Promise<Result>): Promise<Result> {
    if (this.#writes.size === 0) this.#failures = [];
    return this.#writes.run(async () => {
      if (this.#failures.length >= QUEUE_FAILURES) throw this.#failures.at(-1);
      try {
        const result = await write();
        this.#failures = [];
        return result;
      } catch (error) {
        // A JobError refuses this write alone, and shows that the store answers.
        this.#failures = error instanceof JobError ? [] : [...this.#failures, error];
        throw error;
      }
    });
  }
}
