/**
 * Opens a `MongoClient` from a URL.
 *
 * @module
 */

import { attachOf, withAttach } from "../../host/attachment.ts";
import type { Witness } from "../../host/witness.ts";
import { type Connect, CONNECTING_TIME, type Emitter, ignore } from "../urls/link.ts";
import type { StoreUrl } from "../urls/store_url.ts";
import { Usage } from "../usage.ts";
import type { MongodbClient } from "./client.ts";
import { collectionWitness, COMMAND_TIME } from "./collection.ts";
import { checkDatabaseName } from "./names.ts";

/** The exports of the package `mongodb`. */
export interface MongodbDriver {
  readonly MongoClient: new (url: string) => MongodbClient & Emitter & {
    connect(): Promise<unknown>;
    close(): Promise<unknown>;
  };
}

/**
 * How long a client without a member stays open after a call, in ms. The driver's sockets and timers keep the process
 * alive, and it has no option against that. A member does so anyway.
 */
const LINGERING_TIME = 500;

/** Connects through the package `mongodb`. */
export function throughMongodb({ MongoClient }: MongodbDriver): Connect {
  return (url, { schema, table }) => {
    const client = new MongoClient(connectionStringOf(url));
    client.on("error", ignore);
    const database = client.db(schema);
    checkDatabaseName("database", database.databaseName);
    const inner = collectionWitness(database, table);
    let isClosed = false;
    const usage = new Usage(LINGERING_TIME, () => {
      if (usage.members.size === 0) close().catch(ignore);
    });
    const ready = client.connect();
    const close = async (): Promise<void> => {
      isClosed = true;
      // A client that is still reading files or DNS records goes on to connect after it has been closed.
      await Promise.allSettled([client.close(), ready]);
      await client.close();
    };
    const witness: Witness = {
      read: (key, signal) => usage.during(signal, () => inner.read(key, signal)),
      swap: (key, expected, next, signal) => usage.during(signal, () => inner.swap(key, expected, next, signal)),
    };
    withAttach(witness, async (member) => await attachOf(inner)?.(usage.join(member)));
    return { witness, ready, isLost: () => isClosed, close };
  };
}

/** Returns the URL as the driver wants it, with time limits in place of its 30 s and its endless wait for a reply. */
export function connectionStringOf({ scheme, user, password, host, port, database, parameters }: StoreUrl): string {
  const encode = encodeURIComponent;
  const login = user === "" && password === "" ? "" : `${encode(user)}${password && `:${encode(password)}`}@`;
  const hosts = (host || "localhost").split(",").map((each) => each.includes("/") ? encode(each) : each).join(",");
  const given = Object.keys(parameters).map((name) => name.toLowerCase());
  const limits = Object.entries({
    serverSelectionTimeoutMS: CONNECTING_TIME,
    connectTimeoutMS: CONNECTING_TIME,
    socketTimeoutMS: 2 * COMMAND_TIME,
  }).filter(([name]) => !given.includes(name.toLowerCase()));
  const query = [...Object.entries(parameters), ...limits].map(([name, value]) => `${name}=${encode(value)}`);
  return `${scheme}://${login}${hosts}${port === undefined ? "" : `:${port}`}/${encode(database)}?${query.join("&")}`;
}
