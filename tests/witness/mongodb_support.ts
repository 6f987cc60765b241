/**
 * What the tests of MongoDB share.
 *
 * @module
 */

import { MongoClient, type MongoClientOptions } from "npm:mongodb@8";
import type { Witness } from "../../src/contracts/witness.ts";
import { mongodb, type MongodbOptions } from "../../src/witness/mongodb.ts";

/** Opens a client that connects at its first call. Disposing of it closes it. */
export function openMongo(url: string, options: MongoClientOptions = {}): MongoClient & AsyncDisposable {
  const client = new MongoClient(url, options);
  return Object.assign(client, { [Symbol.asyncDispose]: () => client.close() });
}

/** Returns a witness without proofs. */
export function mongoWitness(given: Parameters<typeof mongodb>[0], options: MongodbOptions = {}): Witness {
  return mongodb(given, { proofs: false, driver: { MongoClient }, ...options });
}
