/**
 * An HTTP/1.1 request that never goes through a proxy.
 *
 * It is written on a socket because no client does that in every runtime. `fetch` follows `HTTP_PROXY` in Deno and Bun,
 * and in Node with `NODE_USE_ENV_PROXY`. In Bun 1.2 and 1.3, `node:http` follows it too, whatever its agent.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { connect, isIP, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { onAbort } from "../../base/abort.ts";
import { type ResponseHead, ResponseReader } from "./response_reader.ts";

/** A request without a body. The caller checks that headers have no line breaks. */
export interface DirectRequest {
  readonly method?: "GET" | "POST";
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

/** A whole response. */
export interface DirectResponse extends ResponseHead {
  readonly text: string;
}

/**
 * Resolves with the status, and does not wait for the body. Rejects with the signal's reason or the network's error.
 */
export function directStatus(url: URL, request: DirectRequest): Promise<number> {
  return exchange(url, request, async (response) => (await response.head()).status);
}

/** Resolves with the response, whatever its status. Rejects like {@linkcode directStatus}. */
export function directResponse(url: URL, request: DirectRequest): Promise<DirectResponse> {
  return exchange(url, request, async (response) => {
    const head = await response.head();
    return { ...head, text: await response.text(head) };
  });
}

async function exchange<Result>(
  url: URL,
  { method = "GET", headers, signal }: DirectRequest,
  read: (response: ResponseReader) => Promise<Result>,
): Promise<Result> {
  signal.throwIfAborted();
  const fields = Object.entries({
    host: url.host,
    accept: "*/*",
    "user-agent": "democracy",
    connection: "close",
    ...(method === "POST" && { "content-length": "0" }),
    ...headers,
  }).map(([name, value]) => `${name}: ${value}\r\n`);
  const socket = open(url);
  let stopListening = (): void => {};
  try {
    return await new Promise<Result>((resolve, reject) => {
      stopListening = onAbort(signal, () => reject(signal.reason));
      // With several addresses, the error is an AggregateError without a message.
      socket.on("error", (error) => reject(error instanceof AggregateError ? error.errors[0] : error));
      socket.write(Buffer.from(`${method} ${url.pathname}${url.search} HTTP/1.1\r\n${fields.join("")}\r\n`));
      read(new ResponseReader(socket)).then(resolve, reject);
    });
  } finally {
    stopListening();
    socket.destroy();
  }
}

function open({ protocol, hostname, port }: URL): Socket {
  const host = hostname.replace(/^\[|\]$/gu, "");
  // `localhost` may have two addresses, of which the server listens on one.
  const target = { host, autoSelectFamily: true };
  if (protocol === "http:") return connect({ ...target, port: Number(port || 80) });
  return connectTls({ ...target, port: Number(port || 443), ...(isIP(host) === 0 && { servername: host }) });
}
