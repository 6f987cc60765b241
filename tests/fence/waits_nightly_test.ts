/** Long waits for a row in MySQL. */

import { assertEquals, assertRejects } from "@std/assert";
import { fence } from "../../src/fence/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { eventually, serverTest } from "../witness/support.ts";
import { startMariadb, startMysql } from "../../support/harness/mysql_servers.ts";
import { sleep, until } from "../../support/harness/waiting.ts";
import { leads, listening, MYSQL_TABLE, openDatabase, optionsFor } from "./support.ts";

for (const [name, start] of [["mariadb", startMariadb], ["mysql", startMysql]]) {
  await serverTest([name], `a blocked successor logs how to find the session in ${name}`, async () => {
    await using server = await start({ settings: { "performance-schema": "ON" } });
    await using db = openDatabase(server.url);
    await db.rows(MYSQL_TABLE);
    const { logger, errors } = listening();
    const [first, second] = await leads(2, new FakeDemocracy({ logger }));
    await using tx = await db.begin();
    await (await fence(tx, first, optionsFor(first))).save("kept");
    const waiting = db.commit(second).catch((error) => error);
    await until("the successor logs an error", () => errors.length > 0, 40_000, 50);
    await eventually(async () => {
      // The server refreshes that view only after 100 ms without a reader.
      await sleep(200);
      assertEquals((await db.rows(errors[0].split(": ").at(-1)))[0].blocking_pid, tx.threadId);
    });
    await tx.query("COMMIT");
    assertEquals([await waiting, errors.length], ["kept", 1]);
  });
}

await serverTest(["mariadb"], "the fence does not try again after a timeout that has rolled back", async () => {
  const settings = { "innodb-rollback-on-timeout": "ON", "innodb-lock-wait-timeout": "2" };
  await using server = await startMariadb({ settings });
  await using db = openDatabase(server.url);
  await db.rows(MYSQL_TABLE);
  const [first, second] = await leads(2);
  await using older = await db.begin();
  await using newer = await db.begin();
  await fence(older, first);
  let tries = 0;
  const run = (sql, values) => (tries += sql.includes("INSERT"), newer.query(sql, values));
  const { errno } = await assertRejects(() => fence(run, second, { dialect: "mysql" }));
  assertEquals([errno, tries], [1205, 1]);
});
