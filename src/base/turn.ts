/**
 * Lets the application's promise callbacks run.
 *
 * @module
 */

import { setImmediate } from "node:timers";

// Captured at import, because a test's fake timers may later replace even the exports of `node:timers`.
const immediately = setImmediate;

/** Resolves after all pending promise callbacks have run, and all that they queue. */
export function turn(): Promise<void> {
  return new Promise((resolve) => immediately(resolve));
}
