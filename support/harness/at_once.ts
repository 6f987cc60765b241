/**
 * Shows without a stopwatch that a call waits for nothing.
 *
 * @module
 */

import { turn } from "../../src/base/turn.ts";

/** Follows a promise, but rejects if that waits for a timer or for I/O. */
export function atOnce<Result>(promise: Promise<Result>): Promise<Result> {
  const late = turn().then(() => Promise.reject(new Error("The promise is still pending in the next turn")));
  return Promise.race([promise, late]).finally(() => late.catch(() => {}));
}
