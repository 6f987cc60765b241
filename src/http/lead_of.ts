/**
 * The requests that have been _admitted_: they have begun to run on this member, under its lead.
 *
 * @module
 */

import type { Shard } from "../api/shard.ts";
import type { LeadContext } from "../host/work/lead_tasks.ts";
import type { AdmittedRequest, RequestGate } from "../host/http/request_gate.ts";

// A property, because a WeakMap would cost a large part of a small request's time. It uses the global symbol registry,
// because a program may load the package both with `import` and with `require`.
const ADMITTED: unique symbol = Symbol.for("@polis/democracy/admitted-request");

/** Marks the type of a request in the handler of `onOwner`, for which {@linkcode leadOf} returns a shard. */
export interface ShardRequest {
  /** Exists only as a type. */
  readonly "~runsOnShard": true;
}

/** A server's request. */
type Marked = object & { [ADMITTED]?: AdmittedRequest };

export function markAdmitted(request: Marked, admitted: AdmittedRequest): void {
  request[ADMITTED] = admitted;
}

/**
 * Whether the request is already running. A second wrapper must not delay such a request, because a hand-over may be
 * waiting for it. Throws a TypeError if the request runs under another election, whose leader can be another member.
 */
export function isAdmitted(request: Marked, gate: RequestGate | undefined): boolean {
  const runsBehind = request[ADMITTED]?.runsBehind;
  if (runsBehind === undefined) return false;
  if (runsBehind === gate) return true;
  throw new TypeError("Cannot route one request to the leaders of two elections: wrap each route for only one");
}

/**
 * Returns the shard on which a request runs. You can pass it to `fence`.
 *
 * @param request The request object that your handler got from `onOwner`.
 * @returns The object that the shard's `start` got, and its `stop` will get. An argument of type `any` gives the
 * type `LeadContext`, because it may come from another wrapper.
 * @throws {TypeError} If the object has not passed through a wrapper.
 */
export function leadOf<Given extends ShardRequest>(request: Given): 0 extends 1 & Given ? LeadContext : Shard;
/**
 * Returns the leadership under which a request runs. You can pass the result to `fence`.
 *
 * The signal aborts when the leadership ends. A hand-over first lets the running requests finish. The
 * signal does not abort when the client disconnects. Requests may share the signal, so remove your abort listener when
 * a request is done.
 *
 * @param request The request object that your handler got from a wrapper, such as `onLeader`.
 * @returns The fencing token and the signal. Behind `ownerMiddleware`, it is the shard, which also has a `name`. To
 * declare that in TypeScript, call `leadOf<Shard>(request)`.
 * @throws {TypeError} If the object has not passed through a wrapper.
 */
export function leadOf<Lead extends LeadContext = LeadContext>(
  request: { readonly bodyUsed: boolean } | { readonly rawHeaders: readonly string[] },
): Lead;
export function leadOf(request: object): LeadContext {
  const admitted: AdmittedRequest | undefined = Object(request)[ADMITTED];
  if (admitted !== undefined) return admitted.lead;
  throw new TypeError(
    "Cannot find the lead of this request: pass the very object that a wrapper like onLeader() has let " +
      "through, such as Hono's c.req.raw, and not a copy",
  );
}
