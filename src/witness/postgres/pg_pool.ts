/**
 * Opens one connection of the package `pg`. It uses a `Pool` of size one and not a `Client`, because only a pool runs
 * the hooks that the application may have put in the pool's options.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { driverClassOf } from "../clients.ts";
import { destroySoon, ignore, inLoginTime, type OnDestination, type Owner } from "../connection/link.ts";
import { outsideTransaction, type PgClient, type PooledConnection, type Query } from "./client.ts";
import { hasDatadogConnect } from "./datadog.ts";
import { type ClientInternals, destinationOf } from "./destination.ts";

/** The members of `pg.Pool` that this file uses, including a private one. */
export interface PgPool extends PgClient {
  readonly options: { readonly max: number; readonly password?: unknown };
  readonly Client: { readonly prototype: object };
  readonly _clients?: readonly ClientInternals[];
  on(event: string, listener: (...values: unknown[]) => void): unknown;
  emit(event: string, ...values: unknown[]): unknown;
  end(): Promise<void>;
}

type PoolClass = new (options: object, Client: unknown) => PgPool;

/**
 * The events that a copy forwards to the application's pool. Its listeners may prepare a connection, as by setting a
 * role, or count connections.
 */
const POOL_EVENTS = ["connect", "acquire", "release", "remove"];

/**
 * Whether the client is a `pg.Pool` that can be copied. If the application has replaced `connect` or `newClient`, it
 * may set up its connections in a way that a copy would miss.
 */
export function isPgPool(client: unknown): client is PgPool {
  const { connect, newClient, options, Client } = Object(client);
  const base = driverClassOf<PoolClass>(client, "newClient");
  return base !== undefined && base.prototype.newClient === newClient &&
    (base.prototype.connect === connect || hasDatadogConnect(client as PgPool, base.prototype)) &&
    typeof options?.max === "number" &&
    typeof Client?.prototype?.unref === "function";
}

/** The `application_name` of the witness's connection, unless the application has set one. */
export const APPLICATION_NAME = "democracy";

/** The options of a pool that keeps one connection, and lets the process end. */
export const POOL_OF_ONE = {
  max: 1,
  min: 0,
  connectionTimeoutMillis: 0,
  idleTimeoutMillis: 0,
  // No timeout in the client, which would give up on a statement that the server still runs.
  query_timeout: 0,
  maxUses: Infinity,
  maxLifetimeSeconds: 0,
  allowExitOnIdle: true,
} as const;

/** Opens the connection of a new pool that was made with {@linkcode POOL_OF_ONE}. */
export async function openPgPool(
  pool: PgPool,
  { closed, onLost }: Owner,
  onDestination?: OnDestination,
): Promise<Query> {
  pool.on("error", ignore);
  const connecting = pool.connect();
  // Keep hold of the client to destroy its socket later. After a failed login, the pool forgets it with the socket
  // open.
  const [first] = pool._clients ?? [];
  const socket = first?.connection?.stream;
  if (onDestination !== undefined) socket?.once?.("connect", () => onDestination(destinationOf(pool, first!, socket)));
  onAbort(closed, () => {
    // Take back the report of which server was reached, because the next connection may use other settings and reach
    // another server.
    onDestination?.(undefined);
    Promise.resolve(pool.end()).catch(ignore);
    destroySoon(first?.connection?.stream);
  });
  const connection = await inLoginTime(connecting) as PooledConnection;
  connection.on("error", onLost);
  // Release the connection but go on using it. Nobody else uses this pool, and the application's listeners would take a
  // connection that is never released for a leak.
  connection.release(false);
  return (text, values) =>
    outsideTransaction(connection, text, values).catch((error) => {
      // A FATAL error ends the connection, but the socket closes only a little later. Report the loss at once, or the
      // next call could still get this connection.
      if (Object(error).severity === "FATAL") onLost();
      throw error;
    });
}

/** Connects with the present options and listeners of the application's pool. */
export function copyPgPool(pool: PgPool, owner: Owner): Promise<Query> {
  const Pool = driverClassOf<PoolClass>(pool, "newClient")!;
  // The password is copied by name, because it is not enumerable in `pool.options`.
  const copy = new Pool({
    fallback_application_name: APPLICATION_NAME,
    ...pool.options,
    password: pool.options.password,
    ...POOL_OF_ONE,
  }, pool.Client);
  for (const event of POOL_EVENTS) copy.on(event, (...values) => pool.emit(event, ...values));
  return openPgPool(copy, owner);
}
