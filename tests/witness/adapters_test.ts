/** The arguments and URLs that the adapters take and refuse. */

import { assert, assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { inspect } from "node:util";
import { postgres } from "../../src/witness/postgres.ts";
import { redis } from "../../src/witness/redis.ts";
import { WitnessError } from "../../src/base/errors.ts";
import { loadDriver } from "../../src/witness/connection/drivers.ts";
import { StoreConnection } from "../../src/witness/connection/store_connection.ts";
import { storeUrlIn } from "../../src/witness/connection/kinds.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { mongodb } from "../../src/witness/mongodb.ts";
import { NEVER } from "./support.ts";
import { join } from "./url_support.ts";

Deno.test("stores: what is no client gets a TypeError that quotes no URL", () => {
  const url = "postgres://app:hunter2@db/app";
  const otherLibrary = { query() {}, connect() {}, eval() {} };
  const values = [{ url }, [url], Promise.resolve(), undefined, null, 5, class {}, otherLibrary];
  for (const adapter of [postgres, redis]) {
    const messageFor = (value: unknown): string => assertThrows(() => adapter(value as never), TypeError).message;
    for (const message of values.map(messageFor)) {
      assert(message.startsWith(`${adapter.name}() takes a `) && !message.includes("hunter2"), message);
    }
    assertMatch(messageFor(otherLibrary), /A URL works beside/u);
    assertMatch(messageFor(Promise.resolve()), /await it/u);
  }
});

Deno.test("stores: invalid options are refused", () => {
  const away = (): Promise<never> => Promise.reject(new Error("away"));
  const client = { query: away, connect: away, totalCount: 0, eval: away, isOpen: true };
  const cases: [unknown, RegExp][] = [
    [null, /"options" must be an object/u],
    ["postgres://app:hunter2@db", /got a string$/u],
    [{ proof: false }, /did you mean "proofs"/u],
    [{ proofs: "false" }, /"proofs" must be true or false/u],
    [{ proofs: false, directory: "" }, /"directory" must not be empty/u],
  ];
  for (const adapter of [postgres, redis]) {
    for (const [options, expected] of cases) {
      assertMatch(assertThrows(() => adapter(client, options as never), TypeError).message, expected);
    }
  }
});

Deno.test("URLs: a missing, foreign or malformed one is refused at once, without being quoted", () => {
  const refusals: [() => unknown, RegExp][] = [
    [() => postgres(undefined), /got undefined; is a variable such as DATABASE_URL not set/u],
    [() => redis(" "), /got an empty string; is a variable such as REDIS_URL not set/u],
    [() => postgres("redis://:hunter2@cache"), /begins with postgres:\/\//u],
    [() => redis(new URL("https://:hunter2@cache")), /begins with redis:\/\//u],
    [() => postgres("postgres://app:hunter2#@db"), /^The URL for postgres\(\) must look like/u],
    [() => redis("redis://:hunter2@cache?sslmode=no-verify"), /must begin with rediss:/u],
    [
      () => redis("redis://cache", { driver: { Pool: class {} } }),
      /"driver" must be the imported package ioredis or redis/u,
    ],
    [() => postgres("postgres://db", { driver: "hunter2" as never }), /"driver" must be an imported package/u],
  ];
  for (const [act, expected] of refusals) {
    const error = assertThrows(act, TypeError);
    assertMatch(error.message, expected);
    assert(!inspect(error).includes("hunter2"));
  }
});

Deno.test("URLs: the witness has the defaults of its store, and does not show its password", () => {
  const witnesses = [postgres(new URL("postgres://app:hunter2@db")), redis("redis://:hunter2@cache")];
  assertEquals(witnesses.map((each) => [each.patient, each.adaptiveOutage]), [[false, true], [true, true]]);
  assert(!inspect(witnesses, { depth: 9 }).includes("hunter2"));
});

Deno.test("URLs: a missing driver fails a member's start and every call, by name", async () => {
  const absent = (name: string) => Promise.reject(Object.assign(new Error(name), { code: "ERR_MODULE_NOT_FOUND" }));
  const witness = new StoreConnection(storeUrlIn("postgres://db", ""), () => loadDriver("postgres", absent));
  await assertRejects(() => join(witness), WitnessError, '"deno add npm:pg", at the root');
  await assertRejects(() => witness.read("k", NEVER), WitnessError, '"pg" or "postgres"');
});

const parsed = (scheme: string, query: unknown) => storeUrlIn(`${scheme}://127.0.0.1/0?${query}`, "It");

Deno.test("URLs: a parameter keeps its value in each encoding", () => {
  using folder = temporaryFolder();
  const files = ["a b", "c d", "c+d", "e@f"].map((name) => `${folder.cwd}/${name}`);
  for (const file of files) Deno.writeTextFileSync(file, "");
  const values = [
    ["postgres", "options", "-c timezone=Etc/GMT+3"],
    ["postgres", "options", "--timezone=Etc/GMT+3"],
    ["postgres", "options", "--jit=off --app.owner=a@b"],
    ["postgres", "application_name", "shop@2.0+7"],
    ["postgres", "x-migrations.table", "steps"],
    ["mysql", "ssl", '{"ca":"-----BEGIN CERTIFICATE-----a+b"}'],
    ["mysql", "ssl", '{ "rejectUnauthorized": true }'],
    ["mongodb", "tlsCAFile", files[0]],
    ["rediss", "sslrootcert", files[2]],
    ["rediss", "sslrootcert", files[3]],
  ];
  for (const [scheme, name, value] of values) {
    for (const query of [`${name}=${value}`, `${name}=${encodeURI(value)}`, new URLSearchParams({ [name]: value })]) {
      assertEquals(parsed(scheme, query).parameters, { [name]: value }, String(query));
    }
  }
  assertEquals(parsed("postgres", "dbname=a+b").database, "a+b");
});

Deno.test("URLs: an unknown parameter is ignored, unless it may ask for TLS or for other records", () => {
  assertEquals(parsed("redis", "connectTimeout=9&connectionName=a@b&protocol=3").parameters, {});
  assertEquals(parsed("mysql", "password=a&charset=utf8&parseTime=true&insecureAuth=false").parameters, {});
  const refused = {
    redis: ["tls", "keyPrefix", "sentinels", "path", "database"],
    mysql: ["requireSSL", "tls", "dbname"],
    postgres: ["ssl-mode"],
  };
  for (const [scheme, names] of Object.entries(refused)) {
    for (const name of names) assertThrows(() => parsed(scheme, `${name}=1`), TypeError, "a parameter");
  }
});

Deno.test("stores: witnesses on one client keep to their own tables", async () => {
  const asked = [];
  const command = ({ find }) => (asked.push(find), Promise.resolve({ cursor: { firstBatch: [] } }));
  const database = { databaseName: "app", command };
  for (const collection of ["one", "other", "one"]) {
    const witness = mongodb(database, { proofs: false, collection });
    using _member = await join(witness);
    await witness.read("k", NEVER);
  }
  assertEquals(asked, ["one", "other", "one"]);
});
