/**
 * Converts a `Request` for forwarding, and the answer into a `Response`.
 *
 * @module
 */

import type { IncomingMessage } from "node:http";
import type { Readable } from "node:stream";
import { onAbort } from "../base/abort.ts";
import { builtin } from "../base/builtin.ts";
import { IS_DENO } from "../base/runtime.ts";
import { isWrite } from "./late_response.ts";
import {
  type Answer,
  byName,
  type Client,
  type HeaderList,
  type Incoming,
  isSmallBody,
  mayHaveBody,
  socketOf,
} from "./message.ts";

/** The highest `idleTimeout` that Bun accepts, in seconds. */
const MAX_IDLE_SECONDS = 255;

/**
 * The time for which `Bun.serve` lets a client's connection idle. Only the leader's handler knows whether it lifts that
 * limit. So a follower has none while it waits for the leader, whose own limit ends the upstream connection.
 */
export interface IdleLimit {
  lift(): void;
  /** Sets a limit again, or Bun would keep a silent client for ever. It is the highest, as Bun does not tell its own. */
  restore(): void;
}

/** Returns the request's idle limit, if Bun's server is among the handler's further arguments. */
export function idleLimitOf(request: Request, rest: readonly unknown[]): IdleLimit | undefined {
  const server = rest.map(Object).find((given) => "requestIP" in given && typeof given.timeout === "function");
  return server && { lift: () => server.timeout(request, 0), restore: () => server.timeout(request, MAX_IDLE_SECONDS) };
}

/** The argument that a server gives its handler after the request. In Hono, it is `c.env`. */
interface ServerArgument {
  /** From Hono's Node adapter. */
  readonly incoming?: IncomingMessage;
  /** From `Deno.serve`. */
  readonly remoteAddr?: { readonly hostname?: string; readonly port?: number };
  /** From `Bun.serve`. */
  requestIP?(request: Request): { readonly address: string; readonly port: number } | null;
}

/**
 * Returns the request's connection, if the server's argument is among the handler's. A Unix socket has no port. Another
 * argument may be a client's JSON, so each check asks for something that JSON cannot make.
 */
export function clientOf(request: Request, rest: readonly unknown[]): Client | undefined {
  for (const given of rest.map<ServerArgument>(Object)) {
    if (typeof given.incoming?.pipe === "function") return socketOf(given.incoming);
    if (typeof given.requestIP === "function") {
      const { address, port } = given.requestIP(request) ?? {};
      return port ? `${address} ${port}` : undefined;
    }
    if (IS_DENO && "remoteAddr" in given && !Object.hasOwn(given, "remoteAddr")) return addressInDeno(given);
  }
  return undefined;
}

function addressInDeno(info: ServerArgument): string | undefined {
  try {
    const { hostname, port } = info.remoteAddr ?? {};
    return port ? `${hostname} ${port}` : undefined;
  } catch {
    // The handler has responded, and passes a copy of its request on in the background.
    return undefined;
  }
}

export function incomingOf(request: Request, client: Client | undefined, idleLimit?: IdleLimit): Incoming {
  const { url, method } = request;
  const headers: HeaderList = [];
  request.headers.forEach((value, name) => headers.push([name, value]));
  if (!request.headers.has("host")) headers.push(["host", new URL(url).host]);
  return {
    method,
    // `URL` would normalize the target, which breaks a signature over it. Deno lets raw UTF-8 through.
    target: url.replace(/^[^/]*\/\/[^/]*/u, "").replace(/\P{ASCII}+/gu, encodeURI),
    headers,
    client,
    // Deno prints a warning when `request.signal` is read.
    hasLeft: () => !IS_DENO && request.signal.aborted,
    onLeave: (act) => IS_DENO ? () => {} : onAbort(request.signal, act),
    isBodyUsed: () => request.bodyUsed,
    takeBody(): Promise<Uint8Array> | Readable | undefined {
      idleLimit?.lift();
      const length = request.headers.get("content-length");
      // A look at `body` would make a stream of it.
      if (isWrite(method) && isSmallBody(length)) return request.arrayBuffer().then((bytes) => new Uint8Array(bytes));
      return length === "0" || request.body === null ? undefined : readableOf(request.body);
    },
  };
}

export function responseOf({ body, ...head }: Answer, method: string, idleLimit?: IdleLimit): Response {
  idleLimit?.restore();
  if (typeof body === "string") return new Response(body, head);
  if (body instanceof Uint8Array) return new Response(mayHaveBody(method, head.status) ? body : null, head);
  if (byName(head.headers)["content-length"] === "0" || !mayHaveBody(method, head.status)) {
    body.resume();
    return new Response(null, head);
  }
  if (!head.headers.some(([, value]) => /\P{ASCII}/u.test(value))) return new Response(streamOf(body, idleLimit), head);
  // Hono's Node adapter calls `flushHeaders`, which changes the bytes above 127. It does not if `body` has been read
  // from the response, and has a chunk ready.
  const response = new Response(streamOf(body, idleLimit, new Uint8Array()), head);
  void response.body;
  return response;
}

/**
 * Hides the encodings that the client accepts from this member's middleware, once the request has been forwarded. The
 * same middleware has run on the leader. Here Hono's `compress()` would hold back a stream that it has let pass there,
 * because the handler's `Transfer-Encoding` does not outlast the hop.
 */
export function skipCompression(request: Request): void {
  if (!request.headers.has("accept-encoding")) return;
  // In Deno, a request's own headers are immutable.
  const headers = new Headers(request.headers);
  headers.delete("accept-encoding");
  Reflect.defineProperty(request, "headers", { value: headers, configurable: true });
}

function readableOf(stream: ReadableStream<Uint8Array>): Readable {
  const reader = stream.getReader();
  return new (builtin("node:stream").Readable)({
    read(): void {
      reader.read().then(({ done, value }) => this.push(done ? null : value), (error) => this.destroy(error));
    },
  });
}

/** Reads only on demand. In some runtimes, `Readable.toWeb` buffers thousands of chunks for a slow client. */
function streamOf(readable: Readable, idleLimit?: IdleLimit, first?: Uint8Array): ReadableStream<Uint8Array> {
  const chunks = readable[Symbol.asyncIterator]();
  return new ReadableStream({
    start(controller): void {
      if (first !== undefined) controller.enqueue(first);
    },
    async pull(controller): Promise<void> {
      idleLimit?.lift();
      const { done, value } = await chunks.next();
      idleLimit?.restore();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel(): void {
      readable.destroy();
    },
  });
}
