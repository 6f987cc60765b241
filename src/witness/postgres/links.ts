/**
 * Opens a client with `pg` or `postgres`.
 *
 * @module
 */

import { type PgClient, type PostgresClient, type PostgresJsClient, queryThrough } from "./client.ts";
import { unheldOptions } from "./sockets.ts";
import { postgresStore } from "./store.ts";
import type { TableOptions } from "../connection/table_options.ts";
import { type Connect, CONNECTING_TIME, type Emitter, ignore, type Link } from "../connection/link.ts";
import type { StoreUrl } from "../connection/store_url.ts";
import { postgresTls, TLS_PARAMETER } from "../connection/tls.ts";

/** The exports of the package `pg`. */
export interface PgDriver {
  readonly Pool: new (options: object) => PgClient & Emitter & { end(): unknown };
}

/** The default export of the package `postgres`. */
export type PostgresJsDriver = (
  urlOrOptions: string | object,
  options?: object,
) => PostgresJsClient & { end(options: object): unknown };

/** A member's calls seldom overlap. */
const POOL_SIZE = 2;
const APPLICATION_NAME = "democracy";

/** The modes to which `uselibpqcompat` gives the weaker meaning of libpq. */
const LIBPQ_MODES = ["prefer", "require", "verify-ca"];

/** Whether these are the exports of the package `postgres`. */
export function isPostgresJs(driver: unknown): driver is PostgresJsDriver {
  return typeof driver === "function" && "PostgresError" in driver && "toCamel" in driver;
}

/** Connects with the package `pg`. */
export function throughPg(pg: PgDriver): Connect {
  return (url, options) => {
    const { host, uselibpqcompat, sslmode = "", sslnegotiation } = url.parameters;
    const tls = postgresTls(url, uselibpqcompat !== "true" || !LIBPQ_MODES.includes(sslmode));
    const pool = new pg.Pool({
      // Beside the parameter, it would take a socket's directory for a part of the database's name.
      connectionString: connectionStringOf(host === undefined ? url : { ...url, host: "localhost" }),
      // It cannot fall back to a plain connection.
      ssl: tls === "prefer" ? { rejectUnauthorized: false } : tls,
      sslnegotiation,
      max: POOL_SIZE,
      connectionTimeoutMillis: CONNECTING_TIME,
      idleTimeoutMillis: 0,
      allowExitOnIdle: true,
      fallback_application_name: APPLICATION_NAME,
    });
    pool.on("error", ignore);
    return postgresLink(pool, options, () => pool.end());
  };
}

/** Connects with the package `postgres`. */
export function throughPostgres(open: PostgresJsDriver): Connect {
  return (url, options) => {
    // Version 3 would send these to the server as settings. It takes a socket's directory only as an option.
    const {
      host = url.host.startsWith("/") ? url.host : undefined,
      port,
      channel_binding,
      require_auth,
      ...parameters
    } = url.parameters;
    const wanted = {
      host,
      port: port ? Number(port) : url.port,
      ssl: postgresTls(url, false),
      sslnegotiation: parameters.sslnegotiation,
      channel_binding,
      require_auth,
    };
    const sql = open(
      connectionStringOf({
        ...url,
        host: host ? "localhost" : url.host,
        parameters,
      }),
      {
        ...Object.fromEntries(Object.entries(wanted).filter(([, value]) => value !== undefined)),
        ...unheldOptions(),
        // Version 3 does not decode the path.
        database: url.database,
        max: POOL_SIZE,
        connect_timeout: CONNECTING_TIME / 1000,
        connection: { application_name: APPLICATION_NAME },
        // By default notices go to standard output, among the events.
        onnotice: ignore,
      },
    );
    return postgresLink(sql, options, () => sql.end({ timeout: 0 }));
  };
}

function postgresLink(client: PostgresClient, options: TableOptions, close: () => unknown): Link {
  return { ...postgresStore(queryThrough(client), options), close };
}

/** Encodes every part, so that no driver can take a piece of the password for something else. */
function connectionStringOf({ user, password, host, port, database, parameters }: StoreUrl): string {
  const encode = encodeURIComponent;
  const login = user === "" && password === "" ? "" : `${encode(user)}:${encode(password)}@`;
  const server = `${host.startsWith("[") ? host : encode(host)}${port === undefined ? "" : `:${port}`}`;
  const query = Object.entries(parameters).filter(([name]) => !TLS_PARAMETER.test(name))
    .map(([name, value]) => `${name}=${encode(value)}`).join("&");
  return `postgres://${login}${server}/${encodeURI(database)}${query === "" ? "" : `?${query}`}`;
}
