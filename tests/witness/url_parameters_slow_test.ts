/** Parameters as the drivers read them, and as earlier releases did. */

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { startRedis } from "../support/harness/servers.ts";
import { storeUrlIn } from "../../src/witness/connection/kinds.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { serverTest } from "./support.ts";
import { outcomeOf, REDIS_DRIVERS } from "./url_support.ts";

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

await serverTest(["redis"], "URLs: a + in the parameter password is a plus or a space", async () => {
  for (const requirepass of ["a+b", "a b"]) {
    await using server = await startRedis();
    const admin = new (await import("npm:ioredis@^5")).Redis(server.url);
    await admin.config("SET", "requirepass", requirepass).finally(() => admin.disconnect());
    for (const driver of REDIS_DRIVERS) {
      assertEquals(await outcomeOf(driver, `${server.url}?password=a+b`), "works", driver);
      assertMatch(await outcomeOf(driver, `${server.url}?password=a+c`), /WRONGPASS/u);
    }
  }
});
