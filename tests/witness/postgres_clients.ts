// deno-lint-ignore-file no-import-prefix
/**
 * The Postgres clients under test. Type-checking this file shows that their own types fit `postgres()`.
 *
 * @module
 */

// @ts-types="npm:@types/pg@8"
import pg from "npm:pg@8";
import postgresJs from "npm:postgres@4";
import type { PostgresClient } from "../../src/witness/postgres.ts";
import { importTested } from "../../support/base/versions.ts";
import { inFullRun } from "../../support/base/full_run.ts";

export { pg, postgresJs };

const defaultsOf = async <Driver>(name: string): Promise<Driver[]> =>
  Object.values(await importTested<{ default: Driver }>(name)).map((module) => module.default);
/** The versions of each driver that this run tests, the latest first. */
export const PG_VERSIONS = await defaultsOf<typeof pg>("pg");
export const POSTGRES_JS_VERSIONS = await defaultsOf<typeof postgresJs>("postgres");

/** A client that is ended on disposal. */
export type Ending<Client> = Client & AsyncDisposable;

/** Makes `await using` end the client. */
export function ending<Client extends { end(): Promise<void> }>(client: Client): Ending<Client> {
  return Object.assign(client, { [Symbol.asyncDispose]: () => client.end() });
}

/** Opens a pool that survives the loss of an idle connection. */
export function openPool(url: string, config: pg.PoolConfig = {}, driver = pg): Ending<pg.Pool> {
  return ending(new driver.Pool({ connectionString: url, ...config }).on("error", () => {}));
}

/** Opens a single connection. */
export async function openClient(url: string, driver = pg): Promise<Ending<pg.Client>> {
  const client = new driver.Client(url).on("error", () => {});
  await client.connect();
  return ending(client);
}

const shout = (value: unknown): string => String(value).toUpperCase();
const transform = { column: { from: shout }, value: { from: shout } };

/** Opens each kind of client. */
export const POSTGRES_CLIENTS: Record<
  string,
  (url: string) => Ending<PostgresClient> | Promise<Ending<PostgresClient>>
> = {
  "pg Pool": (url) => openPool(url),
  "pg Client": (url) => openClient(url),
  "pg Pool with type parsers": (url) => openPool(url, { types: { getTypeParser: () => shout } }),
  "postgres": (url) => ending(postgresJs(url)),
  "postgres with transforms": (url) => ending(postgresJs(url, { transform })),
  ...Object.fromEntries([
    ...PG_VERSIONS.slice(1).map((driver) => ["an older pg Pool", (url: string) => openPool(url, {}, driver)]),
    ...POSTGRES_JS_VERSIONS.slice(1).flatMap((driver) => [
      ["an older postgres", (url: string) => ending(driver(url))],
      ["an older postgres with transforms", (url: string) => ending(driver(url, { transform }))],
    ]),
  ]),
};

/** One client of each library. */
export const LIBRARIES = ["pg Pool", "postgres", ...inFullRun("an older postgres")].map((name) =>
  POSTGRES_CLIENTS[name]!
);

/** Runs statements on a connection of their own. Returns the values of a single one. */
export async function administer(url: string, text: string): Promise<unknown[]> {
  await using client = await openClient(url);
  return (await client.query({ text, rowMode: "array" })).rows?.flat();
}

/** Returns the URL for another role. */
export function asRole(url: string, role: string): string {
  return url.replace("postgres@", `${encodeURIComponent(role)}@`);
}

/** Makes each connection of a pool, and of its copies, call `onResult` with a statement that the server has answered. */
export function watching<Pool extends pg.Pool>(pool: Pool, onResult: (text: string) => unknown): Pool {
  return pool.on("connect", (client) => {
    const send = client.query.bind(client);
    const query = async (config: pg.QueryConfig): Promise<unknown> => {
      const result = await send(config);
      onResult(config.text);
      return result;
    };
    Object.assign(client, { query });
  });
}
