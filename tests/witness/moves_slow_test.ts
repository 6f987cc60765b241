/**
 * Moves a store with the commands of docs/operating/backups.md, while the replicas run.
 *
 * Other moves need a stop, because most blocks of writes let a leader keep its lease by reading. MongoDB's
 * `setUserWriteBlockMode` does, and probably a `REVOKE` on any database. MySQL's `read_only` stops the leader.
 */

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { capture } from "../../support/base/process.ts";
import { postgres, redis } from "../../src/witness/mod.ts";
import { docBlock, readPages } from "../../support/harness/doc_pages.ts";
import { leaders } from "../../support/harness/members.ts";
import { DURABLE_REDIS, startPostgres, startRedis } from "../../support/harness/servers.ts";
import { ifFull } from "../../support/base/full_run.ts";
import { administer, asRole, pg } from "./postgres_clients.ts";
import { Service } from "./service.ts";
import { eventually, NEVER, serverTest } from "./support.ts";
import { temporaryFolder } from "../repository_copy.ts";

function shellWith(env, cwd) {
  return async (script) => {
    const { ok, stdout, stderr } = await capture("bash", ["-c", await script], { env, cwd });
    assert(ok, stderr);
    return stdout;
  };
}

/** Runs a service with `peers` and one without on the old store. After `move`, it deploys both with the new one. */
async function assertMoves(openOld, openNew, move) {
  await using plain = new Service();
  await using listed = new Service(crypto.randomUUID());
  const inBoth = (act) => Promise.all(Object.entries({ plain, listed }).map(act));
  await inBoth(async ([cluster, service]) => {
    await Promise.all([1, 2, 3].map(() => service.start({ cluster, witness: openOld() })));
    await service.works();
    await service.pause();
  });
  await move(() => inBoth(([, service]) => service.until("nobody leads", () => leaders(service.members).length === 0)));
  await inBoth(async ([cluster, service]) => {
    const { last } = JSON.parse(await openNew().read(`${cluster}/jobs/tick`, NEVER));
    const { length } = service.runs;
    await service.deploy(() => ({ cluster, witness: openNew() }));
    await service.works();
    const wasFinished = ({ at }) => at < last.at || (at === last.at && last.outcome === "succeeded");
    assertEquals(service.runs.slice(length).filter(wasFinished), []);
    assertEquals(new Set(service.runs.map(({ at, attempt }) => `${at} ${attempt}`)).size, service.runs.length);
    assertEquals([service.migrations, await service.isPaused(), service.wasDown], [1, true, false], cluster);
  });
}

await serverTest(["postgres"], "Postgres moves while the replicas run", async () => {
  await using before = await startPostgres({ settings: { fsync: "off" } });
  await using after = await startPostgres({ settings: { fsync: "off" } });
  for (const { url } of [before, after]) {
    for (const text of ["CREATE ROLE app LOGIN", "CREATE DATABASE app OWNER app"]) await administer(url, text);
  }
  const [OLD_URL, NEW_URL] = [before, after].map(({ url }) => new URL("app", url).href);
  using folder = temporaryFolder();
  const run = shellWith({ OLD_URL, NEW_URL }, folder.cwd);
  const opener = (url) => () => postgres(asRole(url, "app"), { proofs: false, driver: pg });
  await assertMoves(opener(OLD_URL), opener(NEW_URL), async (untilNobodyLeads) => {
    const freeze = docBlock("sh", 'psql "$OLD_URL" -c "ALTER');
    await run(freeze);
    await run(docBlock("sh", 'psql "$OLD_URL" -c "SELECT'));
    await untilNobodyLeads();
    await run(docBlock("sh", 'pg_dump "$OLD_URL"'));
    // As if the copy had inherited the setting.
    await shellWith({ OLD_URL: NEW_URL })(freeze);
    await run(docBlock("sh", 'psql "$NEW_URL"'));
  });
});

await serverTest(["postgres"], "the application's tables work after the manual's copies of Postgres", async (t) => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  for (const text of ["CREATE ROLE app LOGIN", "CREATE DATABASE old", "CREATE DATABASE new"]) {
    await administer(server.url, text);
  }
  const [OLD_URL, NEW_URL] = ["old", "new"].map((name) => new URL(name, server.url).href);
  const run = shellWith({ OLD_URL, NEW_URL });
  const insert = (url) => administer(asRole(url, "app"), 'INSERT INTO "Orders" DEFAULT VALUES RETURNING id');
  await administer(OLD_URL, 'CREATE TABLE "Orders" (id int PRIMARY KEY GENERATED ALWAYS AS IDENTITY)');
  await administer(OLD_URL, 'GRANT ALL ON "Orders" TO app; CREATE SCHEMA _democracy');

  await t.step("a dump of chosen schemas needs the grant on public", async () => {
    await administer(NEW_URL, "DROP SCHEMA public");
    await run('pg_dump "$OLD_URL" --schema=public --schema=_democracy | psql "$NEW_URL" --set ON_ERROR_STOP=1');
    await assertRejects(() => insert(NEW_URL), Error, "does not exist");
    await administer(NEW_URL, /`(GRANT USAGE .*?)`/su.exec((await readPages()).get("docs/operating/backups.md"))[1]);
    assertEquals(await insert(NEW_URL), [1]);
  });

  await t.step("logical replication needs the sequences", async () => {
    for (const id of [1, 2, 3]) assertEquals(await insert(OLD_URL), [id]);
    // Like a subscription, this copies rows without advancing their sequence.
    await administer(NEW_URL, 'INSERT INTO "Orders" OVERRIDING SYSTEM VALUE VALUES (2), (3)');
    await assertRejects(() => insert(NEW_URL), Error, "duplicate key");
    await run(docBlock("sh", 'psql "$OLD_URL" -XAt'));
    assertEquals(await insert(NEW_URL), [4]);
  });
});

await ifFull(serverTest)(["redis"], "Redis moves while the replicas run, and a restart keeps the roles", async () => {
  const settings = { ...DURABLE_REDIS, "repl-diskless-sync-delay": "0" };
  await using before = await startRedis({ settings });
  await using after = await startRedis({ settings });
  const run = shellWith({
    ...{ OLD_URL: before.url, OLD_HOST: before.host, OLD_PORT: `${before.port}` },
    ...{ NEW_URL: after.url, NEW_IP: after.host, NEW_PORT: `${after.port}` },
  });
  const untilPrints = (script, pattern) => eventually(async () => assertMatch(await run(script), pattern));
  const untilSwapped = () => untilPrints(docBlock("sh", 'redis-cli -u "$OLD_URL" ROLE'), /^slave\n.*\nmaster\n/su);
  const driver = await import("npm:ioredis@6");
  const opener = ({ url }) => () => redis(url, { proofs: false, driver });
  await assertMoves(opener(before), opener(after), async () => {
    await run(docBlock("sh", 'redis-cli -u "$NEW_URL" REPLICAOF'));
    await untilPrints(docBlock("sh", 'redis-cli -u "$OLD_URL" INFO'), /state=online/u);
    assertEquals(await run(docBlock("sh", 'redis-cli -u "$OLD_URL" FAILOVER')), "OK\n");
    await untilSwapped();
    assertEquals(await run(docBlock("sh", 'redis-cli -u "$OLD_URL" CONFIG')), "OK\nOK\n");
  });
  await before.stop();
  await before.start();
  await untilSwapped();
});
