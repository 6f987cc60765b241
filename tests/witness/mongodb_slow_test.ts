import { assert, assertEquals, assertMatch, assertRejects, assertStringIncludes } from "@std/assert";
import { startMongodb, startReplicaSet } from "../../support/harness/mongodb_servers.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import type { MongodbDatabase } from "../../src/witness/mongodb.ts";
import { mongoWitness, openMongo } from "./mongodb_support.ts";
import { eventually, NEVER, serverTest } from "./support.ts";
import { join } from "./url_support.ts";

await serverTest(["mongodb"], "mongodb: a standalone server", async (t) => {
  await using server = await startMongodb();
  await using client = openMongo(server.url);

  await t.step("keeps the contract, whatever the client's settings", async () => {
    await using odd = openMongo(`${server.url}?w=0`, {
      raw: true,
      useBigInt64: true,
      ignoreUndefined: true,
      forceServerObjectId: true,
      pkFactory: { createPk: () => "same" },
      serverApi: { version: "1", strict: true, deprecationErrors: true },
    });
    await checkWitness(mongoWitness(server.url), { second: mongoWitness(odd) });
  });

  await t.step("keeps keys and texts apart, in plain documents", async () => {
    const witness = mongoWitness(client, { database: "other", collection: "plain" });
    const keys = ["a", "A", "a ", "a/b", "$a", "a.b", "a\0", "\uFEFFa", "\u00e9", "e\u0301"];
    for (const key of keys) assert(await witness.swap(key, undefined, "", NEVER));
    for (const key of keys) assert(await witness.swap(key, "", key, NEVER));
    for (const key of keys) assertEquals(await witness.read(key, NEVER), key);
    assertEquals(await client.db("other").collection("plain").findOne({ text: "A" }), { _id: "A", text: "A" } as never);
  });

  await t.step("ignores a default collation", async () => {
    await client.db().createCollection("loose", { collation: { locale: "en", strength: 1 } });
    const witness = mongoWitness(client.db(), { collection: "loose" });
    assert(await witness.swap("a", undefined, "x", NEVER));
    assertEquals(await witness.swap("a", "X", "y", NEVER), false);
    assertEquals(await witness.read("A", NEVER), undefined);
    await assertRejects(() => witness.swap("A", undefined, "y", NEVER), Error, "default collation");
  });
});

/** Shortens the time limits that a command has, and adds none. */
function hurried(database: MongodbDatabase): MongodbDatabase {
  return {
    databaseName: database.databaseName,
    command: (command, options) => database.command({ ...command, maxTimeMS: command.maxTimeMS && 300 }, options),
  };
}

await serverTest(["mongodb"], "mongodb: a replica set", async (t) => {
  await using set = await startReplicaSet(60_000);
  const primary = await set.primary();
  const secondaries = set.servers.filter((server) => server !== primary);
  const weak = `${set.url}&w=1&journal=false&readPreference=secondary&readConcernLevel=local`;
  await using client = openMongo(weak);
  const witness = mongoWitness(weak);
  using _member = await join(witness);
  assert(await witness.swap("key", undefined, "old", NEVER));

  await t.step("is read from the primary, whatever the client prefers", async () => {
    assertEquals(await mongoWitness(client).read("key", NEVER), "old");
  });

  await t.step("is not taken for the standalone server that had its address", async () => {
    const command: MongodbDatabase["command"] = (given, options) =>
      "find" in given ? Promise.reject({ code: 123 }) : client.db().command(given, options);
    const misled = mongoWitness({ databaseName: "app", command });
    await assertRejects(() => misled.read("key", NEVER), Error, "joined or left a replica set");
  });

  await t.step("gives no answer from a secondary", async () => {
    const direct = mongoWitness(`${secondaries[0]!.url}?directConnection=true`);
    const { message } = await assertRejects(() => direct.read("key", NEVER), Error);
    assertStringIncludes(message, "without directConnection");
    await assertRejects(() => direct.swap("key", "other", "new", NEVER), Error, "primary");
  });

  await t.step("gives no answer from a primary that has lost its majority", async () => {
    const cut = mongoWitness(hurried(client.db()));
    await eventually(() => cut.read("key", NEVER));
    await Promise.all(secondaries.map((server) => server.stop()));
    // The server has two wordings for a time limit, by where the command was when it ran out.
    const refuses = async (call) =>
      assertMatch((await assertRejects(() => call, Error)).message, /time|operation was interrupted/u);
    // These come first, since any entry in the oplog makes later writes wait.
    await Promise.all([cut.swap("key", "other", "new", NEVER), cut.swap("key", undefined, "new", NEVER)].map(refuses));
    await Promise.all([
      cut.read("key", NEVER),
      cut.read("missing", NEVER),
      mongoWitness(hurried(client.db("missing"))).read("key", NEVER),
      cut.swap("key", "old", "old", NEVER),
      cut.swap("key", "old", "new", NEVER),
      cut.swap("fresh", undefined, "new", NEVER),
    ].map(refuses));
  });
});
