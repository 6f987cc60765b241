/**
 * What each version of MongoDB's driver must do.
 *
 * @module
 */

import { assertEquals, assertRejects } from "@std/assert";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { administer, type ReplicaSet } from "../../support/harness/mongodb_servers.ts";
import type { Server } from "../../support/harness/servers.ts";
import { oldest, tested } from "../../support/base/versions.ts";
import { mongoWitness } from "./mongodb_support.ts";
import { eventually, NEVER } from "./support.ts";

function failOnce(server: Server, command: string, how: object): Promise<unknown> {
  const data = { failCommands: [command], ...how };
  return administer(server, { configureFailPoint: "failCommand", mode: { times: 1 }, data });
}

/** Runs a step for each version that this run tests. */
export async function checkDrivers(t: Deno.TestContext, set: ReplicaSet): Promise<void> {
  const primary = await set.primary();
  for (const version of tested("mongodb")) {
    await t.step(`${version} keeps the contract, and throws if an outcome is unknown`, async () => {
      const driver = await import(`npm:${version}`);
      // With `raw`, version 6.0 cannot connect at all.
      const options = { raw: version !== oldest("mongodb"), promoteValues: version === oldest("mongodb") };
      // No server has this tag, and the witness needs only the primary.
      const reads = "readPreference=secondary&readPreferenceTags=nodeType:ANALYTICS&maxStalenessSeconds=120";
      const client = new driver.MongoClient(`${set.url}&w=0&${reads}`, options);
      await using _closing = { [Symbol.asyncDispose]: () => client.close() };
      const witness = mongoWitness(client);
      await checkWitness(mongoWitness(set.url, { driver }), { second: witness });
      await failOnce(primary, "insert", { writeConcernError: { code: 64, errmsg: "replication timed out" } });
      await assertRejects(() => witness.swap(version, undefined, "a", NEVER), Error, "replication timed out");
      await failOnce(primary, "update", { closeConnection: true });
      await assertRejects(() => witness.swap(version, "a", "b", NEVER));
      assertEquals(await eventually(() => witness.read(version, NEVER)), "a", "the write is not retried");
      const { mode, tags } = client.readPreference;
      assertEquals([mode, tags?.[0].nodeType], ["secondary", "ANALYTICS"]);
    });
  }
}
