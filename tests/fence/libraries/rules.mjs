// Checks each rule with each library, on the database of an administrator's URL. The libraries use the second URL.
// Further arguments name the libraries to check.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { fence } from "@polis/democracy/fence";
import { runOnce } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";
import { drizzle as drizzlePg } from "drizzle-orm/node-postgres";
import { drizzle } from "drizzle-orm/sqlite-proxy";
import knex from "knex";
import { Kysely, SqliteDialect } from "kysely";
import { transactionOf } from "./adapters.mjs";
import { ON_MYSQL, ON_POSTGRES, ON_POSTGRES_3, ON_REQUEST } from "./clients.mjs";
import { MYSQL_TABLE } from "./manual.mjs";
import { behindProxy } from "./proxies.mjs";

const [adminUrl, url = adminUrl, ...named] = process.argv.slice(2);
const isPostgres = url.startsWith("postgres");
const admin = (isPostgres ? ON_POSTGRES.pg : ON_MYSQL.mysql2)(adminUrl, 1);
const rows = async (sql) => (await admin.root.query(sql))[isPostgres ? "rows" : 0];
const WRITE = "INSERT INTO writes VALUES (1)";
const ignore = () => {};
const SILENT = { debug: ignore, info: ignore, warn: ignore, error: ignore };
/** The libraries that work behind a proxy which does not bind their methods. */
const WORKS_UNBOUND = /Drizzle|Knex|TypeORM|Prisma|^postgres/u;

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

  async "a conflict makes a run lost"(db) {
    const warnings = [];
    const logger = { ...SILENT, warn: (text) => warnings.push(text) };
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
    const logger = { ...SILENT, warn: (text) => warnings.push(text) };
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

  async "a session that is ended, idle or in a statement, commits nothing, and the pool recovers"(db, lead) {
    if (!isPostgres) return;
    const expected = ["Kysely", "a function"].includes(db.library) ? "unknown" : "survives";
    assert.equal(await db.transaction((tx) => Promise.resolve(db.adapt(tx).sessionEnd)), expected);
    const idle = async (_, pid) => {
      await rows(`SELECT pg_terminate_backend(${pid})`);
      await untilRow(`SELECT WHERE NOT EXISTS (SELECT FROM pg_stat_activity WHERE pid = ${pid})`);
    };
    const inStatement = (tx) =>
      Promise.allSettled(
        ["DO 'BEGIN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(60); END'", WRITE].map((sql) =>
          db.query(tx, sql)
        ),
      );
    for (const end of [idle, inStatement]) {
      let working;
      const work = async (tx) => {
        const { save } = await db.fence(tx, lead);
        await end(tx, ...await db.adapt(tx).run("SELECT pg_backend_pid()::text"));
        for (let count = 0; count < 2; count++) await db.query(tx, WRITE).catch(ignore);
        await assert.rejects(save("late"));
      };
      await assert.rejects(db.transaction((tx) => working = work(tx)));
      await working;
      assert.equal(await commit(db, lead), undefined);
    }
  },

  async "a transaction goes on after a rollback to a savepoint"(db, lead) {
    if (!/Drizzle|Knex|TypeORM$/u.test(db.library)) return;
    await db.transaction(async (tx) => {
      const { save } = await db.fence(tx, lead);
      const inner = tx.transaction((nested) => db.query(nested, WRITE).then(() => db.query(nested, "WRONG")));
      await assert.rejects(inner, /WRONG/u);
      await save("kept");
    });
    assert.equal(await commit(db, lead), "kept");
  },

  async "the application's own QueryRunner streams, and is as before after its transaction"(db, lead) {
    if (db.library !== "TypeORM") return;
    const runner = db.root.createQueryRunner();
    const connection = await runner.connect();
    for (const end of ["rollbackTransaction", "commitTransaction", "rollbackTransaction"]) {
      await runner.startTransaction("SERIALIZABLE");
      await fence(runner, lead);
      assert.deepEqual(await (await runner.stream("SELECT 'a' AS a")).toArray(), [{ a: "a" }]);
      await runner[end]();
      assert(await runner.connect() === connection);
      await runner.query("SELECT 1");
    }
    await runner.release();
  },

  async "Drizzle on a single client works after a rollback"(db) {
    if (db.library !== "Drizzle on pg") return;
    const [lead] = await leadsOf(new FakeDemocracy({ logger: SILENT }));
    const client = await db.root.$client.connect();
    const single = drizzlePg({ client });
    for (const wrap of [(tx) => tx, (tx) => new Proxy(tx, {})]) {
      await assert.rejects(single.transaction((tx) => fence(wrap(tx), lead).then(() => tx.rollback())), /Rollback/u);
      await single.execute("SELECT 1");
      assert(single.session.client === client);
    }
    client.release();
  },

  async "a timeout of Knex cancels its statement"(db, lead) {
    if (isPostgres || db.library !== "Knex") return;
    await db.transaction(async (tx) => {
      await fence(tx, lead);
      await assert.rejects(tx.raw("SELECT SLEEP(100)").timeout(50, { cancel: true }), /timeout/u);
    });
  },

  async "the option dialect wins over a guess"(db, lead) {
    if (db.library !== "mysql2") return;
    await db.transaction((tx) => fence({ unsafe: (sql, values) => tx.query(sql, values) }, lead, { dialect: "mysql" }));
  },
};

/** These also hold if `fence` gets a proxy of the current transaction. */
const PROXY_RULES = {
  async "a save after the end is refused"(db, lead) {
    const { save } = await db.transaction((tx) => db.fence(tx, lead));
    await assert.rejects(save("late"));
    assert.equal(await commit(db, lead), undefined);
  },

  async "a save from another async context reaches its transaction"(db, lead) {
    let call;
    const elsewhere = new Promise((resolve) => call = resolve).then((save) => save("elsewhere"));
    await db.transaction(async (tx) => {
      call((await db.fence(tx, lead)).save);
      await elsewhere;
    });
    assert.equal(await commit(db, lead), "elsewhere");
  },

  async "no branch of a Promise.all writes after another has thrown"(db, lead) {
    if (db.isPooledClient) return;
    let branches;
    const attempt = db.transaction(async (tx) => {
      await db.fence(tx, lead);
      branches = [0, 1, 2, 3].map(async (index) => {
        await db.query(tx, WRITE);
        if (index === 1) throw new Error("one branch");
        for (let count = 0; count < 3; count++) await db.query(tx, WRITE);
      });
      await Promise.all(branches);
    });
    await assert.rejects(attempt, /one branch/u);
    await Promise.allSettled(branches);
    await commit(db, lead);
  },

  async "no branch of a Promise.all writes after a deadlock"(db, lead) {
    if (isPostgres || db.isPooledClient || db.library === "Bun.sql") return;
    const wait = (seconds) => `SET innodb_lock_wait_timeout = ${seconds}`;
    const lock = (...keys) => `INSERT INTO locks VALUES (${keys.join("), (")})`;
    let branches, rivalWaits;
    await admin.transaction(async (rival) => {
      // The server rolls back the transaction that has written less.
      for (const sql of [wait(50), lock(...Array(50).keys())]) await rival.query(sql);
      const attempt = db.transaction(async (tx) => {
        await db.fence(tx, lead);
        for (const sql of [wait(50), lock(-1)]) await db.query(tx, sql);
        rivalWaits = rival.query(lock(-1));
        await Promise.all(branches = [lock(0), WRITE, WRITE].map(async (sql) => await db.query(tx, sql)));
      });
      await assert.rejects(attempt, (error) => /deadlock/iu.test(inspect(error)));
      await Promise.allSettled([...branches, rivalWaits]);
      for (const sql of [wait("DEFAULT"), "DELETE FROM locks"]) await rival.query(sql);
    });
    await commit(db, lead);
  },
};

/** Needs a pool of two connections. */
async function leavesOthersAlone(db, first, second) {
  await commit(db, second);
  const undone = db.transaction((tx) => db.fence(tx, second).then(() => Promise.reject(new Error("roll back"))));
  await assert.rejects(undone, /roll back/u);
  await assert.rejects(commit(db, first), { name: "FencedError" });
  // On a shared connection, the inner commit would take the outer write with it.
  const outer = db.transaction(async (tx) => {
    await db.query(tx, WRITE);
    await db.transaction((other) => db.query(other, "INSERT INTO writes VALUES (2)"));
    throw new Error("roll back");
  });
  await assert.rejects(outer, /roll back/u);
  assert.deepEqual(await rows("SELECT n FROM writes"), [{ n: 2 }]);
  await db.query(db.root, "DELETE FROM writes");
}

async function untilRow(sql) {
  while ((await rows(sql)).length === 0) await sleep(2);
}

async function leadsOf(democracy) {
  const leads = [];
  while (leads.length < 2) {
    await democracy.lose();
    await democracy.elect();
    leads.push(await democracy.lead((lead) => lead));
  }
  return leads;
}

async function check(name, rule, mayLackGuard = false) {
  const fail = (error) => {
    console.error(`FAILED ${name}:`, error);
    process.exitCode = 1;
  };
  const warn = (text) => text.includes("cannot guard") && !mayLackGuard && fail(text);
  const leads = await leadsOf(new FakeDemocracy({ logger: { ...SILENT, warn } }));
  process.on("uncaughtException", fail);
  await Promise.race([rule(...leads), sleep(60_000).then(() => assert.fail("it hangs"))]).catch(fail);
  process.off("uncaughtException", fail);
  if ((await rows("SELECT n FROM writes")).length > 0) fail("a write has committed");
  await rows("DELETE FROM writes");
}

await rows("CREATE TABLE IF NOT EXISTS writes (n integer)");
await rows("CREATE TABLE IF NOT EXISTS locks (n integer PRIMARY KEY)");
const usual = isPostgres ? ON_POSTGRES : ON_MYSQL;
async function connect(library, size) {
  const { wrap = (tx) => tx, options, ...db } = await (usual[library] ?? ON_REQUEST[library])(url, size);
  db.library = library;
  db.adapt = (tx) => transactionOf(wrap(tx), options?.dialect);
  const nameOf = (context) => "attempt" in context ? undefined : "orders";
  db.fence = (tx, context, more) => fence(wrap(tx), context, { name: nameOf(context), ...options, ...more });
  return db;
}

async function checkAll(db, rules) {
  const subject = db.proxy === undefined ? db.library : `${db.library} behind a ${db.proxy} proxy`;
  // These proxies stand for the pool outside their transaction, which `fence` warns of.
  const mayLackGuard = db.proxy !== undefined;
  for (const [name, rule] of Object.entries(rules)) {
    await check(`${subject}: ${name}`, (...leads) => rule(db, ...leads), mayLackGuard);
  }
}

for (const library of named.length > 0 ? named : Object.keys(usual)) {
  const kinds = WORKS_UNBOUND.test(library) ? ["binding", "bare"] : ["binding"];
  const withProxies = (db) => [db, ...kinds.map((kind) => behindProxy(db, kind))];
  // With one connection, a statement that outlives its transaction meets the next user of the pool.
  const narrow = await connect(library, 1);
  await checkAll(narrow, RULES);
  for (const db of withProxies(narrow)) await checkAll(db, PROXY_RULES);
  for (const db of withProxies(await connect(library, 2))) {
    await checkAll(db, { "unfenced transactions roll back, and have their own connections": leavesOthersAlone });
  }
}
for (const [library, open] of Object.entries(isPostgres && named.length === 0 ? ON_POSTGRES_3 : {})) {
  await check(`${library} is refused, and commits nothing if that is caught`, async (lead) => {
    const db = { ...open(url), fence };
    await assert.rejects(commit(db, lead), /TypeError.*Install version 4/u);
    await assert.rejects(db.transaction(async (tx) => {
      await db.query(tx, WRITE);
      await fence(tx, lead).catch(ignore);
    }));
  });
}

const WRONG = [
  [/TypeError.*has parsed a column/u, () => [{ parsed: ["1"] }]],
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
