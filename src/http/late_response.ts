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
import { byName, type TextAnswer } from "./message.ts";

const SERVER_ERROR = 500;

/** Whether a response with this status must not be sent. */
export function isWithheld(admitted: AdmittedRequest, status: unknown): boolean {
  return typeof status === "number" && status < SERVER_ERROR && admitted.isLate;
}

/**
 * Sends the result of `refuse` in place of a late response of `node:http`, and discards what the handler writes. It
 * waits for the handler's own attempt to respond. An earlier response would make the handler's `setHeader` throw, which
 * can end the process.
 */
export function guardResponse(response: ServerResponse, admitted: AdmittedRequest, refuse: () => TextAnswer): void {
  if (response.headersSent) return;
  const { writeHead, write, end } = response;
  // Those of earlier middleware, such as CORS headers, stay.
  const earlierHeaders = response.getHeaderNames();
  let state: "unsent" | "sent" | "withheld" = "unsent";

  const withhold = (): void => {
    state = "withheld";
    const { status, headers, body } = refuse();
    const isHttp1 = response.req.httpVersionMajor === 1;
    // After `writeHead`, the status cannot change. Without an error, HTTP/2 would end the response as a success.
    if (response.headersSent) return void response.destroy(isHttp1 ? undefined : new Error(body));
    for (const name of response.getHeaderNames()) {
      if (name !== "connection" && !earlierHeaders.includes(name)) response.removeHeader(name);
    }
    if (isHttp1) response.statusMessage = "";
    Reflect.apply(writeHead, response, [status, { ...byName(headers), "content-length": body.length }]);
    // In HTTP/2, `end(body)` would call the `write` below.
    Reflect.apply(write, response, [body]);
    Reflect.apply(end, response, []);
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
