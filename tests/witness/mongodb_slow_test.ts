import { assert, assertEquals, assertMatch, assertRejects, assertStringIncludes, assertThrows } from "@std/assert";
import { inspect } from "node:util";
import { startMongodb, startReplicaSet } from "../support/harness/mongodb_servers.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { mongodb, type MongodbDatabase } from "../../src/witness/mongodb.ts";
import { connectionStringOf } from "../../src/witness/mongodb/link.ts";
import { storeUrlIn, titleOf } from "../../src/witness/connection/kinds.ts";
import { mongoWitness, openMongo } from "./mongodb_support.ts";
import { eventually, NEVER, serverTest } from "./support.ts";
import { join } from "./url_support.ts";

const LIMITS = "serverSelectionTimeoutMS=5000&connectTimeoutMS=5000&socketTimeoutMS=10000";

Deno.test("mongodb: URLs reach the driver as it wants them", async () => {
  const cases = {
    "mongodb://localhost": "mongodb://localhost/?",
    "MongoDB://a:1,b,[::1]:3/app?replicaSet=rs": "mongodb://a:1,b,[::1]:3/app?replicaSet=rs&",
    "mongodb://u:p@s:s,%2F@a:1/app?authSource=admin": "mongodb://u:p%40s%3As%2C%2F@a:1/app?authSource=admin&",
    "mongodb+srv://u:p@c.example.test/?retryWrites=true&w=majority&appName=C":
      "mongodb+srv://u:p@c.example.test/?retryWrites=true&appName=C&",
    "mongodb://u:k==@a:10255/?ssl=true&appName=@u@": "mongodb://u:k%3D%3D@a:10255/?ssl=true&appName=%40u%40&",
    "mongodb://%2Ftmp%2Fm.sock/app": "mongodb://%2Ftmp%2Fm.sock/app?",
    "mongodb://a/?W=0&journal=false&readPreference=nearest&readPreferenceTags=a:b&maxPoolSize=1": "mongodb://a/?",
  };
  for (const [typed, wanted] of Object.entries(cases)) {
    const text = connectionStringOf(storeUrlIn(typed, "It"));
    assertEquals(text, wanted + LIMITS);
    // The constructor parses, and looks nothing up.
    await openMongo(text).close();
  }
  assertEquals(
    connectionStringOf(storeUrlIn("mongodb://a/?serverselectiontimeoutms=9", "It")),
    "mongodb://a/?serverselectiontimeoutms=9&connectTimeoutMS=5000&socketTimeoutMS=10000",
  );
  assertEquals(titleOf(storeUrlIn("mongodb://u:hunter2@a:1,b:2/app", "It")), "MongoDB at a:1,b:2");
});

Deno.test("mongodb: a bad URL is refused with the cause, and without the password", () => {
  const cases = {
    "mongodb://u:hunter2@a,,b/app": "empty entry",
    "mongodb://u:hunter2@a:1,b:70000/app": "port is not from",
    "mongodb://u:1,hunter2/x@a/app": "malformed",
    "mongodb://u:1,hunter2?x=y@a/app": "an @ after the host",
    "mongodb+srv://u:hunter2@a.example.test:27017/app": "one name, and no port",
    "mongodb+srv://u:hunter2@a.example.test,b.example.test": "one name, and no port",
    "mongodb://u:hunter2@a/local": "does not replicate",
    "mongodb://u:hunter2@a/my.app": "without a space",
    "postgres://u:hunter2@a/app": "begins with mongodb:// or mongodb+srv://",
    "": "MONGODB_URI",
  };
  for (const [url, reason] of Object.entries(cases)) {
    assert(!inspect(assertThrows(() => mongodb(url), TypeError, reason)).includes("hunter2"));
  }
});

Deno.test("mongodb: bad arguments are refused", async () => {
  await using client = openMongo("mongodb://127.0.0.1/app");
  assertThrows(() => mongodb({ db: {} } as never), TypeError, "Mongoose's connection, got");
  assertThrows(() => mongodb({ getClient() {} } as never), TypeError, "await mongoose.connect() first");
  assertThrows(() => mongodb(Promise.resolve(client) as never), TypeError, "await it first");
  assertThrows(() => mongodb(client.db("local")), RangeError, "does not replicate");
  assertThrows(() => mongodb(client.db(), { database: "other" }), TypeError, "differs");
  assertThrows(() => mongodb(client, { collection: "system.users" }), RangeError, '"collection"');
  assertThrows(() => mongodb(client, { database: 1 as never }), TypeError, '"database"');
  assertThrows(() => mongodb("mongodb://127.0.0.1", { driver: {} }), TypeError, "imported package mongodb");
});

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

  await t.step("takes a URL without a database as the driver does", async () => {
    assert(await mongoWitness(server.url.replace("/app", "")).swap("bare", undefined, "x", NEVER));
    assertEquals(await mongoWitness(client.db("test")).read("bare", NEVER), "x");
  });
});

await serverTest([], "mongodb: a server without collations is asked for none, but for all else", async () => {
  let refusals = 0;
  const lacking = (option: string) =>
    mongoWitness({
      databaseName: "app",
      command(given) {
        const reply = { operationTime: 1, n: 1, cursor: { firstBatch: [{ text: "old" }] } };
        if (!JSON.stringify(given).includes(option)) return Promise.resolve(reply);
        refusals++;
        return Promise.reject(Object.assign(new Error(`option ${option} is currently not supported.`), { code: 303 }));
      },
    });
  const witness = lacking("collation");
  assertEquals([await witness.swap("k", "old", "new", NEVER), await witness.read("k", NEVER), refusals], [
    true,
    "old",
    1,
  ]);
  await assertRejects(() => lacking("linearizable").read("k", NEVER), Error, "not supported");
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
