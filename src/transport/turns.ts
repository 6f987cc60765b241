/**
 * A serial task queue.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";

/** Runs tasks one at a time, in FIFO order. */
export class Turns {
  #last: Promise<unknown> = Promise.resolve();

  /**
   * Runs `task` after all earlier tasks have ended, and settles with its result. Rejects immediately when `signal`
   * aborts. A queued task is then skipped, while a running task holds the queue until it ends.
   */
  run<Result>(task: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    const before = this.#last;
    return new Promise((resolve, reject) => {
      const callOff = onAbort(signal, () => reject(signal.reason));
      this.#last = before.then(async () => {
        if (signal.aborted) return;
        try {
          resolve(await task());
        } catch (error) {
          reject(error);
        } finally {
          callOff();
        }
      });
    });
  }
}
