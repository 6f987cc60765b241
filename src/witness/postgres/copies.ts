/**
 * Connects with the settings of the application's client, or else through that client.
 *
 * @module
 */

import { setTimeout } from "node:timers";
import { codeOf } from "../../base/error_code.ts";
import { hasMethods } from "../clients.ts";
import { exportsOf } from "../connection/drivers.ts";
import { importPackage } from "../connection/import_package.ts";
import {
  BORROWING_TIME,
  CONNECTING_TIME,
  type Connector,
  ignore,
  inLoginTime,
  LateLoginError,
  type Owner,
  sharingWarning,
  tryOpening,
} from "../connection/link.ts";
import { reasonOf } from "../connection/reason.ts";
import type { TableOptions } from "../connection/table_options.ts";
import type { StoreOptions } from "../proofs/store_options.ts";
import { type OpenQuery, type PostgresClient, type Query, sharedQueries } from "./client.ts";
import { SQLSTATE } from "./errors.ts";
import { copyPgPool, isPgPool } from "./pg_pool.ts";
import { isPostgresJs, openPostgresJs } from "./postgres_js.ts";
import { tableConnector } from "./table.ts";
import { parametersOfClient } from "./url_schema.ts";

/** How poolers say that they have no free connection. */
const POOLER_IS_FULL = /no more connections|max[ _]?client|too many/iu;
const SERVER_IS_FULL = sharingWarning(
  "the server has no free connection for it, or is slow to give one",
  "Leave at least one of the server's connections free for each member",
);

/** Returns the way to load the connector, or throws a TypeError. The options are validated. */
export function postgresCopies(client: PostgresClient, options: StoreOptions & TableOptions): () => Promise<Connector> {
  const share = sharedQueries(client);
  return async () => {
    const copy = await copierOf(client, options.driver);
    const parameters = parametersOfClient(client);
    if (typeof copy === "string") {
      return {
        ...tableConnector(share, options, parameters),
        advice: () => sharingWarning(copy),
      };
    }
    return tableConnector(copyOrBorrow(copy, share), options, parameters);
  };
}

/** The application's pool may have taken the last connection. A server then refuses, and a pooler may let the copy wait. */
function copyOrBorrow(copy: OpenQuery, share: OpenQuery): OpenQuery {
  let isAsking = false;
  let lateCopies = 0;
  return async (owner) => {
    try {
      // This comes before the limit of the login itself.
      return await tryOpening(owner, (own) => inLoginTime(answering(copy, own), 0.9 * CONNECTING_TIME));
    } catch (error) {
      const isFull = codeOf(error) === SQLSTATE.noConnection || POOLER_IS_FULL.test(reasonOf(error));
      if (isAsking || owner.closed.aborted || !(isFull || error instanceof LateLoginError)) throw error;
      isAsking = true;
      const query = await answering(share, owner).finally(() => isAsking = false);
      // Each further late copy holds up the calls again.
      setTimeout(owner.onLost, BORROWING_TIME * (isFull ? 1 : ++lateCopies)).unref();
      owner.warn(SERVER_IS_FULL);
      return query;
    }
  };
}

async function answering(open: OpenQuery, owner: Owner): Promise<Query> {
  const query = await open(owner);
  await query("SELECT 1", [], owner.closed);
  return query;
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
