/**
 * Attaches the reason for a resignation to the error that aborts the work, so that no code has to parse the message.
 *
 * @module
 */

import type { ResignReason } from "../../core/effect.ts";

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const RESIGN_REASON: unique symbol = Symbol.for("@polis/democracy/resign-reason");

/** What a signal aborts with. A caller's own signal can abort with any value. */
type AbortReason = { readonly [RESIGN_REASON]?: ResignReason } | null | undefined;

/** Marks a new error as caused by the end of a lead. Logs do not show the mark. */
export function withResignReason(error: Error, reason: ResignReason): Error {
  return Object.defineProperty(error, RESIGN_REASON, { value: reason });
}

/**
 * Returns why the lead ended, given the signal of a lead or a job's run. Returns undefined unless the end of the lead
 * aborted the signal.
 */
export function resignReasonOf(signal: AbortSignal): ResignReason | undefined {
  const reason: AbortReason = signal.reason;
  return reason?.[RESIGN_REASON];
}
