/**
 * Builds the witness on a client of the application.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { type Attachment, attachOf, withAttach } from "../../host/seams.ts";
import type { Witness } from "../../host/witness.ts";
import { clientError, hasMethods } from "../clients.ts";
import { collectionWitness, type MongodbDatabase } from "./collection.ts";
import { checkDatabaseName } from "./names.ts";

export type { MongodbDatabase };

/** The part of a `MongoClient` of the package `mongodb` that the witness uses. */
export interface MongodbClient {
  /**
   * Selects a database.
   *
   * @param name Its name. The default is the one in the client's URL.
   * @returns The database.
   */
  db(name?: string): MongodbDatabase;
}

type CheckOutListener = (event: { readonly durationMS?: number }) => void;

interface PoolEvents {
  on(event: "connectionCheckedOut", listener: CheckOutListener): unknown;
  off(event: "connectionCheckedOut", listener: CheckOutListener): unknown;
}

/** Returns the client of Mongoose's connection, or anything else as it is. Throws a TypeError if there is none yet. */
export function withoutMongoose(
  given: MongodbClient | MongodbDatabase | { getClient(): MongodbClient },
): MongodbClient | MongodbDatabase {
  if (!hasMethods(given, "getClient")) return given as MongodbClient | MongodbDatabase;
  const client = (given as { getClient(): MongodbClient | undefined }).getClient();
  if (client) return client;
  throw new TypeError("mongodb() takes Mongoose's connection only once it is open; await mongoose.connect() first");
}

/** Returns the witness on a client or a database. Throws a TypeError or RangeError if that cannot hold the records. */
export function clientWitness(given: MongodbClient | MongodbDatabase, name?: string, collection?: string): Witness {
  const isClient = hasMethods(given, "db");
  if (!isClient && !(hasMethods(given, "command") && "databaseName" in given)) {
    throw clientError("mongodb", "a MongoClient, a Db or Mongoose's connection", given);
  }
  const database = isClient ? (given as MongodbClient).db(name) : given as MongodbDatabase;
  if (name !== undefined && name !== database.databaseName) {
    throw new TypeError(
      'Cannot join: "database" differs from the name of the Db; leave it out, or pass the MongoClient',
    );
  }
  checkDatabaseName("database", database.databaseName);
  const witness = collectionWitness(database, collection);
  const attach = attachOf(witness);
  const client: unknown = isClient ? given : Reflect.get(given, "client");
  return withAttach(witness, async (member) => {
    if (hasMethods(client, "on", "off")) watchPool(client as PoolEvents, member);
    await attach?.(member);
  });
}

/** Warns once of a wait for a connection that takes half of the member's `timeout`. */
function watchPool(client: PoolEvents, { timeout, signal, warn }: Attachment): void {
  const stop = (): void => void client.off("connectionCheckedOut", listener);
  const listener: CheckOutListener = ({ durationMS = 0 }) => {
    if (durationMS < timeout / 2) return;
    stop();
    warn(
      `An operation waited ${Math.round(durationMS)} ms for a connection of the MongoClient that the witness shares ` +
        "with the application. A long queue can end a lease or a job. Pass mongodb() the database's URL, which gives " +
        "it a client of its own.",
    );
  };
  client.on("connectionCheckedOut", listener);
  onAbort(signal, stop);
}
