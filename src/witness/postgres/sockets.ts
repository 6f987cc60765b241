/**
 * Opens the sockets of an instance of the package `postgres`, whose version 3 cannot let an idle process end.
 *
 * @module
 */

import { connect, type Socket } from "node:net";
import { CONNECTING_TIME } from "../connection/link.ts";

/** What an instance has made of its URL and options. */
export interface ParsedOptions {
  readonly host: readonly string[];
  readonly port: readonly number[];
  readonly path?: string | false;
  readonly socket?: OpenSocket;
}

/** The option `socket`. Only version 4 says which server it wants. */
export type OpenSocket = (options: ParsedOptions, host?: string, port?: number) => Socket | Promise<Socket>;

/** Returns the options with which an instance holds neither a socket nor a timer that keeps the process alive. */
export function unheldOptions(open: OpenSocket = inTurn()): object {
  const socket: OpenSocket = async (...target) => {
    const opened = await open(...target);
    // An application's own socket may be any stream.
    opened.unref?.();
    return opened;
  };
  // Nobody awaits the query for the types, so its failure at a close would end the process.
  return { socket, idle_timeout: null, max_lifetime: null, fetch_types: false };
}

function inTurn(): OpenSocket {
  let turn = 0;
  return (options, wantedHost, wantedPort) => {
    const index = turn++ % options.host.length;
    const host = wantedHost ?? options.host[index];
    const port = wantedPort ?? options.port[index] ?? 0;
    const socket = options.path ? connect(options.path) : connect({ host, port, noDelay: true });
    return new Promise((resolve, reject) => {
      // Version 3 takes the name for TLS from the socket.
      socket.unref().on("error", reject).once("connect", () => resolve(Object.assign(socket, { host, port })));
      socket.setTimeout(CONNECTING_TIME, () => socket.connecting && socket.destroy(new Error("connect ETIMEDOUT")));
    });
  };
}
