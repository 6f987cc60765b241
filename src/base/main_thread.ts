/**
 * Tells the main thread from a worker.
 *
 * @module
 */

import { builtin } from "./builtin.ts";

/** Whether this is the main thread. Deno's `node:worker_threads` takes a Web Worker for it. */
export function isOnMainThread(): boolean {
  return builtin("node:worker_threads").isMainThread && !("WorkerGlobalScope" in globalThis);
}
