/**
 * Reads the queue of a `Pool` of the package `pg`, and makes a spare from its options.
 *
 * @module
 */

import type { PgClient } from "./client.ts";
import { CONNECTING_TIME, ignore } from "../connection/link.ts";
import type { SpareClient } from "./spare.ts";

/** A real pool. */
export interface PgPool extends PgClient {
  readonly options: { readonly max: number; readonly password?: unknown };
  readonly Client: { readonly prototype: object };
  readonly totalCount: number;
  readonly idleCount: number;
  readonly waitingCount: number;
  readonly ending: boolean;
  on(event: string, listener: (...values: unknown[]) => void): unknown;
  emit(event: string, ...values: unknown[]): unknown;
  end(): Promise<void>;
}

type PoolClass = new (options: object, Client: unknown) => PgPool;

/** Their listeners may prepare a connection, as by setting a role, or count connections. */
const POOL_EVENTS = ["connect", "acquire", "release", "remove"];

/** Whether a spare would be like the pool's own connections. A replaced `connect` or `newClient` may do anything to those. */
export function isPgPool(client: unknown): client is PgPool {
  const { connect, newClient, options, Client } = Object(client);
  const base = poolClassOf(client);
  return base !== undefined && base.prototype.connect === connect && base.prototype.newClient === newClient &&
    typeof options?.max === "number" &&
    typeof Client?.prototype?.unref === "function";
}

/** Whether a statement would have to wait for the application's. A pool that has ended refuses it instead. */
export function isFull({ options, totalCount, idleCount, waitingCount, ending }: PgPool): boolean {
  return !ending && waitingCount >= idleCount + options.max - totalCount;
}

/** Opens a spare with the pool's present options and listeners. */
export function pgSpare(pool: PgPool): SpareClient {
  const Pool = poolClassOf(pool) as PoolClass;
  const spare = new Pool({
    ...pool.options,
    // It is not enumerable.
    password: pool.options.password,
    max: 1,
    min: 0,
    connectionTimeoutMillis: CONNECTING_TIME,
    idleTimeoutMillis: 0,
    allowExitOnIdle: true,
  }, pool.Client);
  spare.on("error", ignore);
  for (const event of POOL_EVENTS) spare.on(event, (...values) => pool.emit(event, ...values));
  return { client: spare, close: () => spare.end() };
}

/** Finds the driver's own class, because the constructor of an application's subclass may take anything. */
function poolClassOf(client: unknown): PoolClass | undefined {
  const prototype = Object.getPrototypeOf(client);
  if (prototype === null) return undefined;
  return poolClassOf(prototype) ?? (Object.hasOwn(prototype, "newClient") ? prototype.constructor : undefined);
}
