/**
 * One request of an operator. It explains the request's failure, and knows whether the store may have changed anyway.
 *
 * @module
 */

import { JobError } from "../../base/errors.ts";
import { describeFailure } from "../../contracts/store_calls.ts";
import type { Caller, SwapOutcome } from "../records/client.ts";
import { AdminError } from "./refusals.ts";

/**
 * The caller of all operators' requests. Its signal never aborts, so that they work on a closed member too. Each call
 * to the store still has its own deadline.
 */
export const OPERATOR: Caller = { signal: new AbortController().signal, skipsBackoff: true };

/**
 * Calls `act`, and turns whatever goes wrong into an AdminError that names `action`, such as `pause the job "report"`.
 * `act` must pass `writer` with each write that carries the command out.
 */
export async function operate<Result>(action: string, act: (writer: Caller) => Promise<Result>): Promise<Result> {
  const outcomes = new Set<SwapOutcome>();
  try {
    return await act({ ...OPERATOR, onSwap: (outcome) => outcomes.add(outcome) });
  } catch (cause) {
    const isOwn = cause instanceof JobError;
    const reason = cause instanceof AdminError ? cause.reason : isOwn ? "unreadable" : "store";
    // A refusal after a confirmed write has taken that write into account, as when a cancel finds its run replaced.
    const mayBeStored = outcomes.has("unknown") || (outcomes.has("stored") && reason !== "refused") ||
      (isOwn && cause.mayBeStored);
    const what = mayBeStored ? `The command to ${action} may have been stored, but` : `Cannot ${action}:`;
    const why = isOwn ? cause.message : `its store fails: ${describeFailure(cause)}`;
    throw new AdminError(reason, `${what} ${why}`, { mayBeStored, ...!isOwn && { cause } });
  }
}
