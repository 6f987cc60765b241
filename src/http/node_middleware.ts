/**
 * Routes the requests of Express, Fastify and `node:http`.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import type { IncomingMessage, ServerResponse } from "node:http";
import { SYSTEM_CLOCK } from "../base/clock.ts";
import type { AdmittedRequest } from "../host/http/request_gate.ts";
import { grantWishes } from "./keep_alive.ts";
import { guardResponse, isGuarded } from "./late_response.ts";
import { isAdmitted, markAdmitted } from "./lead_of.ts";
import {
  announcesBody,
  type Answer,
  breakOff,
  byName,
  type Incoming,
  isSmallBody,
  listOf,
  mayHaveBody,
  sendHead,
  socketOf,
} from "./message.ts";
import { ROUTE } from "./options.ts";
import { asBelieved } from "./proxy_headers.ts";
import { BODY_READ_TOO_EARLY, NO_SHARD } from "./refusals.ts";
import type { Route } from "./route.ts";
import { routerOf } from "./router.ts";

/**
 * Calls `next` on the leader. On a follower, it forwards the request and sends the response itself. The parameter types
 * are structural, so you need neither `@types/node` nor `@types/express`.
 *
 * @param request The `IncomingMessage` of `node:http`, or Fastify's request, so that its `trustProxy` applies.
 * @param response The `ServerResponse`, or Fastify's reply.
 * @param next Handles the request.
 */
export type LeaderMiddleware = (
  request: { readonly rawHeaders: readonly string[] } | { readonly raw: { readonly rawHeaders: readonly string[] } },
  response: { readonly writableEnded: boolean } | { readonly raw: { readonly writableEnded: boolean } },
  next: () => void,
) => void;

/** Creates middleware. `routeOf` returns each request's route, or undefined for a 404. */
export function routedMiddleware(
  routeOf: (request: object, response: object) => Route | undefined,
  hold: number,
): LeaderMiddleware {
  grantWishes();
  return (givenRequest, givenResponse, next) => {
    const request = rawOf<IncomingMessage>(givenRequest);
    const response = rawOf<ServerResponse>(givenResponse);
    if (!("rawHeaders" in Object(request))) throw ROUTE.wrongType("request", "a request of node:http", givenRequest);
    ROUTE.callable("next", next);
    const route = routeOf(givenRequest, givenResponse);
    if (route === undefined) return send(NO_SHARD, response);
    const { scope } = route;
    const gate = route.gate();
    if (isAdmitted(request, gate)) return next();
    const run = (admitted: AdmittedRequest): void => {
      markAdmitted(request, admitted);
      if (request.readableDidRead) scope.warnOnce(BODY_READ_TOO_EARLY);
      if (isGuarded(admitted, request.method)) {
        guardResponse(response, admitted, () => routerOf(scope).refuse({ reason: "late" }, route.name));
      }
      onEnd(response, scope.times.patience, () => admitted.end());
      if (request.method === "GET") onEventStream(response, () => admitted.end());
      next();
    };
    const admitted = gate?.admit();
    if (admitted !== undefined) return run(admitted);
    const reply = (answer: Answer): void => {
      try {
        send(answer, response);
      } catch (error) {
        // HTTP/2 refuses some headers that HTTP/1.1 allows, and the application could not catch that error.
        response.destroy(error as Error);
      }
    };
    void routerOf(scope).route(route, incomingOf(request, response, givenRequest), hold, { run, reply });
  };
}

/** Returns the stream of `node:http` itself. Fastify's request and reply are no streams, and keep theirs in `raw`. */
function rawOf<Stream>(given: object): Stream {
  return "pipe" in Object(given) ? given as Stream : Object(given).raw ?? given;
}

/**
 * Calls `act` when the handler ends the response, or `patience` ms after the connection has closed. It wraps `end`,
 * because the event `finish` waits for a slow client, and never fires if the client has disconnected.
 */
function onEnd(response: ServerResponse, patience: number, act: () => void): void {
  if (response.writableEnded) return act();
  const { end } = response;
  let hasEnded = false;
  let cancelTimer: (() => void) | undefined;
  response.end = (...given: unknown[]): ServerResponse => {
    hasEnded = true;
    cancelTimer?.();
    act();
    return Reflect.apply(end, response, given);
  };
  onClose(response, () => {
    if (!hasEnded) cancelTimer = SYSTEM_CLOCK.after(patience, act);
  });
}

/** Calls `act` when the response begins as an event stream, which has no end that a hand-over could wait for. */
function onEventStream(response: ServerResponse, act: () => void): void {
  const { writeHead } = response;
  response.writeHead = (...given: unknown[]): ServerResponse => {
    const result = Reflect.apply(writeHead, response, given);
    // `getHeader` does not know the headers that were only passed to `writeHead`.
    const values = [response.getHeader("content-type"), ...Object.values(Object(given.at(-1))).flat()];
    if (values.some((value) => typeof value === "string" && value.startsWith("text/event-stream"))) act();
    return result;
  };
}

function onClose(response: ServerResponse, act: () => void): void {
  if (response.destroyed) act();
  else response.on("close", act);
}

function incomingOf(
  request: IncomingMessage & { readonly originalUrl?: string },
  response: ServerResponse,
  frameworkRequest: object,
): Incoming {
  let hasLeft = false;
  onClose(response, () => hasLeft = true);
  // Earlier middleware runs again on the leader, so forward the headers as the client sent them.
  const headers = listOf(request.rawHeaders);
  const { host, ":authority": authority } = request.headers;
  if (host === undefined && typeof authority === "string") headers.push(["host", authority]);
  const length = request.headers["content-length"];
  // In HTTP/2, no header has to announce a body.
  const hasBody = length !== "0" && (announcesBody(request.headers) || request.httpVersionMajor > 1);
  return {
    method: request.method!,
    target: request.originalUrl ?? request.url!,
    ...asBelieved(headers, frameworkRequest),
    client: socketOf(request),
    hasLeft: () => hasLeft,
    onLeave(act): () => void {
      response.on("close", act);
      return () => response.off("close", act);
    },
    isBodyUsed: () => request.readableDidRead,
    takeBody: () => isSmallBody(length) ? bytesOf(request) : hasBody ? request : undefined,
  };
}

/** `buffer` of `node:stream/consumers` would double the cost of a small request. */
function bytesOf(request: IncomingMessage): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    const add = (chunk: Buffer | string): void => {
      chunks.push(typeof chunk === "string" ? Buffer.from(chunk, request.readableEncoding!) : chunk);
    };
    request.on("data", add).on("error", reject).on("end", () => resolve(Buffer.concat(chunks))).resume();
  });
}

function send({ status, statusText, headers, body }: Answer, response: ServerResponse): void {
  // Earlier middleware may have responded meanwhile, as on a timeout. The hop then ends when that response does.
  if (response.headersSent || response.destroyed) return;
  if (typeof body !== "string") {
    // Earlier middleware ran on the leader too, so remove the headers that it set here. Keep `Connection: close`, which
    // a graceful shutdown sets.
    for (const name of response.getHeaderNames()) if (name !== "connection") response.removeHeader(name);
  }
  for (const [name, value] of Object.entries(byName(headers))) response.setHeader(name, value);
  response.statusCode = status;
  if (statusText && response.req.httpVersionMajor === 1) response.statusMessage = statusText;
  if (typeof body === "string") {
    response.end(body);
    return;
  }
  if (body instanceof Uint8Array) {
    // If `end` wrote the head, it would change the bytes above 127 of a `Content-Disposition`.
    response.writeHead(status).end(body);
    return;
  }
  if (mayHaveBody(response.req.method!, status)) sendHead(response);
  body.on("error", (error) => breakOff(response, error));
  body.pipe(response);
}
