/**
 * Lets the application react before a test goes on.
 *
 * @module
 */

import { setImmediate } from "node:timers";

// Captured once: fake timers replace the exports of `node:timers` too.
const immediately = setImmediate;

/** Resolves after all pending promise callbacks have run, and all that they queue. */
export function turn(): Promise<void> {
  return new Promise((resolve) => immediately(resolve));
}
