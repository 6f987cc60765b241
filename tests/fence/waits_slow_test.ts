/** Who waits for a row, and whose session is ended. Many scenes need a transaction that is 10 s old, so all run at once. */

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { fence, FencedError } from "../../src/fence/mod.ts";
import { holderOf } from "../../src/host/work/holder.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { serverTest } from "../witness/support.ts";
import { startPgBouncer, startPostgres } from "../../support/harness/servers.ts";
import { until } from "../../support/harness/waiting.ts";
import { altered, leads, listening, openDatabase, optionsFor, unaware } from "./support.ts";

const LIMIT = 60_000;
/** The hashes of these rows give two marks that agree in all the bits above a token. Each play of a scene takes one. */
const CLUSTERS_WITH_CLOSE_MARKS = ["cluster-110", "cluster-1966"];

async function member() {
  const { logger, ...lines } = listening();
  const democracy = new FakeDemocracy({ logger });
  const [first, second, current] = await leads(3, democracy);
  return { democracy, first, second, current, ...lines };
}

/** Returns two runs with one token, of which the later has its lease. */
async function twoRuns(democracy) {
  const runs = [];
  schedule(democracy, "report", "* * * * *", (run) => runs.push(run) > 1 && new Promise(() => {}));
  await democracy.advance(120_000);
  assertEquals(runs[0].token, runs[1].token);
  return runs;
}

/** The holder commits after the waiter has logged an error, which is returned. */
async function outlasts(db, holder, wait, errors, wrap = (tx) => tx) {
  await using tx = await db.begin();
  await (await fence(wrap(tx), holder, optionsFor(holder))).save("kept");
  const waiting = wait().catch((error) => error);
  await until("the waiter logs an error", () => errors.length > 0, LIMIT, 50);
  await tx.query("COMMIT");
  const result = await waiting;
  assert(result === "kept" || result instanceof FencedError, String(result));
  assertEquals(errors.length, 1);
  return errors[0];
}

const SCENES = {
  async "a successor ends an idle session, and none of another row, cluster or database"(db, urls) {
    const { democracy, first, current, warnings, errors } = await member();
    await using elsewhere = openDatabase(urls.otherDatabase);
    await using ofDatabase = await elsewhere.begin();
    await using ofCluster = await db.begin();
    await using ofRow = await db.begin();
    await fence(ofDatabase, first);
    await fence(ofCluster, (await member()).first);
    await fence(ofRow, (await twoRuns(democracy))[0]);
    const since = Date.now();
    await using tx = await db.begin();
    const [{ pid }] = await db.rows("SELECT pg_backend_pid() AS pid", tx);
    await (await fence(tx, first, optionsFor(first))).save("frozen");
    assertEquals(await db.commit(current, 1, "SERIALIZABLE"), undefined);
    assert(Date.now() - since >= 10_000);
    await assertRejects(() => tx.query("COMMIT"));
    for (const other of [ofDatabase, ofCluster, ofRow]) assertEquals((await other.query("COMMIT")).command, "COMMIT");
    assertEquals([warnings.filter((text) => text.includes(`session ${pid},`)).length, errors], [1, []]);
  },

  async "a successor ends a session whose two marks could pass for each other"(db) {
    const { first, current, errors } = await member();
    const identity = { ...holderOf(current).identity, cluster: CLUSTERS_WITH_CLOSE_MARKS.pop() };
    await using tx = await db.begin();
    await fence(tx, altered(first, { identity }), { idleTimeout: 30_000 });
    await db.commit(altered(current, { identity }));
    assertEquals(errors, []);
  },

  async "a later run of the same token ends one that hangs in a statement"(db) {
    const [earlier, later] = await twoRuns((await member()).democracy);
    await using tx = await db.begin();
    await fence(tx, earlier);
    await Promise.all([assertRejects(() => tx.query("SELECT pg_sleep(60)")), db.commit(later)]);
  },

  async "a holder is ended neither by itself nor by a successor without a lease"(db) {
    const { first, second, errors } = await member();
    const own = altered(first, {});
    await using tx = await db.begin();
    await fence(tx, own);
    const waiting = Promise.allSettled([db.commit(own), db.commit(unaware(second))]);
    await tx.query("SELECT pg_sleep(10.6); COMMIT");
    assertEquals([(await waiting)[1].status, errors], ["fulfilled", []]);
  },

  async "the server finds a deadlock between two fences"(db) {
    const [a, b] = [await member(), await member()];
    await using one = await db.begin();
    await using other = await db.begin();
    await Promise.all([fence(one, a.first), fence(other, b.first)]);
    const results = await Promise.allSettled([fence(one, unaware(b.second)), fence(other, unaware(a.second))]);
    assertEquals(results.flatMap(({ reason }) => reason?.code ?? []), ["40P01"]);
  },

  async "a later token is not ended"(db) {
    const { first, current, errors } = await member();
    assertStringIncludes(
      await outlasts(db, current, () => db.commit(altered(first, { claim: 9 })), errors),
      '"cluster"',
    );
  },

  async "a later claim is not ended"(db) {
    const { current, errors } = await member();
    await outlasts(db, altered(current, { claim: 2 }), () => db.commit(altered(current, { claim: 1 })), errors);
  },

  async "another member with the same token is not ended"(db) {
    const { current, errors } = await member();
    const identity = { ...holderOf(current).identity, member: "twin" };
    await outlasts(db, current, () => db.commit(altered(current, { identity, claim: 1 })), errors);
  },

  async "an unknown driver is not ended, and short waits add up to an error"(db) {
    const { first, current, errors } = await member();
    const wait = async () => {
      for (;;) {
        await using tx = await db.begin();
        await tx.query("SET LOCAL lock_timeout = 1000");
        const { progress, code } = await fence(tx, current, optionsFor(current)).catch((error) => error);
        if (code !== "55P03") return progress;
      }
    };
    const text = await outlasts(db, first, wait, errors, (tx) => tx.query.bind(tx));
    assert(/session (\d+)\..*idleTimeout.*pg_terminate_backend\(\1\)/u.test(text), text);
  },

  async "a login that has set another role ends its like, and keeps that role"(_, urls) {
    const { first, current, errors } = await member();
    await using db = openDatabase(urls.withSetRole);
    await using frozen = await db.begin();
    await using tx = await db.begin();
    await fence(frozen, first);
    await fence(tx, current);
    const role = () => db.rows("SELECT current_user::text AS name", tx);
    const during = await role();
    await tx.query("COMMIT");
    await assertRejects(() => frozen.query("COMMIT"));
    assertEquals([during, await role(), errors], [[{ name: "owner" }], [{ name: "owner" }], []]);
  },

  async "a role that may not see or end the session goes on waiting"(db, urls) {
    await Promise.all(urls.otherRoles.map(async (url) => {
      const { first, current, errors } = await member();
      await using other = openDatabase(url);
      assertStringIncludes(
        await outlasts(db, first, () => other.commit(current), errors),
        "one role, without SET SESSION AUTHORIZATION",
      );
    }));
  },
};

await serverTest(["postgres", "pgbouncer"], "the waits for a row", async ({ step }) => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  await using admin = openDatabase(server.url);
  await using bouncer = await startPgBouncer(server, { settings: { default_pool_size: "40" } });
  const as = (role) => server.url.replace("postgres@", `${role}@`);
  const urls = {
    otherDatabase: server.url.replace(/postgres$/u, "other"),
    otherRoles: [as("blind"), as("watcher"), as("deputy")],
    withSetRole: as("deputy"),
  };
  await admin.rows("CREATE DATABASE other");
  await using other = openDatabase(urls.otherDatabase);
  for (const db of [admin, other]) await db.commit((await leads(1))[0]);
  await admin.rows(`CREATE USER app; CREATE USER blind; CREATE USER watcher IN ROLE pg_read_all_stats;
    CREATE ROLE owner; CREATE USER deputy IN ROLE owner; ALTER ROLE deputy SET role = owner;
    GRANT USAGE ON SCHEMA _democracy TO PUBLIC; GRANT SELECT, INSERT, UPDATE ON ${admin.table} TO PUBLIC`);

  const played = new Map<string, Promise<void>>();
  const play = (name, scene) => void played.set(name, scene()).get(name)!.catch(() => {});
  for (const [way, url] of [["an ordinary role", as("app")], ["PgBouncer", bouncer.url]]) {
    for (const [name, scene] of Object.entries(SCENES)) {
      play(`${way}: ${name}`, async () => {
        await using db = openDatabase(url);
        await scene(db, urls);
      });
    }
  }
  for (const [name, ended] of played) await step(name, () => ended);
});
