/**
 * The requests that have been _admitted_: they have begun to run on this member, under its lead.
 *
 * @module
 */

import type { LeadContext } from "../host/work/lead_tasks.ts";
import type { AdmittedRequest, RequestGate } from "../host/work/request_gate.ts";

// A property, because a WeakMap would cost a large part of a small request's time. It uses the global symbol registry,
// because a program may load the package both with `import` and with `require`.
const ADMITTED: unique symbol = Symbol.for("@polis/democracy/admitted-request");

/** A server's request. */
type Marked = object & { [ADMITTED]?: AdmittedRequest };

export function markAdmitted(request: Marked, admitted: AdmittedRequest): void {
  request[ADMITTED] = admitted;
}

/**
 * Whether the request runs already. A second wrapper must not hold it, because a hand-over may be waiting for it.
 * Throws a TypeError if it runs under another election, whose leader can be another member.
 */
export function isAdmitted(request: Marked, gate: RequestGate): boolean {
  const runsBehind = request[ADMITTED]?.runsBehind;
  if (runsBehind === undefined) return false;
  if (runsBehind === gate) return true;
  throw new TypeError("Cannot route one request to the leaders of two elections: wrap each route for only one");
}

/**
 * Returns the lead under which a request runs. `fence` accepts it.
 *
 * The signal aborts when the lead ends. In a hand-over, that is once all requests have finished, or after `patience`.
 * It does not abort when the client leaves. Requests may share it, so remove a listener when its request is done.
 *
 * @param request The object that `onLeader` or `leaderMiddleware` has let through.
 * @returns The fencing token and the signal.
 * @throws {TypeError} If neither has let that object through.
 */
export function leadOf(
  request: { readonly bodyUsed: boolean } | { readonly rawHeaders: readonly string[] },
): LeadContext {
  const admitted: AdmittedRequest | undefined = Object(request)[ADMITTED];
  if (admitted !== undefined) return admitted.lead;
  throw new TypeError(
    "Cannot find the lead of this request: pass the very object that onLeader() or leaderMiddleware() has let " +
      "through, such as Hono's c.req.raw, and not a copy",
  );
}
