/**
 * Tells the main thread from a worker.
 *
 * @module
 */

import { builtin } from "./builtin.ts";

/** Whether this is the main thread. In a Web Worker, Deno wrongly reports `isMainThread`, hence the second test. */
export function isOnMainThread(): boolean {
  return builtin("node:worker_threads").isMainThread && !("WorkerGlobalScope" in globalThis);
}
