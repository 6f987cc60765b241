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
 * Whether the request is already running. A second wrapper must not delay such a request, because a hand-over may be
 * waiting for it. Throws a TypeError if the request runs under another election, whose leader can be another member.
 */
export function isAdmitted(request: Marked, gate: RequestGate): boolean {
  const runsBehind = request[ADMITTED]?.runsBehind;
  if (runsBehind === undefined) return false;
  if (runsBehind === gate) return true;
  throw new TypeError("Cannot route one request to the leaders of two elections: wrap each route for only one");
}

/**
 * Returns the leadership under which a request runs. You can pass the result to `fence`.
 *
 * The signal aborts when the leadership ends. A hand-over first waits up to `patience` for all requests to finish. The
 * signal does not abort when the client disconnects. Requests may share the signal, so remove your abort listener when
 * a request is done.
 *
 * @param request The request object that your handler got from `onLeader` or `leaderMiddleware`.
 * @returns The fencing token and the signal.
 * @throws {TypeError} If the object has not passed through either wrapper.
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
