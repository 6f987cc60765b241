/** Does what the warnings about Redis and docs/setups/redis.md say, on a server that has the application's data too. */

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Redis } from "npm:ioredis@6";
import { capture } from "../../support/base/process.ts";
import { redis } from "../../src/witness/mod.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { DURABLE_REDIS, startRedis } from "../../support/harness/servers.ts";
import { attach, eventually, NEVER, serverTest } from "./support.ts";

function connect(url, options = {}) {
  const client = new Redis(url, options).on("error", () => {});
  return Object.assign(client, { [Symbol.dispose]: () => client.disconnect() });
}

/** Stores a record, and returns the only warning that the witness then gives. */
async function warningOf(client) {
  const witness = redis(client, { proofs: false });
  const warnings = await attach(witness);
  await witness.read("billing", NEVER);
  await witness.swap("billing", undefined, "record", NEVER);
  assertEquals(warnings.length, 1);
  return warnings[0];
}

/** The ways to turn the append-only file on, and how many of two keys each keeps through a restart. */
const WAYS = {
  async "as the warning says"(client, warning) {
    for (const [, name, value] of warning.matchAll(/CONFIG SET (\w+) (\w+)/gu)) await client.config("SET", name, value);
    for (const field of warning.match(/aof_\w+:0/gu)) {
      await eventually(async () => assert((await client.info()).includes(field)));
    }
    return 2;
  },
  async "as the manual says"(_client, _warning, url) {
    const script = await docBlock("sh", 'redis-cli -u "$REDIS_URL" CONFIG SET appendonly');
    await eventually(async () => {
      const { stdout } = await capture("sh", ["-c", script], { env: { REDIS_URL: url } });
      assertMatch(stdout, /aof_rewrite_in_progress:0.*aof_rewrite_scheduled:0.*aof_last_bgrewrite_status:ok/su);
    });
    return 2;
  },
  "by the restart alone": () => 0,
};

await serverTest(["redis"], "Redis keeps its data only if the append-only file is on before a restart", async (t) => {
  for (const [name, turnOn] of Object.entries(WAYS)) {
    await t.step(name, async () => {
      await using server = await startRedis();
      using client = connect(server.url);
      await client.set("session", "of the application");
      const warning = await warningOf(client);
      await client.save();
      const kept = await turnOn(client, warning, server.url);
      Deno.writeTextFileSync(`${server.folder}/redis.conf`, "appendonly yes\nappendfsync always\n");
      await server.stop();
      await server.start();
      assertEquals(await client.exists("session", "democracy:billing"), kept);
    });
  }
});

await serverTest(
  ["redis"],
  "under the policy that the warning names, a full cache needs keys that expire",
  async () => {
    const settings = { ...DURABLE_REDIS, appendfsync: "no", maxmemory: "4mb", "maxmemory-policy": "allkeys-lfu" };
    await using server = await startRedis({ settings });
    using client = connect(server.url);
    const [, policy] = /If all keys of your cache expire, set the policy to ([\w-]+)/u.exec(await warningOf(client));
    await client.config("SET", "maxmemory-policy", policy);
    const fill = async (...expiry) => {
      for (let key = 0; key < 400; key++) await client.set(`page:${key}`, "x".repeat(20_000), ...expiry);
    };
    await fill("EX", 3600);
    assertMatch(await client.info("stats"), /evicted_keys:[1-9]/u);
    assertEquals(await client.get("democracy:billing"), "record");
    await assertRejects(() => fill(), Error, "OOM");
  },
);

await serverTest(["redis"], "a URL finds the records of a client, unless that has a key prefix", async () => {
  await using server = await startRedis({ settings: DURABLE_REDIS });
  for (const [key, options, found] of [["plain", {}, "record"], ["prefixed", { keyPrefix: "shop:" }, undefined]]) {
    using client = connect(server.url, { db: 2, ...options });
    await redis(client, { proofs: false }).swap(key, undefined, "record", NEVER);
    const byUrl = redis(`${server.url}/2`, { proofs: false, driver: await import("npm:ioredis@6") });
    assertEquals(await byUrl.read(key, NEVER), found);
  }
});
