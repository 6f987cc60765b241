/**
 * Routes the requests of servers whose handlers take a `Request` and return a `Response`.
 *
 * @module
 */

import { IS_BUN, IS_DENO } from "../base/runtime.ts";
import type { AdmittedRequest } from "../host/http/request_gate.ts";
import { clientOf, idleLimitOf, incomingOf, responseOf, skipCompression } from "./fetch_messages.ts";
import { grantWishes, markResponse, WISH_HEADER } from "./keep_alive.ts";
import { isGuarded, isWithheld, isWrite } from "./late_response.ts";
import { isAdmitted, markAdmitted } from "./lead_of.ts";
import { ROUTE } from "./options.ts";
import { NO_SHARD } from "./refusals.ts";
import type { Route } from "./route.ts";
import { type Router, routerOf } from "./router.ts";
import { followBody } from "./streamed_body.ts";

/** Wraps a handler. `routeOf` returns each request's route, or undefined for a 404. */
export function routedHandler<Given extends Request, Rest extends unknown[]>(
  routeOf: (request: Given, rest: Rest) => Route | undefined,
  handler: (request: Given, ...rest: Rest) => Response | Promise<Response>,
  hold: number,
): (request: Given, ...rest: Rest) => Response | Promise<Response> {
  grantWishes();
  const run = (route: Route, admitted: AdmittedRequest, request: Given, rest: Rest): Response | Promise<Response> => {
    try {
      markAdmitted(request, admitted);
      const { method } = request;
      const guards = isGuarded(admitted, method);
      const handle = (): Response | Promise<Response> => handler(request, ...rest);
      const result = guards ? unlessLate(handle, route, admitted, method) : handle();
      const end = (): void => admitted.end();
      if (isWrite(method)) {
        const followed = followWrite(result, route, admitted, guards);
        followed.catch(end);
        return followed;
      }
      // The result of a read is not wrapped, because a promise slows a server down.
      if (isPromise(result)) Promise.resolve(result).then(end, end);
      else end();
      return result;
    } catch (error) {
      admitted.end();
      throw error;
    }
  };
  return (request, ...rest) => {
    // Checked on the leader too, or the mistake would show only once there is a second replica.
    // The value of `bodyUsed` stays unread, because Hono's Node adapter would start to consume the body.
    if (!("bodyUsed" in Object(request))) {
      throw ROUTE.wrongType(
        "request",
        "a Request, such as Hono's c.req.raw (Express needs leaderMiddleware or ownerMiddleware)",
        request,
      );
    }
    const route = routeOf(request, rest);
    if (route === undefined) return responseOf(NO_SHARD, request.method);
    const gate = route.gate();
    if (isAdmitted(request, gate)) return handler(request, ...rest);
    const admitted = gate?.admit();
    if (admitted !== undefined) {
      const hasWish = (IS_DENO || IS_BUN) && request.headers.has(WISH_HEADER);
      const client = hasWish ? clientOf(request, rest) : undefined;
      const result = run(route, admitted, request, rest);
      // With a socket, `grantWishes` has seen the request.
      if (!hasWish || typeof client === "object") return result;
      return Promise.resolve(result).then((response) => markResponse(response, client !== undefined));
    }
    const idleLimit = idleLimitOf(request, rest);
    return routerOf(route.scope).route(route, incomingOf(request, clientOf(request, rest), idleLimit), hold, {
      run: (admitted) => run(route, admitted, request, rest),
      reply(answer): Response {
        skipCompression(request);
        return responseOf(answer, request.method, idleLimit);
      },
    });
  };
}

function isPromise(result: Response | Promise<Response>): result is Promise<Response> {
  return typeof (result as Partial<Promise<Response>> | undefined)?.then === "function";
}

/** Returns the response, or a refusal in place of a late one. See `late_response.ts`. */
function unlessLate(
  handle: () => Response | Promise<Response>,
  route: Route,
  admitted: AdmittedRequest,
  method: string,
): Response | Promise<Response> {
  const refuse = (err?: unknown): Response => responseOf(refuseLate(route, err), method);
  const check = (response: Response): Response => {
    // Bun's handlers return nothing after an upgrade to a WebSocket.
    if (!isWithheld(admitted, response?.status)) return response;
    response.body?.cancel().catch(() => {});
    return refuse();
  };
  // Some frameworks let a handler throw its response, such as the redirect after a POST.
  const checkThrown = (thrown: unknown): Response => {
    if (!isWithheld(admitted, Object(thrown).status)) throw thrown;
    return refuse(thrown);
  };
  try {
    const result = handle();
    return isPromise(result) ? Promise.resolve(result).then(check, checkThrown) : check(result);
  } catch (thrown) {
    return checkThrown(thrown);
  }
}

/** Ends a write once its response is complete. If it is guarded, the body breaks off at its first late part. */
function followWrite(
  result: Response | Promise<Response>,
  route: Route,
  admitted: AdmittedRequest,
  guards: boolean,
): Promise<Response> {
  const follow = (response: Response): Response | Promise<Response> =>
    followBody(response, {
      check(): void {
        if (guards && isWithheld(admitted, response.status)) throw new Error(refuseLate(route).body);
      },
      onEnd: () => admitted.end(),
      patience: route.scope.times.patience,
    });
  return Promise.resolve(result).then(follow);
}

function refuseLate({ scope, name }: Route, err?: unknown): ReturnType<Router["refuse"]> {
  return routerOf(scope).refuse({ reason: "late", err }, name);
}
