/**
 * MongoDB, for the suite that all stores share.
 *
 * @module
 */

import { startMongodb, startReplicaSet } from "../../../support/harness/mongodb_servers.ts";
import { missingServer } from "../../../support/harness/servers.ts";
import { mongodb } from "../../../src/witness/mongodb.ts";
import type { RunningStore, Subject } from "./subject.ts";

function witnessesOn(url: string): Pick<RunningStore, "url" | "byUrl" | "byClient"> {
  return {
    url,
    byUrl: async () => mongodb(url, { proofs: false, driver: await import("npm:mongodb@8") }),
    async byClient() {
      const { MongoClient } = await import("npm:mongodb@8");
      const client = await new MongoClient(url).connect();
      return { witness: mongodb(client, { proofs: false }), [Symbol.asyncDispose]: () => client.close() };
    },
  };
}

/** A replica set of three. */
export const MONGODB_REPLICA_SET: Subject = {
  name: "MongoDB replica set",
  missing: () => missingServer("mongodb"),
  async start() {
    const set = await startReplicaSet();
    return {
      ...witnessesOn(set.url),
      restart: () => set.restart(),
      losePrimary: () => set.losePrimary(),
      [Symbol.asyncDispose]: () => set[Symbol.asyncDispose](),
    };
  },
};

/** One server without replication. */
export const MONGODB_STANDALONE: Subject = {
  name: "MongoDB standalone",
  missing: () => missingServer("mongodb"),
  async start() {
    const server = await startMongodb();
    return {
      ...witnessesOn(server.url),
      async restart() {
        await server.stop();
        await server.start();
      },
      [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
    };
  },
};
