/**
 * Opens one connection of the package `postgres`.
 *
 * @module
 */

import { connect, type Socket } from "node:net";
import { onAbort } from "../../base/abort.ts";
import { destroySoon, ignore, type Owner } from "../connection/link.ts";
import { type PostgresJsClient, type Query, throughPostgresJs } from "./client.ts";

type Instance = PostgresJsClient & {
  readonly options: { connect_timeout: number };
  end(options: object): Promise<void>;
};

/** The default export of the package. */
export type PostgresJsDriver = (urlOrOptions: string | object, options?: object) => Instance;

/** What an instance has made of its URL and options. */
interface ParsedOptions {
  readonly host: readonly string[];
  readonly port: readonly number[];
  readonly path?: string | false;
}

/** The driver's option `socket`, which opens the TCP connection. Only version 4 passes the host and the port. */
type OpenSocket = (options: ParsedOptions, host?: string, port?: number) => Socket | Promise<Socket>;

/** Whether these are the exports of the package. */
export function isPostgresJs(driver: unknown): driver is PostgresJsDriver {
  return typeof driver === "function" && "PostgresError" in driver && "toCamel" in driver;
}

/**
 * Connects an instance that `create` makes with the given options. It holds no socket or timer that keeps the process
 * alive.
 */
export async function openPostgresJs(
  create: (options: object) => Instance,
  { closed, onLost, connectingTime }: Owner,
  open: OpenSocket = inTurn(closed, connectingTime),
): Promise<Query> {
  let sockets = 0;
  let isReady = false;
  const socket: OpenSocket = async (options, ...target) => {
    // Refuse to reconnect, which the driver would do at once and forever. Before the first success, allow two attempts
    // for each host, which the driver needs to choose among several.
    if (closed.aborted || isReady || ++sockets > 2 * options.host.length) throw new Error("the connection has ended");
    const opened = await open(options, ...target);
    opened.unref?.();
    onAbort(closed, () => destroySoon(opened));
    return opened;
  };
  const sql = create({
    socket,
    max: 1,
    connect_timeout: connectingTime / 1000,
    // If the server is full, version 4 tries again, and gives the server's reason only once `connect_timeout` has passed.
    // It asks for the backoff just before it checks that.
    backoff(): number {
      sql.options.connect_timeout = -1;
      return 0;
    },
    idle_timeout: null,
    max_lifetime: null,
    // The driver does not await its query for the types. If a close failed that query, the unhandled rejection would
    // end the process.
    fetch_types: false,
    // By default notices go to standard output.
    onnotice: ignore,
    onclose: () => isReady && onLost(),
  });
  onAbort(closed, () => void sql.end({ timeout: 0 }).catch(ignore));
  const query = throughPostgresJs(sql);
  await query("SELECT 1", [], closed);
  isReady = true;
  return query;
}

/** Returns the default for the option `socket`. It tries the hosts in turn, unless the driver names one. */
function inTurn(closed: AbortSignal, connectingTime: number): OpenSocket {
  let turn = 0;
  const open: OpenSocket = (options, wantedHost, wantedPort) => {
    const index = turn++ % options.host.length;
    const host = wantedHost ?? options.host[index];
    const port = wantedPort ?? options.port[index] ?? 0;
    const socket = options.path ? connect(options.path) : connect({ host, port, noDelay: true });
    const giveUp = (): unknown => socket.connecting && socket.destroy(new Error("connect ETIMEDOUT"));
    return new Promise<Socket>((resolve, reject) => {
      // Version 3 reads the server's name for TLS from the socket's `host`.
      socket.unref().on("error", reject).once("connect", () => resolve(Object.assign(socket, { host, port })));
      socket.setTimeout(connectingTime, giveUp);
      onAbort(closed, giveUp);
    }).catch((error) => {
      // Try the next host here, because version 3 would not.
      if (wantedHost !== undefined || closed.aborted || turn >= options.host.length) throw error;
      return open(options);
    });
  };
  return open;
}
