// deno-lint-ignore-file no-import-prefix
/** A service of 0.16.0 whose records are in MongoDB's default database does what the refusal says. */

import { assertEquals, assertThrows } from "@std/assert";
import { MongoClient } from "npm:mongodb@8";
import { startMongodb } from "../../../../support/harness/mongodb_servers.ts";
import { missingServer } from "../../../../support/harness/servers.ts";
import { skipIf } from "../../../tools.ts";
import { openMongo } from "../../../witness/mongodb_support.ts";
import { whyNoHistory } from "../history.ts";
import { loadFormer, migrates, today } from "./migration.ts";

const lack = await whyNoHistory() ?? await missingServer("mongodb");

Deno.test(skipIf(lack, "the database that the refusal names keeps the records of 0.16.0"), async (t) => {
  const former = await loadFormer();
  await using server = await startMongodb();
  const url = server.url.replace("/app", "/");
  await using client = openMongo(url);
  const run = (code, cluster, given, options) =>
    migrates(code, { cluster, witness: code.mongodb(given, { proofs: false, driver: { MongoClient }, ...options }) });

  for (const [way, given] of Object.entries({ URL: url, client, Db: client.db() })) {
    await t.step(way, async () => {
      assertEquals(await run(former, way, given), true);
      const { message } = assertThrows(() => today.mongodb(given), TypeError);
      const [, database] = /pass \{ database: "(\w+)" \}/u.exec(message);
      for (const code of [former, today]) assertEquals(await run(code, way, given, { database }), false);
    });
  }

  await t.step("the URL's parameter keeps them too, and another database has its own", async () => {
    for (const code of [former, today]) assertEquals(await run(code, "URL", `${url}?dbName=test`), false);
    assertEquals(await run(today, "URL", url, { database: "staging" }), true);
  });
});
