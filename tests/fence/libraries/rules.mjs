// Checks each rule with each library, on the database of an administrator's URL. The libraries use the second URL.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { fence } from "@polis/democracy/fence";
import { runOnce } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";
import { drizzle } from "drizzle-orm/sqlite-proxy";
import knex from "knex";
import { Kysely, SqliteDialect } from "kysely";
import { ON_MYSQL, ON_POSTGRES, ON_POSTGRES_3 } from "./clients.mjs";
import { MYSQL_TABLE } from "./manual.mjs";

const [adminUrl, url = adminUrl] = process.argv.slice(2);
const isPostgres = url.startsWith("postgres");
const admin = (isPostgres ? ON_POSTGRES.pg : ON_MYSQL.mysql2)(adminUrl);
const rows = async (sql) => (await admin.root.query(sql))[isPostgres ? "rows" : 0];
const WRITE = "INSERT INTO writes VALUES (1)";
const ignore = () => {};

/** Returns the progress that it found. */
function commit(db, context, next) {
  return db.transaction(async (tx) => {
    const { progress, save } = await db.fence(tx, context);
    if (next !== undefined) await save(next);
    return progress;
  });
}

/** None may leave a row in `writes`. */
const RULES = {
  async "a missing right or table is a StateError"(db, lead) {
    await rows(isPostgres ? "DROP SCHEMA IF EXISTS _democracy CASCADE" : "DROP TABLE IF EXISTS democracy_fence");
    const attempt = db.transaction(async (tx) => {
      if (isPostgres) await db.query(tx, "SET LOCAL ROLE pg_monitor");
      await db.fence(tx, lead);
    });
    await assert.rejects(attempt.finally(() => isPostgres || rows(MYSQL_TABLE)), { name: "StateError" });
  },

  async "progress commits and rolls back, from the first use"(db, first, second) {
    const value = { last_id: 1, nextName: `'"\\ ? $1 :a 😀` };
    assert.equal(await commit(db, first, value), undefined);
    const undone = db.transaction(async (tx) => {
      await (await db.fence(tx, second)).save("undone");
      throw new Error("roll back");
    });
    await assert.rejects(undone, /roll back/u);
    assert.deepEqual(await commit(db, first), value);
  },

  async "an older leader is refused"(db, first, second) {
    await commit(db, second);
    await assert.rejects(commit(db, first), { name: "FencedError", token: 1, storedToken: 2 });
    if (!isPostgres) return;
    await assert.rejects(db.transaction((tx) => db.fence(tx, first).catch(() => db.query(tx, WRITE))));
  },

  async "the pool is refused"(db, first, second) {
    await assert.rejects(db.fence(db.root, second), /TypeError.*not in a transaction/u);
    await commit(db, first);
  },

  async "a save after the end is refused"(db, lead) {
    const { save } = await db.transaction((tx) => db.fence(tx, lead));
    await assert.rejects(save("late"));
    assert.equal(await commit(db, lead), undefined);
  },

  async "a conflict makes a run lost"(db) {
    const warnings = [];
    const logger = { debug: ignore, info: ignore, error: ignore, warn: (text) => warnings.push(text) };
    await runOnce(new FakeDemocracy({ logger }), "job", async (run) => {
      if (run.attempt > 1) return;
      if (!isPostgres) return await admin.transaction((tx) => fence(tx, run).then(() => commit(db, run)));
      await db.transaction(async (tx) => {
        for (const sql of ["SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "TABLE writes"]) await db.query(tx, sql);
        await admin.transaction((other) => fence(other, run));
        await db.fence(tx, run);
      });
    });
    assert.match(warnings.join(), /has lost a run/u);
  },

  async "a wait for the row that outlasts Prisma's timeout makes a run lost"(db) {
    if (!isPostgres || db.root.$connect === undefined) return;
    const warnings = [];
    const logger = { debug: ignore, info: ignore, error: ignore, warn: (text) => warnings.push(text) };
    await runOnce(new FakeDemocracy({ logger }), "job", async (run) => {
      if (run.attempt > 1) return;
      let waiting;
      await admin.transaction(async (frozen) => {
        await fence(frozen, run);
        await new Promise((begun) => {
          const work = (tx) => (begun(), fence(tx, run).then(() => db.query(tx, WRITE)));
          (waiting = db.root.$transaction(work, { timeout: 500 })).catch(ignore);
        });
        await sleep(1500);
      });
      await waiting;
    });
    assert.match(warnings.join(), /has lost a run/u);
  },

  async "work that outlasts the idle limit commits nothing, and the pool recovers"(db, lead) {
    if (!isPostgres) return;
    const untilEnded = () => admin.transaction((tx) => fence(tx, lead));
    const pauses = [
      () => untilEnded().then(() => sleep(20)),
      // A pool may reconnect for another user, or make that wait.
      () => pauses[0]().then(() => Promise.race([db.query(db.root, "TABLE writes").catch(ignore), sleep(150)])),
      // A frozen process sends its next statement before it learns of the end.
      () => execFileSync("psql", [adminUrl, "-c", "BEGIN; LOCK _democracy.democracy_fence; END"]),
    ];
    for (const pause of pauses) {
      let working;
      const work = async (tx) => {
        const { save } = await db.fence(tx, lead, { idleTimeout: 100 });
        await pause();
        for (let count = 0; count < 2; count++) await db.query(tx, WRITE).catch(ignore);
        await save("late");
      };
      await assert.rejects(db.transaction((tx) => working = work(tx)));
      await assert.rejects(working);
      assert.equal(await commit(db, lead), undefined);
    }
  },
};

async function check(name, rule) {
  const fail = (error) => {
    console.error(`FAILED ${name}:`, error);
    process.exitCode = 1;
  };
  const democracy = new FakeDemocracy();
  const leads = [];
  while (leads.length < 2) {
    await democracy.lose();
    await democracy.elect();
    leads.push(await democracy.lead((lead) => lead));
  }
  process.on("uncaughtException", fail);
  await Promise.race([rule(...leads), sleep(60_000).then(() => assert.fail("it hangs"))]).catch(fail);
  process.off("uncaughtException", fail);
  if ((await rows("SELECT n FROM writes")).length > 0) fail("a write has committed");
  await rows("DELETE FROM writes");
}

await rows("CREATE TABLE IF NOT EXISTS writes (n integer)");
for (const [library, open] of Object.entries(isPostgres ? ON_POSTGRES : ON_MYSQL)) {
  const { wrap = (tx) => tx, options, ...db } = await open(url);
  db.fence = (tx, context, more) => fence(wrap(tx), context, { ...options, ...more });
  for (const [name, rule] of Object.entries(RULES)) {
    await check(`${library}: ${name}`, (...leads) => rule(db, ...leads));
  }
}
for (const [library, open] of Object.entries(isPostgres ? ON_POSTGRES_3 : {})) {
  await check(library, async (first, second) => {
    const db = { ...open(url), fence };
    await commit(db, first, "saved");
    assert.equal(await commit(db, second), "saved");
    await assert.rejects(commit(db, first), /FencedError/u);
    await db.transaction(async (tx) => {
      await assert.rejects(fence(tx, second, { idleTimeout: 5000 }), /Install version 4/u);
      await fence(tx, second);
      assert.match(JSON.stringify(await db.query(tx, "SHOW idle_in_transaction_session_timeout")), /2147483647ms/u);
    });
  });
}

const WRONG = [
  [/TypeError.*pass a function/u, {}, null, { query() {} }, Promise.resolve(admin.root)],
  [/TypeError.*statement's rows/u, ignore, () => 1, () => ({ rowCount: 1 }), () => [], () => ["text"]],
  [
    /TypeError.*Postgres, MySQL or MariaDB/u,
    drizzle(ignore),
    new Kysely({ dialect: new SqliteDialect({}) }),
    knex({ client: "sqlite3", useNullAsDefault: true }),
  ],
];
for (const [error, ...all] of WRONG) {
  for (const [index, tx] of all.entries()) {
    await check(`${error} ${index}`, (lead) => assert.rejects(fence(tx, lead), error));
  }
}
process.exit();
