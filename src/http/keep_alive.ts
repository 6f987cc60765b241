/**
 * How a follower and a leader agree on what happens to their connection after a response. This file is the leader's side.
 *
 * The side that closes first keeps the connection in TIME_WAIT for a minute. On a follower, that blocks a port, so the
 * leader should close first. If the follower is to reuse the connection instead, the leader must not close it just as
 * the next request is on its way. So the follower states its _wish_, and reuses only a connection that the leader has
 * _confirmed_. A leader of 0.16.0, or a server without a wrapper, confirms none.
 *
 * @module
 */

import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { setImmediate, setTimeout } from "node:timers";
import { builtin } from "../base/builtin.ts";
import { SYSTEM_CLOCK } from "../base/clock.ts";

/** Carries the wish and the follower's port, as in "keep 41234". In a response, it is the confirmation. */
export const WISH_HEADER = "x-democracy-hop-connection";

/**
 * - "keep": let this connection idle between requests.
 * - "keep-if-read": the same, for an upload. If a large body is left unread, Hono may close the connection, and Deno's
 *   `node:http` stops reading from it.
 * - "close": close it after an upload. `Connection: close` would cut off a body that is read after an early response.
 */
export type Wish = "keep" | "keep-if-read" | "close";

/** A follower sends a request within this many ms of the previous one on that connection, or never. */
export const MAX_REUSE_GAP = 1000;
/** The ms for which a leader expects that next request. It allows for the way there. */
const LINGER = 2 * MAX_REUSE_GAP;

const confirmed = new WeakMap<Socket, ConfirmedSocket>();
let isSubscribed = false;

/** Grants the wishes in all `node:http` servers of this thread. Only this channel shows the socket behind a `Request`. */
export function grantWishes(): void {
  if (isSubscribed) return;
  isSubscribed = true;
  builtin("node:diagnostics_channel").subscribe("http.server.request.start", (message) => {
    const { request, response } = message as { request: IncomingMessage; response: ServerResponse };
    confirmed.get(request.socket)?.noteRequest(response);
    const header = request.headers[WISH_HEADER];
    if (typeof header === "string") grant(header, request, response);
  });
}

function grant(header: string, request: IncomingMessage, response: ServerResponse): void {
  const { socket } = request;
  const [wish, port] = header.split(" ");
  // Otherwise this is the connection of a proxy, which expects neither a 102 nor a close that no header has announced.
  const isDirect = Number(port) === socket.remotePort;
  const confirm = (): void => {
    if (!confirmed.has(socket)) confirmed.set(socket, new ConfirmedSocket(socket, response));
    // After a `setHeader`, `writeHead` would treat the handler's headers differently.
    response.writeProcessing();
  };
  if (wish === "keep" && isDirect) return confirm();
  request.once("end", () => {
    if (!response.headersSent) {
      if (wish === "keep-if-read" && isDirect) confirm();
      else response.shouldKeepAlive = false;
    } else if (isDirect) {
      builtin("node:stream").finished(response, () => socket.end());
    }
  });
}

/**
 * Confirms a wish to keep the connection in a response of `Deno.serve` or `Bun.serve`. They let a connection idle for
 * longer than `LINGER`, announce a close, and give the handler no socket.
 */
export function confirmIn(response: Response): Response {
  try {
    response.headers.set(WISH_HEADER, "keep");
  } catch {
    // The headers of a redirect or a result of `fetch` are immutable. The follower then opens another connection.
  }
  return response;
}

/**
 * Puts off a `destroy` between two requests, until the follower's next request has been answered or can no longer come.
 * Three such calls would otherwise fail a request that is on its way:
 *
 * - Express's, just after the response, if the handler then throws
 * - that of `server.close()`
 * - that of `keepAliveTimeout`, whose timer runs before a thread that was blocked reads again
 */
class ConfirmedSocket {
  #response: ServerResponse;
  #requestedAt = SYSTEM_CLOCK.now();
  #isEnding = false;

  constructor(socket: Socket, response: ServerResponse) {
    this.#response = response;
    const { destroy } = socket;
    socket.destroy = (...given): Socket => {
      const latest = this.#response;
      if (given[0] || !latest.writableEnded || !socket.readable || !socket.writable) {
        return destroy.apply(socket, given);
      }
      this.#isEnding = true;
      // The immediate lets the server read what has arrived.
      const end = (): void => void setImmediate(() => this.#response === latest && destroy.call(socket));
      setTimeout(end, Math.max(1, this.#requestedAt + LINGER - SYSTEM_CLOCK.now())).unref();
      return socket;
    };
  }

  noteRequest(response: ServerResponse): void {
    this.#response = response;
    this.#requestedAt = SYSTEM_CLOCK.now();
    if (this.#isEnding) response.shouldKeepAlive = false;
  }
}
