/**
 * Withholds a shard's _late_ response: one that its handler begins after the shard was stopped or lost. The shard's
 * `stop` may have saved the state before the handler changed it, so the response must not confirm that change.
 *
 * A status below 500 is replaced, because even a 404 may come from state that `stop` has dropped.
 *
 * @module
 */

import type { ServerResponse } from "node:http";
import type { AdmittedRequest } from "../host/work/request_gate.ts";
import { type Answer, byName } from "./message.ts";

const SERVER_ERROR = 500;

/** Whether a response with this status must not be sent. */
export function isWithheld(admitted: AdmittedRequest, status: number): boolean {
  return status < SERVER_ERROR && admitted.isLate;
}

/**
 * Sends the result of `refuse` in place of a late response of `node:http`, and discards what the handler writes. It
 * waits for the handler's own attempt to respond. An earlier response would make the handler's `setHeader` throw, which
 * can end the process.
 */
export function guardResponse(response: ServerResponse, admitted: AdmittedRequest, refuse: () => Answer): void {
  if (response.headersSent) return;
  const { writeHead, end } = response;
  // Those of earlier middleware, such as CORS headers, stay.
  const earlierHeaders = response.getHeaderNames();
  let state: "unsent" | "sent" | "withheld" = "unsent";

  const withhold = (): void => {
    state = "withheld";
    const { status, headers, body } = refuse();
    // After `writeHead`, the status cannot change, although the client has yet to see it.
    if (response.headersSent) return void response.destroy();
    for (const name of response.getHeaderNames()) {
      if (name !== "connection" && !earlierHeaders.includes(name)) response.removeHeader(name);
    }
    if (response.req.httpVersionMajor === 1) response.statusMessage = "";
    Reflect.apply(writeHead, response, [status, { ...byName(headers), "content-length": (body as string).length }]);
    Reflect.apply(end, response, [body]);
  };

  response.writeHead = (status: number, ...rest: unknown[]): ServerResponse => {
    if (state === "unsent" && isWithheld(admitted, status)) withhold();
    return state === "withheld" ? response : Reflect.apply(writeHead, response, [status, ...rest]);
  };
  for (const method of ["write", "end", "flushHeaders"] as const) {
    const original = response[method];
    response[method] = (...given: unknown[]): never => {
      if (state === "unsent") {
        if (isWithheld(admitted, response.statusCode)) withhold();
        else state = "sent";
      }
      if (state !== "withheld") return Reflect.apply(original, response, given) as never;
      const done = given.at(-1);
      if (typeof done === "function") queueMicrotask(() => done());
      return (method === "end" ? response : true) as never;
    };
  }
}
