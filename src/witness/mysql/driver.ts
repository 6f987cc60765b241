/**
 * Opens connections of the package `mysql2`, from a URL or with the settings of the application's client.
 *
 * @module
 */

import { connect, type Socket } from "node:net";
import { onAbort } from "../../base/abort.ts";
import { clientError, driverClassOf, hasMethods } from "../clients.ts";
import { destroySoon, ignore, inLoginTime, type Owner } from "../connection/link.ts";
import type { StoreUrl } from "../connection/store_url.ts";
import { bareHost } from "../connection/tls.ts";
import { mysqlTlsFor } from "./url.ts";

/** A pool or a connection of the package `mysql2` or of `mysql2/promise`. */
export interface MysqlClient {
  /** Marks the client. The witness never calls it. */
  readonly execute: (...values: never[]) => unknown;
  /** Marks the client. The witness never calls it. */
  readonly escapeId: (...values: never[]) => unknown;
}

/** The exports of `mysql2` or of `mysql2/promise`. */
export interface MysqlDriver {
  createPool(options: object): DriverPool & { readonly pool?: DriverPool };
}

/** One connection that only the witness uses. It does not keep the process alive. */
export interface MysqlSession {
  /** Resolves with the rows as arrays, or with the header of a write. */
  query(sql: string): Promise<unknown>;
}

/** Opens a session. */
export type OpenSession = (owner: Owner) => Promise<MysqlSession>;

interface DriverConnection {
  readonly stream: Partial<Socket>;
  connect(done: (error: unknown) => void): void;
  query(sql: string, done: (error: unknown, result: unknown) => void): unknown;
  on(event: "error" | "end", listener: () => void): unknown;
  end(done: () => void): void;
}

interface DriverPool {
  readonly _allConnections?: { get(index: number): DriverConnection | undefined };
  getConnection(done: (error: unknown, connection: DriverConnection) => void): void;
  end(done: () => void): void;
}

type DriverClass<Instance> = new (options: { config: object }) => Instance;

/** Overrides the application's options that would change statements or results. Character set 45 is utf8mb4. */
const SESSION_SETTINGS = {
  charsetNumber: 45,
  connectTimeout: 0,
  debug: false,
  namedPlaceholders: false,
  nestTables: false,
  queryFormat: undefined,
  rowsAsArray: true,
  typeCast: true,
} as const;

/** Returns a function to connect to the server of a URL. */
export function mysqlUrlSource(driver: MysqlDriver, url: StoreUrl): OpenSession {
  const { host = bareHost(url.host) || "localhost", allowPublicKeyRetrieval, enableCleartextPlugin } = url.parameters;
  const port = url.port ?? 3306;
  const isSocket = host.startsWith("/");
  const stream = (): Socket => {
    const socket = isSocket ? connect(host) : connect(port, host).setNoDelay(true).setKeepAlive(true);
    // Set `_host`, the name that TLS checks. For an IP address the driver passes none, and the certificate would be
    // checked against "localhost".
    return isSocket ? socket : Object.assign(socket, { _host: host });
  };
  return async (owner) => {
    const pool = driver.createPool({
      ...SESSION_SETTINGS,
      ...isSocket ? { socketPath: host } : { host, port },
      // Pass these two only if they are set, because older versions of mysql2 warn about options that they do not know.
      ...allowPublicKeyRetrieval === "true" ? { allowPublicKeyRetrieval: true } : {},
      ...enableCleartextPlugin === "true" ? { enableCleartextPlugin: true } : {},
      stream,
      user: url.user,
      password: url.password,
      database: url.database || undefined,
      ssl: mysqlTlsFor(driver, url),
      connectionLimit: 1,
    });
    return await sessionInPool(pool.pool ?? pool, owner);
  };
}

/**
 * Returns a function that connects with the client's settings, and a URL that only names the server, for messages.
 * Throws a TypeError for an unusable client. The client's own connections are never used, because a transaction that
 * the application has left open there could roll back a confirmed swap.
 */
export function mysqlClientSource(client: MysqlClient): { readonly url: StoreUrl; readonly open: OpenSession } {
  const core = Object(Object(client).connection ?? Object(client).pool ?? client);
  const Pool = driverClassOf<DriverClass<DriverPool>>(core, "releaseConnection");
  const Connection = driverClassOf<DriverClass<DriverConnection>>(core, "addCommand");
  const config = Pool === undefined ? Connection && core.config : core.config?.connectionConfig;
  if (config === undefined || !hasMethods(core, "execute")) {
    throw clientError("mysql", 'or a pool or connection of the package "mysql2"', client);
  }
  if (config.stream && typeof config.stream !== "function") {
    throw new TypeError(`mysql() opens its own connections, so the client's option "stream" must be a function`);
  }
  // Read the server and the database now, so that a later changeUser() on the client cannot move the records to another
  // database.
  const { host, port, socketPath, database } = config;
  const open: OpenSession = async (owner) => {
    const copy = Object.create(Object.getPrototypeOf(config), Object.getOwnPropertyDescriptors(config));
    Object.assign(copy, SESSION_SETTINGS, { database, pool: undefined });
    if (Pool !== undefined) {
      return await sessionInPool(new Pool({ config: { connectionConfig: copy, connectionLimit: 1 } }), owner);
    }
    const connection = new Connection!({ config: copy });
    closeWith(owner, connection, connection);
    await inLoginTime(
      new Promise<void>((resolve, reject) => connection.connect((error) => error ? reject(error) : resolve())),
    );
    return sessionOn(connection, owner);
  };
  const url: StoreUrl = {
    kind: "mysql",
    scheme: "",
    user: "",
    password: "",
    host: socketPath ?? host,
    port: socketPath ? undefined : port,
    database: database ?? "",
    parameters: {},
  };
  return { url, open };
}

function sessionInPool(pool: DriverPool, owner: Owner): Promise<MysqlSession> {
  return inLoginTime(
    new Promise((resolve, reject) => {
      pool.getConnection((error, connection) => error ? reject(error) : resolve(sessionOn(connection, owner)));
      closeWith(owner, pool, pool._allConnections?.get(0));
    }),
  );
}

/**
 * Ends the client when `closed` aborts. It also destroys the socket, because `end()` waits for a login or a statement
 * that may hang.
 */
function closeWith({ closed }: Owner, client: Pick<DriverPool, "end">, connection: DriverConnection | undefined): void {
  connection?.on("error", ignore);
  onAbort(closed, () => {
    client.end(ignore);
    destroySoon(connection?.stream);
  });
}

function sessionOn(connection: DriverConnection, { onLost }: Owner): MysqlSession {
  connection.on("error", onLost);
  connection.on("end", onLost);
  connection.stream.unref?.();
  return {
    query: (sql) =>
      new Promise((resolve, reject) => {
        connection.query(sql, (error, result) => {
          if (!error) return resolve(result);
          // Remove the statement that the driver attaches to the error, because a record may hold its cluster's secret
          // key.
          Reflect.deleteProperty(Object(error), "sql");
          if (Object(error).fatal) onLost();
          reject(error);
        });
      }),
  };
}
