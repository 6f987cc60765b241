/**
 * Connects with the settings of the application's client, or else through that client.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";
import { hasMethods } from "../clients.ts";
import { exportsOf, importPackage } from "../connection/drivers.ts";
import { type Connector, ignore, sharingWarning, tryOpening } from "../connection/link.ts";
import { reasonOf } from "../connection/reason.ts";
import type { TableOptions } from "../connection/table_options.ts";
import type { StoreOptions } from "../proofs/store_options.ts";
import { type OpenQuery, type PostgresClient, sharedQueries } from "./client.ts";
import { SQLSTATE } from "./errors.ts";
import { copyPgPool, isPgPool } from "./pg_pool.ts";
import { isPostgresJs, openPostgresJs } from "./postgres_js.ts";
import { tableConnector } from "./table.ts";

/** How poolers say that they have no free connection. */
const POOLER_IS_FULL = /no more connections|max[ _]?client|too many/iu;
const SERVER_IS_FULL = sharingWarning(
  "the server has no free connection for it",
  "Leave at least one of the server's connections free for each member",
);

/** Returns the way to load the connector, or throws a TypeError. The options are validated. */
export function postgresCopies(client: PostgresClient, options: StoreOptions & TableOptions): () => Promise<Connector> {
  const share = sharedQueries(client);
  return async () => {
    const copy = await copierOf(client, options.driver);
    if (typeof copy === "string") return { ...tableConnector(share, options), advice: () => sharingWarning(copy) };
    return tableConnector(async (owner) => {
      try {
        return await tryOpening(owner, copy);
      } catch (error) {
        // The application's pool may have taken the last one.
        if (codeOf(error) !== SQLSTATE.noConnection && !POOLER_IS_FULL.test(reasonOf(error))) throw error;
        const query = await share(owner);
        await query("SELECT 1", [], owner.closed);
        owner.warn(SERVER_IS_FULL);
        return query;
      }
    }, options);
  };
}

/** Returns the way to open a connection like the client's, or the reason why there is none. */
async function copierOf(client: PostgresClient, driver: unknown): Promise<OpenQuery | string> {
  if (isPgPool(client)) return (owner) => copyPgPool(client, owner);
  const { options } = Object(client);
  // The package `postgres` takes options that have `shared` as they are, without parsing them again.
  if (typeof client !== "function" || options?.shared === undefined) {
    return hasMethods(client, "escapeLiteral") ? "it was given a single Client" : "it cannot copy this kind of pool";
  }
  const open = exportsOf(driver ?? await importPackage("postgres").catch(ignore));
  // Versions 3 and 4 cannot read each other's options. An unused instance opens nothing.
  if (!isPostgresJs(open) || "stats" in open({ max: 1 }) !== "stats" in client) {
    return 'it cannot load this version of "postgres", which the option "driver" can give';
  }
  const unshared = (): object => ({ ...options, min: 0, parameters: {}, shared: { ...options.shared } });
  return (owner) => openPostgresJs((own) => open({ ...unshared(), ...own }), owner, options.socket);
}
