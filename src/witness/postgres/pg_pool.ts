/**
 * Opens one connection of the package `pg`. A pool of one does that, because it runs the hooks among its options.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { driverClassOf } from "../clients.ts";
import { destroySoon, ignore, inLoginTime, type OnDestination, type Owner } from "../connection/link.ts";
import { outsideTransaction, type PgClient, type PooledConnection, type Query } from "./client.ts";
import { type ClientInternals, destinationOf } from "./destination.ts";

/** A real pool. */
export interface PgPool extends PgClient {
  readonly options: { readonly max: number; readonly password?: unknown };
  readonly Client: { readonly prototype: object };
  readonly _clients?: readonly ClientInternals[];
  on(event: string, listener: (...values: unknown[]) => void): unknown;
  emit(event: string, ...values: unknown[]): unknown;
  end(): Promise<void>;
}

type PoolClass = new (options: object, Client: unknown) => PgPool;

/** Their listeners may prepare a connection, as by setting a role, or count connections. */
const POOL_EVENTS = ["connect", "acquire", "release", "remove"];

/** Whether a copy would be like the pool's own connections. A replaced `connect` or `newClient` may do anything to those. */
export function isPgPool(client: unknown): client is PgPool {
  const { connect, newClient, options, Client } = Object(client);
  const base = driverClassOf<PoolClass>(client, "newClient");
  return base !== undefined && base.prototype.connect === connect && base.prototype.newClient === newClient &&
    typeof options?.max === "number" &&
    typeof Client?.prototype?.unref === "function";
}

/** How the server lists a connection that the application has given no name. */
export const APPLICATION_NAME = "democracy";

/** The options of a pool that keeps one connection, and lets the process end. */
export const POOL_OF_ONE = {
  max: 1,
  min: 0,
  connectionTimeoutMillis: 0,
  idleTimeoutMillis: 0,
  // It would give up on a statement that the server still runs.
  query_timeout: 0,
  maxUses: Infinity,
  maxLifetimeSeconds: 0,
  allowExitOnIdle: true,
} as const;

/** Connects a new pool that has those options. */
export async function openPgPool(
  pool: PgPool,
  { closed, onLost }: Owner,
  onDestination?: OnDestination,
): Promise<Query> {
  pool.on("error", ignore);
  const connecting = pool.connect();
  // The pool forgets a client whose login fails, and leaves its socket open.
  const [first] = pool._clients ?? [];
  const socket = first?.connection?.stream;
  if (onDestination !== undefined) socket?.once?.("connect", () => onDestination(destinationOf(pool, first!, socket)));
  onAbort(closed, () => {
    // The next connection may find other settings.
    onDestination?.(undefined);
    Promise.resolve(pool.end()).catch(ignore);
    destroySoon(first?.connection?.stream);
  });
  const connection = await inLoginTime(connecting) as PooledConnection;
  connection.on("error", onLost);
  // Nobody else takes it from this pool, and the application's listeners should not see a leak.
  connection.release(false);
  return (text, values) =>
    outsideTransaction(connection, text, values).catch((error) => {
      // The socket ends only after this error, and the next call would still get the connection.
      if (Object(error).severity === "FATAL") onLost();
      throw error;
    });
}

/** Connects with the present options and listeners of the application's pool. */
export function copyPgPool(pool: PgPool, owner: Owner): Promise<Query> {
  const Pool = driverClassOf<PoolClass>(pool, "newClient")!;
  // The password is not enumerable.
  const copy = new Pool({
    fallback_application_name: APPLICATION_NAME,
    ...pool.options,
    password: pool.options.password,
    ...POOL_OF_ONE,
  }, pool.Client);
  for (const event of POOL_EVENTS) copy.on(event, (...values) => pool.emit(event, ...values));
  return openPgPool(copy, owner);
}
