/**
 * Notices a clean-up of the application's work that fails, or that nothing will call.
 *
 * @module
 */

import type { LeadContext } from "./lead_tasks.ts";

/** Whether this error only says that the work was aborted, as `fetch` and `throwIfAborted` do. */
export function isAbort(error: unknown, { signal }: LeadContext): boolean {
  const { name, code, cause } = Object(error);
  // axios has its own error for an abort.
  if (name === "AbortError" || code === "ERR_CANCELED") return true;
  return signal.reason !== undefined && (error === signal.reason || cause === signal.reason);
}

/** Whether the work has returned a function or a disposable, which other libraries would call to stop it. */
export function isCleanUp(result: unknown): boolean {
  return typeof result === "function" || [Symbol.dispose, Symbol.asyncDispose].some((key) => key in Object(result));
}
