/** Long waits for a row: beside the `fence` of 0.4.0, which takes no advisory lock, and in MySQL. */

import { assertEquals, assertRejects } from "@std/assert";
import { fence } from "../../src/fence/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { bundleRelease } from "../package/releases/projects.ts";
import { eventually, serverTest } from "../witness/support.ts";
import { startMariadb, startMysql } from "../support/harness/mysql_servers.ts";
import { startPostgres } from "../support/harness/servers.ts";
import { sleep, until } from "../support/harness/waiting.ts";
import { leads, listening, MYSQL_TABLE, openDatabase } from "./support.ts";

await serverTest(["postgres"], "the fence beside that of 0.4.0", async () => {
  using release = await bundleRelease("0353c7dd");
  // Deno would load a folder in `node_modules` as a package of this project.
  Deno.renameSync(`${release.cwd}/node_modules/@polis/democracy`, `${release.cwd}/release`);
  const { fence: released } = await import(`file://${release.cwd}/release/fence.js`);
  await using server = await startPostgres();
  await using db = openDatabase(server.url);
  await db.commit((await leads(1))[0]);
  for (const [earlier, later, options] of [[released, fence, {}], [fence, released, { idleTimeout: 5000 }]]) {
    for (const isFrozen of [false, true]) {
      const [first, second] = await leads(2);
      await using older = await db.begin();
      await using newer = await db.begin();
      await (await earlier(older, first, options)).save("last");
      const waiting = later(newer, second);
      await db.untilBlocked();
      if (!isFrozen) await older.query("COMMIT");
      assertEquals((await waiting).progress, isFrozen ? undefined : "last");
      await newer.query("COMMIT; BEGIN");
      await assertRejects(() => earlier(newer, first), Error, "The fence refuses");
    }
  }
});

for (const [name, start] of [["mariadb", startMariadb], ["mysql", startMysql]]) {
  await serverTest([name], `a blocked successor logs how to find the session in ${name}`, async () => {
    await using server = await start({ settings: { "performance-schema": "ON" } });
    await using db = openDatabase(server.url);
    await db.rows(MYSQL_TABLE);
    const { logger, errors } = listening();
    const [first, second] = await leads(2, new FakeDemocracy({ logger }));
    await using tx = await db.begin();
    await (await fence(tx, first)).save("kept");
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
