/**
 * The HTTP server.
 *
 * Both Deno and Node use `node:http` behind Hono's adapter, which applies backpressure for slow clients in both
 * runtimes.
 *
 * @module
 */

import { once } from "node:events";
import { Server } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { Socket } from "node:net";
import process from "node:process";
import { createAdaptorServer, type Http2Bindings, type HttpBindings } from "@hono/node-server";
import { IS_WINDOWS } from "../base/builtin.ts";
import { codeOf } from "../base/error_code.ts";
import { clientOf, PerClient } from "./client.ts";
import type { HttpAddress } from "./http_address.ts";
import { formatHttpAddress } from "./http_address.ts";
import { CONNECTION_LIMITS } from "./limits.ts";

/** A listening server. */
export interface Listening {
  /** The bound `host:port`, with the actual port if 0 was requested. */
  readonly address: string;
  /** Closes all connections and resolves once the server has stopped. */
  close(): Promise<void>;
}

/** The drain timeout on close and its polling interval, in ms. */
const DRAIN = { maxWait: 500, step: 20 } as const;

/** Whether a socket on "::" also accepts IPv4. Windows needs an option for that, which Deno does not set. */
const HAS_DUAL_STACK = !(IS_WINDOWS && "deno" in process.versions);

/** Handles a request. `client` comes from {@linkcode clientOf}. */
export type Answer = (request: Request, client: string) => Response | Promise<Response>;

/** Starts the server. Rejects with an actionable error if the address cannot be bound. */
export async function listen(answer: Answer, address: HttpAddress): Promise<Listening> {
  const { connections, connectionsPerClient, ...serverOptions } = CONNECTION_LIMITS;
  const fetch = async (request: Request, { incoming }: HttpBindings | Http2Bindings): Promise<Response> => {
    const response = await answer(request, clientOf(incoming.socket.remoteAddress));
    // Prevent MIME sniffing.
    response.headers.set("x-content-type-options", "nosniff");
    return response;
  };
  // `hostname` is the fallback for HTTP/1.0 requests without a Host header.
  const server = createAdaptorServer({ fetch, hostname: "localhost", overrideGlobalObjects: false, serverOptions });
  server.maxConnections = connections;
  const perClient = new PerClient(connectionsPerClient);
  server.on("connection", (socket: Socket) => {
    const client = clientOf(socket.remoteAddress);
    if (perClient.add(client)) socket.once("close", () => perClient.remove(client));
    else socket.destroy();
  });
  await bind(server, address).catch((error: Error) => Promise.reject(explain(error, address)));
  // A failure to accept one connection must not end the process.
  server.on("error", () => {});
  const bound = server.address();
  const port = typeof bound === "object" && bound !== null ? bound.port : address.port;
  return {
    address: formatHttpAddress({ ...address, port }),
    close: () => close(server),
  };
}

async function bind(server: ReturnType<typeof createAdaptorServer>, address: HttpAddress): Promise<void> {
  const bindTo = (host: string): Promise<unknown> => once(server.listen(address.port, host), "listening");
  try {
    await bindTo(address.isDualStack && HAS_DUAL_STACK ? "::" : address.host);
  } catch (error) {
    // Fall back to IPv4 after any error, because systems without IPv6 fail in various ways. The exception is a port
    // that is in use: that is reported, instead of silently serving only IPv4.
    if (!address.isDualStack || codeOf(error) === "EADDRINUSE") throw error;
    await bindTo(address.host);
  }
}

/** Closes the server after briefly draining in-flight responses. */
async function close(server: ReturnType<typeof createAdaptorServer>): Promise<void> {
  const closed = new Promise<true>((resolve) => server.close(() => resolve(true)));
  for (let waited = 0; waited < DRAIN.maxWait; waited += DRAIN.step) {
    if (server instanceof Server) server.closeIdleConnections();
    if (await Promise.race([closed, sleep(DRAIN.step)])) return;
  }
  if (server instanceof Server) server.closeAllConnections();
  await closed;
}

function explain(error: Error, address: HttpAddress): Error {
  const reason = codeOf(error) === "EADDRINUSE" ? 'the address is in use; choose another with "--http"' : error.message;
  return new Error(`Cannot serve HTTP on ${formatHttpAddress(address)}: ${reason}`, { cause: error });
}
