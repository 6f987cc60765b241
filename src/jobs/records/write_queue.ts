/**
 * Lets one process's writes to a text that all jobs share take turns. Of n swaps at once only one succeeds, so repeating
 * them at once takes n² calls.
 *
 * @module
 */

import { JobError } from "../../base/errors.ts";

/** After this many failures of the store in a row, the rest of a queue fails too. Each would wait for its own deadline. */
const QUEUE_FAILURES = 2;

/** Writes that wait for each other. */
export class WriteQueue {
  /** Resolves once the last write has ended, with the latest failures in a row. Undefined while no write is open. */
  #end: Promise<readonly unknown[]> | undefined;

  /** Calls `write` once the earlier writes have ended. */
  async run<Result>(write: () => Promise<Result>): Promise<Result> {
    const before = this.#end ?? Promise.resolve([]);
    const written = before.then((failures) => failures.length < QUEUE_FAILURES ? write() : Promise.reject(failures[0]));
    const end = this.#end = written.then(
      () => [],
      async (error) => error instanceof JobError ? [] : [error, ...await before].slice(0, QUEUE_FAILURES),
    );
    try {
      return await written;
    } finally {
      if (this.#end === end) this.#end = undefined;
    }
  }
}
