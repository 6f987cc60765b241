/**
 * How a follower and a leader agree on what happens to their connection after a response. This file is the leader's side.
 *
 * The side that closes first keeps the connection in TIME_WAIT for a minute. On a follower, that blocks a port, so the
 * leader should close first. If the follower is to reuse the connection instead, the leader must not close it just as
 * the next request is on its way. So the follower states its _wish_, and reuses only a connection that the leader has
 * _confirmed_. A leader of 0.16.0, or one without a wrapper, confirms none.
 *
 * @module
 */

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { setImmediate, setTimeout } from "node:timers";
import { builtin } from "../base/builtin.ts";
import { SYSTEM_CLOCK } from "../base/clock.ts";

/** Carries the wish and the follower's port, as in "keep 41234". For its meaning in a response, see `markResponse`. */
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

/** What `node:http` publishes of a request. */
interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly server: Server;
}

const confirmed = new WeakMap<Socket, ConfirmedSocket>();
let isSubscribed = false;
/** Whether a wish has reached a `node:http` server of this thread. */
let hasNodeServer = false;

/** Grants the wishes in all `node:http` servers of this thread. Only this channel shows the socket behind a `Request`. */
export function grantWishes(): void {
  if (isSubscribed) return;
  isSubscribed = true;
  builtin("node:diagnostics_channel").subscribe("http.server.request.start", (message) => {
    const { request, response } = message as Exchange;
    confirmed.get(request.socket)?.noteRequest(response);
    const header = request.headers[WISH_HEADER];
    if (typeof header === "string") grant(header, message as Exchange);
  });
}

function grant(header: string, { request, response, server }: Exchange): void {
  hasNodeServer = true;
  const { socket } = request;
  const [wish, port] = header.split(" ");
  // Otherwise this is the connection of a proxy, which expects neither a 102 nor a close that no header has announced.
  const isDirect = Number(port) === socket.remotePort;
  const mayKeep = isDirect && server.listening;
  const confirm = (): void => {
    if (!confirmed.has(socket)) confirmed.set(socket, new ConfirmedSocket(socket, response, server));
    // After a `setHeader`, `writeHead` would treat the handler's headers differently.
    response.writeProcessing();
  };
  if (wish === "keep" && mayKeep) return confirm();
  request.once("end", () => {
    if (!response.headersSent) {
      if (wish === "keep-if-read" && mayKeep) confirm();
      else response.shouldKeepAlive = false;
    } else if (isDirect) {
      builtin("node:stream").finished(response, () => socket.end());
    }
  });
}

/**
 * Answers a wish in a response of `Deno.serve` or `Bun.serve`. They let a connection idle for longer than `LINGER`,
 * announce a close, and give the handler no socket. So the mark "keep" confirms the connection.
 *
 * Only a request can make `Deno.serve` close first. So any mark tells the follower to send its further uploads with
 * `Connection: close`. That costs nothing here, because these servers promise no body after the response.
 *
 * @param isKnown Whether the handler has got the server's argument. Otherwise `node:http` may be behind an adapter.
 */
export function markResponse(response: Response, isKnown: boolean): Response {
  if (!isKnown && hasNodeServer) return response;
  try {
    response.headers.set(WISH_HEADER, isKnown ? "keep" : "close");
  } catch {
    // The headers of a redirect or a result of `fetch` are immutable. The follower then closes the connection.
  }
  return response;
}

/**
 * Puts off a `destroy` between two requests, until the follower's next request has been answered or can no longer come.
 * Express destroys the socket just after the response if the handler then throws. So does the timer of
 * `keepAliveTimeout`, which runs before a thread that was blocked reads again. Either would fail a request on its way.
 *
 * A server that closes does not wait, because the next request could be an endless stream.
 */
class ConfirmedSocket {
  readonly #server: Server;
  #response: ServerResponse;
  #requestedAt = SYSTEM_CLOCK.now();
  #isEnding = false;

  constructor(socket: Socket, response: ServerResponse, server: Server) {
    this.#server = server;
    this.#response = response;
    const { destroy } = socket;
    socket.destroy = (...given): Socket => {
      const latest = this.#response;
      if (given[0] || !latest.writableEnded || !socket.readable || !socket.writable) {
        return destroy.apply(socket, given);
      }
      this.#isEnding = true;
      // `close` destroys the idle sockets before it stops listening.
      queueMicrotask(() => server.listening || destroy.call(socket));
      // The immediate lets the server read what has arrived.
      const end = (): void => void setImmediate(() => this.#response === latest && destroy.call(socket));
      setTimeout(end, Math.max(1, this.#requestedAt + LINGER - SYSTEM_CLOCK.now())).unref();
      return socket;
    };
  }

  noteRequest(response: ServerResponse): void {
    this.#response = response;
    this.#requestedAt = SYSTEM_CLOCK.now();
    // `close` spares a connection that is busy, which a follower would go on using.
    if (this.#isEnding || !this.#server.listening) response.shouldKeepAlive = false;
  }
}
