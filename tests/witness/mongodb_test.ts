import { assert, assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { inspect } from "node:util";
import { mongodb } from "../../src/witness/mongodb.ts";
import { connectionStringOf } from "../../src/witness/mongodb/link.ts";
import { storeUrlIn, titleOf } from "../../src/witness/connection/kinds.ts";
import { mongoWitness, openMongo } from "./mongodb_support.ts";
import { NEVER } from "./support.ts";
import { assertOneWinner, assertSwapsExactly, failure } from "./stand_ins/links.ts";
import { MongodbServer } from "./stand_ins/mongodb.ts";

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
  assertThrows(() => mongodb("mongodb://127.0.0.1/app", { driver: {} }), TypeError, "imported package mongodb");
});

Deno.test("mongodb: a connection of Mongoose with another database than its URL's needs the option", async () => {
  await using client = openMongo("mongodb://127.0.0.1/app");
  const connection = (name) => ({ name, getClient: () => client });
  const { message } = assertThrows(() => mongodb(connection("staging")), TypeError, '{ database: "app" }');
  assertMatch(message, /uses "staging".*stop all members/u);
  mongodb(connection("app"));
  for (const database of ["app", "staging"]) mongodb(connection("staging"), { database });
});

Deno.test("mongodb: the driver's default database needs the option, by whatever way it comes", async () => {
  const url = "mongodb://app:hunter2@127.0.0.1/?authSource=shop";
  await using client = openMongo(url);
  const urls = [url, new URL(url), "mongodb://127.0.0.1", "mongodb+srv://cluster.example.test/?appName=shop"];
  const connections = ["test", undefined].map((name) => ({ name, getClient: () => client }));
  for (const given of [...urls, client, client.db(), ...connections]) {
    const error = assertThrows(() => mongodb(given), TypeError, 'pass { database: "test" }');
    assertMatch(error.message, /keeps its records.*stop all members/u);
    assert(!inspect(error).includes("hunter2"));
    mongodb(given, { database: "test" });
  }
  for (const rest of ["test", "?dbName=shop", "?dbname=test"]) mongodb(`mongodb://127.0.0.1/${rest}`);
  mongodb(client.db("shop"));
  mongodb(client, { database: "shop" });
});

Deno.test("mongodb: a server without collations is asked for none, but for all else", async () => {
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

for (const isStandalone of [false, true]) {
  Deno.test(`mongodb: ${isStandalone ? "a standalone server" : "a replica set"} swaps exactly and durably`, async () => {
    const server = Object.assign(new MongodbServer(), { isStandalone });
    await assertSwapsExactly(await server.connect());
    await assertOneWinner([await server.connect(), await server.connect(), await server.connect()]);
    assertEquals(server.unsafe, 0);
  });
}

Deno.test("mongodb: a primary that has lost its majority gives no answer", async () => {
  for (const key of ["k", "missing"]) {
    for (const expected of [undefined, "old", "other"]) {
      const server = new MongodbServer();
      const link = await server.connect();
      await link.swap("k", undefined, "old");
      server.isDeposed = true;
      await assertRejects(() => link.read(key), Error, "time");
      for (const next of ["old", "new"]) await assertRejects(() => link.swap(key, expected, next), Error, "time");
    }
  }
});

Deno.test("mongodb: a write is not confirmed if its server has joined a replica set meanwhile", async () => {
  const server = Object.assign(new MongodbServer(), { isStandalone: true });
  const link = await server.connect();
  await link.swap("k", undefined, "a");
  server.isStandalone = false;
  await assertRejects(() => link.swap("k", "a", "b"), Error, "not confirmed");
  server.unsafe = 0;
  assertEquals([await link.swap("k", "b", "c"), server.unsafe], [true, 0]);
});

Deno.test("mongodb: a refusal, an odd reply and a foreign document are no missing record or mismatch", async () => {
  const server = new MongodbServer();
  const link = await server.connect();
  server.documents.push({ _id: "foreign" });
  await assertRejects(() => link.read("foreign"), Error, "no text");
  server.before = ({ insert }) => insert && { n: 0, writeErrors: [{ code: 121, errmsg: "invalid" }] };
  await assertRejects(() => link.swap("k", undefined, "a"), Error, "invalid");
  server.before = () => ({ ok: 1 });
  await assertRejects(() => link.read("k"), Error, "no cursor");
  server.before = ({ find }) => find && Promise.reject(failure({ code: 13_435 }, "not primary"));
  await assertRejects(() => link.read("k"), Error, "not primary");
});

Deno.test("mongodb: a tracer that prints the commands shows no record", async () => {
  const printed = [];
  const server = Object.assign(new MongodbServer(), {
    before: (command) => void printed.push(JSON.stringify(command)),
  });
  const link = await server.connect();
  await link.swap("k", undefined, "first secret");
  await link.swap("k", "first secret", "second secret");
  assertEquals(server.documents, [{ _id: "k", text: "second secret" }]);
  assertEquals(printed.filter((text) => text.includes("secret")), []);
});
