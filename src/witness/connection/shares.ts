/**
 * Divides the limit on a witness's connections between the application's thread and the witness's thread, a worker that
 * calls the store while the application's thread is blocked.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import type { WitnessThread } from "../../relay/main/thread.ts";
import type { ConnectionOptions } from "./pooled_calls.ts";

/** Returns the share of the application's thread. */
export function shareBeside(thread: WitnessThread<unknown>): ConnectionOptions {
  return {
    mostConnections: () => LIMITS.storeConnections - (thread.isRunning ? 1 : 0),
    onConnections: (count) => thread.noteConnections(count),
  };
}

/**
 * Returns the share of the witness's thread. `taken[0]` is the number of connections that the application's thread has.
 */
export function shareOfThread(taken: Int32Array): ConnectionOptions {
  return { mostConnections: () => Math.min(1, LIMITS.storeConnections - Atomics.load(taken, 0)) };
}
