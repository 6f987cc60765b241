/**
 * Opens a `MongoClient` for each connection, because the driver cannot close one connection of its pool.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import type { TableOptions } from "../connection/table_options.ts";
import {
  type Connect,
  CONNECTING_TIME,
  type Connector,
  type Emitter,
  ignore,
  STATEMENT_TIME,
} from "../connection/link.ts";
import type { StoreUrl } from "../connection/store_url.ts";
import { BlockedWrites } from "./blocked_writes.ts";
import { Documents, type MongodbDatabase } from "./collection.ts";
import { checkDatabaseName } from "./names.ts";
import { neverTraced } from "../../base/tracing.ts";

interface OwnMongoClient extends Emitter {
  db(name?: string): MongodbDatabase;
  connect(): Promise<unknown>;
  close(): Promise<unknown>;
}

/** The exports of the package `mongodb`. */
export interface MongodbDriver {
  readonly MongoClient: new (url: string, options?: object) => OwnMongoClient;
}

/** Returns the client's time limits. The driver's defaults are 30 s to connect, and no limit for a reply. */
export function mongodbLimits(connectingTime: number): Record<string, number> {
  return {
    serverSelectionTimeoutMS: connectingTime,
    connectTimeoutMS: connectingTime,
    socketTimeoutMS: 2 * STATEMENT_TIME,
  };
}

/** Connects through the package `mongodb`. */
export function throughMongodb({ MongoClient }: MongodbDriver): Connect {
  return (url, options) =>
    mongodbConnector(
      (connectingTime) => new MongoClient(connectionStringOf(url, connectingTime), { maxPoolSize: 1 }),
      options,
    );
}

/** Returns the connector whose clients come from `create`. The options must be validated. */
export function mongodbConnector(
  create: (connectingTime: number) => OwnMongoClient,
  { schema, table }: TableOptions,
): Connector {
  const blocked = new BlockedWrites();
  return {
    async open({ closed, connectingTime }) {
      const client = create(connectingTime);
      const close = (): Promise<unknown> => neverTraced(() => client.close()).catch(ignore);
      client.on("error", ignore);
      const database = client.db(schema);
      checkDatabaseName("database", database.databaseName);
      const ready = neverTraced(() => client.connect());
      // Close again once `connect()` has settled. A client that is closed while it reads files or DNS records still
      // connects.
      onAbort(closed, () => void Promise.allSettled([close(), ready]).then(close));
      await ready;
      // Keep each command, and all that it starts, out of the application's traces. A failed command restarts the
      // client's background monitor, which then goes on running in that command's async context.
      const command: MongodbDatabase["command"] = (...values) => neverTraced(() => database.command(...values));
      return new Documents({ databaseName: database.databaseName, command }, blocked, table);
    },
  };
}

/** Returns the URL as the driver wants it, with the time limits that it lacks. */
export function connectionStringOf(
  { scheme, user, password, host, port, database, parameters }: StoreUrl,
  connectingTime: number = CONNECTING_TIME,
): string {
  const encode = encodeURIComponent;
  const login = user === "" && password === "" ? "" : `${encode(user)}${password && `:${encode(password)}`}@`;
  const hosts = (host || "localhost").split(",").map((each) => each.includes("/") ? encode(each) : each).join(",");
  const given = Object.keys(parameters).map((name) => name.toLowerCase());
  const limits = Object.entries(mongodbLimits(connectingTime)).filter(([name]) => !given.includes(name.toLowerCase()));
  const query = [...Object.entries(parameters), ...limits].map(([name, value]) => `${name}=${encode(value)}`);
  return `${scheme}://${login}${hosts}${port === undefined ? "" : `:${port}`}/${encode(database)}?${query.join("&")}`;
}
