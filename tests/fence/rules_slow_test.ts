/** The rules that hold on every database. */

import { assert, assertEquals, assertInstanceOf, assertRejects, assertStringIncludes } from "@std/assert";
import { Buffer } from "node:buffer";
import { Democracy, StateError } from "../../mod.ts";
import { fence, FencedError } from "../../src/fence/mod.ts";
import { formatSaved } from "../../src/fence/progress.ts";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { serverTest } from "../witness/support.ts";
import { startMariadb, startMysql } from "../../support/harness/mysql_servers.ts";
import { STEADY } from "../../support/harness/members.ts";
import { startPgBouncer, startPostgres } from "../../support/harness/servers.ts";
import { NAME_RULES } from "./name_rules.ts";
import { leads, listening, MYSQL_TABLE, openDatabase, optionsFor, unaware } from "./support.ts";

const LEVELS = ["READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"];
const ALONE = { ...STEADY, source: "127.0.0.1:0", peers: [], broadcast: false };

const RULES = {
  async "progress passes from leader to leader, and only with a commit"(db) {
    const [first, second] = await leads(2);
    assertEquals(await db.commit(first, { offset: 1 }), undefined);
    {
      await using tx = await db.begin();
      await (await fence(tx, second, optionsFor(second))).save({ offset: 2 });
    }
    assertEquals(await db.commit(first), { offset: 1 });
    assertEquals(await db.commit({ ...second }, null), { offset: 1 });
    assertEquals(await db.commit(second), null);
  },

  async "an older leader is refused, and the error has both tokens"(db) {
    const [first, second] = await leads(2);
    await db.commit(second);
    const error = await assertRejects(() => db.commit(first), FencedError, "with the token 1: a later leader");
    assertEquals([error.code, error.token, error.storedToken], ["fenced", 1, 2]);
  },

  async "no isolation level lets an older leader through, whenever its snapshot was taken"(db) {
    for (const level of LEVELS) {
      for (const hasRow of [false, true]) {
        const [first, second] = await leads(2);
        if (hasRow) await db.commit(first);
        await using early = await db.begin(level);
        await using waiting = await db.begin(level);
        await using newer = await db.begin(level);
        await early.query("SELECT * FROM counter");
        await fence(newer, second);
        const blocked = assertRejects(() => fence(waiting, unaware(first)));
        await db.untilBlocked();
        await newer.query("COMMIT");
        const errors = [await blocked];
        await waiting.query("ROLLBACK");
        errors.push(await assertRejects(() => fence(early, first)));
        for (const error of errors) {
          assert(["fenced", "40001", "ER_CHECKREAD"].includes(error.code), `${level}: ${error}`);
        }
      }
    }
  },

  async "a successor that has waited sees the last batch, or conflicts"(db) {
    for (const [index, level] of LEVELS.entries()) {
      const [first, second] = await leads(2);
      await using older = await db.begin(level);
      await using newer = await db.begin(level);
      const { save } = await fence(older, first, optionsFor(first));
      const next = fence(newer, second, optionsFor(second)).catch((error) => error);
      await db.untilBlocked();
      await older.query(`UPDATE counter SET n = ${index + 1}`);
      await save("last");
      await older.query("COMMIT");
      const { progress, code } = await next;
      if (db.isPostgres && index >= 2) assertEquals(code, "40001");
      else assertEquals([progress, (await db.rows("SELECT n FROM counter", newer))[0].n], ["last", index + 1]);
    }
  },

  async "a refusal that is caught commits nothing"(db) {
    const [first, second] = await leads(2);
    await db.commit(second);
    await using tx = await db.begin();
    await tx.query("UPDATE counter SET n = -1");
    await assertRejects(() => fence(tx, first), FencedError);
    await assertRejects(() => tx.query("UPDATE counter SET n = -1"));
    await tx.query("COMMIT");
    assertEquals(await db.rows("SELECT n FROM counter WHERE n < 0"), []);
    await tx.query("UPDATE counter SET n = 0");
  },

  async "a refusal that comes after its transaction's end leaves the next one alone"(db) {
    const [first, second] = await leads(2);
    await db.commit(second);
    await using tx = await db.begin();
    const run = async (sql, values) => {
      if (sql.startsWith("SELECT token")) {
        for (const each of ["ROLLBACK", "BEGIN", "UPDATE counter SET n = -1"]) await tx.query(each);
      }
      return await tx.query(sql, values);
    };
    await assertRejects(() => fence(run, first, { dialect: db.isPostgres ? "postgres" : "mysql" }));
    assert((await db.rows("SELECT n FROM counter WHERE n < 0", tx)).length > 0);
    await tx.query("ROLLBACK");
  },

  async "a refusal commits no write of another branch"(db) {
    const [first, second] = await leads(2);
    await db.commit(second);
    await using tx = await db.begin();
    const writing = assertRejects(async () => {
      for (let count = 0; count < 100; count++) await tx.query("UPDATE counter SET n = -1");
    });
    await Promise.all([writing, assertRejects(() => fence(tx, first), FencedError)]);
    await tx.query("ROLLBACK");
    assertEquals(await db.rows("SELECT n FROM counter WHERE n < 0"), []);
  },

  async "a wait ends at the signal and at the session's timeouts, which stay as they were"(db) {
    await using democracy = new FakeDemocracy();
    const [first, ...others] = await leads(3, democracy);
    await db.commit(first);
    await using holding = await db.begin();
    await fence(holding, first);
    const timeouts = db.isPostgres
      ? [["LOCAL lock_timeout = 300", "55P03"], ["LOCAL statement_timeout = 300", "57014"]]
      : [["innodb_lock_wait_timeout = 2", "ER_LOCK_WAIT_TIMEOUT"]];
    const timedOut = timeouts.map(async ([setting, code], index) => {
      await using tx = await db.begin();
      await tx.query(`SET ${setting}`);
      assertEquals((await assertRejects(() => fence(tx, unaware(others[index])))).code, code);
      if (db.isPostgres) return;
      assertEquals(await db.rows("SELECT @@innodb_lock_wait_timeout AS own", tx), [{ own: 2 }]);
      await tx.query("SET innodb_lock_wait_timeout = DEFAULT");
    });
    await leads(1, democracy);
    const controller = new AbortController();
    const aborted = democracy.lead(async (lead) => {
      await using tx = await db.begin();
      const waiting = assertRejects(() => fence(tx, lead), Error, "enough");
      controller.abort(new Error("enough"));
      await waiting;
      await assertRejects(() => tx.query("UPDATE counter SET n = -1"));
    }, { signal: controller.signal });
    await Promise.all([...timedOut, aborted]);
  },

  async "an earlier holder that never leaves the row free does not starve its successor"(db) {
    const [first, second] = await leads(2);
    await db.commit(first);
    const loops = Array.from({ length: 3 }, () =>
      assertRejects(async () => {
        for (;;) await db.commit(first);
      }, FencedError));
    await db.commit(first);
    await Promise.all([db.commit(second), ...loops]);
  },

  async "another process with the same id and token is refused, resigns, and logs the remedy"(db) {
    const { logger, errors } = listening();
    const options = {
      ...ALONE,
      id: "twin",
      cluster: "twins",
      logger,
      fencing: { mint: () => Promise.resolve(2 ** 52) },
    };
    await using one = new Democracy(options);
    await using other = new Democracy(options);
    await one.lead((lead) => db.commit(lead));
    await other.lead(async (lead) => {
      await assertRejects(() => db.commit(lead), FencedError, `another process or a later run has committed`);
      assertEquals([lead.signal.aborted, other.isLeader(), errors.length], [true, false, 1]);
    });
    assertStringIncludes(errors[0], `set the token to 0 in the row of ${db.table} with the cluster "twins"`);
  },

  async "an earlier run of the same member and token is refused"(db) {
    await using democracy = new FakeDemocracy();
    const runs = [];
    schedule(democracy, "report", "* * * * *", (run) => runs.push(run));
    await democracy.advance(120_000);
    assertEquals(runs[0].token, runs[1].token);
    await db.commit(runs[0], "done");
    assertEquals(await db.commit(runs[1]), undefined);
    await assertRejects(() => db.commit(runs[0]), FencedError, 'the job "report"');
  },

  async "a runOnce resumes in its next attempt, and starts anew after a removal"(db) {
    await using democracy = new FakeDemocracy({ logger: listening().logger });
    const found = [];
    const work = async (run) => {
      found.push(await db.commit(run, found.length));
      if (run.attempt === 1) throw new Error("after the commit");
    };
    await runOnce(democracy, "import", work);
    await jobAdmin(democracy).remove("import");
    await runOnce(democracy, "import", work);
    assertEquals(found, [undefined, 0, undefined, 2]);
  },

  async "names and progress stay text, and each name has its own row"(db) {
    await using democracy = new FakeDemocracy();
    const names = ["a", "A", "a ", "ä", `'; --\\ $1 ? "`, "😀".repeat(16)];
    const shards = [];
    democracy.spread(names, { start: (shard) => shards.push(shard) });
    for (const election of names) await democracy.elect({ election });
    const valueOf = ({ name }) => ({ [name]: `${name}\0\ud800` });
    assertEquals(shards.length, names.length);
    {
      await using tx = await db.begin();
      const fences = [];
      for (const shard of shards) fences.push(await fence(tx, shard));
      for (const [index, { save }] of fences.entries()) await save(valueOf(shards[index]));
      await tx.query("COMMIT");
    }
    for (const shard of shards) assertEquals(await db.commit(shard), valueOf(shard));
  },

  async "a row holds the largest value under each of its names"(db) {
    const [lead] = await leads(1, new FakeDemocracy({ cluster: "largest" }));
    const largest = "é".repeat(2047);
    const named = Array.from({ length: 64 }, (_, index) => [`${"é".repeat(29)}${index}`, largest]);
    await db.commit(lead);
    const hex = Buffer.from(formatSaved({ isClaimed: true, named })).toString("hex");
    const text = db.isPostgres ? `convert_from(decode('${hex}', 'hex'), 'UTF8')` : `UNHEX('${hex}')`;
    await db.rows(`UPDATE ${db.table} SET progress = ${text} WHERE cluster LIKE 'largest%'`);
    await db.commit(lead, largest);
    await using tx = await db.begin();
    for (const name of ["default", named[63][0]]) assertEquals((await fence(tx, lead, { name })).progress, largest);
  },

  async "a call outside a transaction is refused, and takes no row"(db) {
    const [first, second] = await leads(2);
    await using connection = await db.begin();
    await connection.query("COMMIT");
    for (const tx of [db.pool, connection]) {
      await assertRejects(() => fence(tx, second), TypeError, "not in a transaction");
    }
    await db.commit(first);
  },

  async "a save outside the transaction of its fence is refused"(db) {
    const [lead] = await leads(1);
    await db.commit(lead, "kept");
    for (const between of [["COMMIT"], ["ROLLBACK"], ["COMMIT", "BEGIN"], ["ROLLBACK", "BEGIN", "fence"]]) {
      await using tx = await db.begin();
      const { save } = await fence(tx, lead, optionsFor(lead));
      for (const sql of between) await (sql === "fence" ? fence(tx, lead) : tx.query(sql));
      await assertRejects(() => save("late"), TypeError, "has ended");
      await tx.query("COMMIT");
    }
    assertEquals(await db.commit(lead), "kept");
  },

  async "a save that is not awaited goes before the commit, or fails"(db) {
    const [lead] = await leads(1);
    await using tx = await db.begin();
    const { save } = await fence(tx, lead, optionsFor(lead));
    const [{ status }] = await Promise.allSettled([save(1), tx.query("COMMIT")]);
    assertEquals([status, await db.commit(lead)], db.isPostgres ? ["fulfilled", 1] : ["rejected", undefined]);
  },

  async "a save works in a nested transaction, and not after its fence was rolled back"(db) {
    const [first, second] = await leads(2);
    await db.commit(first);
    await using tx = await db.begin();
    for (const context of [first, ...await leads(1)]) {
      await tx.query("SAVEPOINT inside");
      const { save } = await fence(tx, context, optionsFor(context));
      await tx.query("ROLLBACK TO SAVEPOINT inside");
      await assertRejects(() => save("undone"), TypeError, "has ended");
    }
    const outer = await fence(tx, first, optionsFor(first));
    await tx.query("SAVEPOINT inside");
    await outer.save("nested");
    await tx.query("RELEASE SAVEPOINT inside");
    await tx.query("SAVEPOINT inside");
    const undone = await fence(tx, second, optionsFor(second));
    await tx.query("ROLLBACK TO SAVEPOINT inside");
    await assertRejects(() => undone.save("undone"), TypeError, "has ended");
    await tx.query("COMMIT");
    assertEquals(await db.commit(first), "nested");
  },
};

async function checkRules(t, url) {
  await using db = openDatabase(url);
  if (!db.isPostgres) {
    await t.step("the errors say what the user must set up", async () => {
      const [lead] = await leads(1);
      const error = await assertRejects(() => db.commit(lead));
      assertInstanceOf(error, StateError);
      assertStringIncludes(error.message.replaceAll(/\s/gu, ""), MYSQL_TABLE.replaceAll(/\s/gu, ""));
      await using tx = await db.begin();
      await assertRejects(() => fence(tx, lead, { idleTimeout: 5000 }), TypeError, "wait_timeout");
    });
    await db.rows(MYSQL_TABLE);
  }
  await db.rows("CREATE TABLE counter AS SELECT 0 AS n");
  for (const [name, rule] of Object.entries({ ...RULES, ...NAME_RULES })) await t.step(name, () => rule(db));
}

await serverTest(["postgres"], "the fence on Postgres", async (t) => {
  await using server = await startPostgres();
  await checkRules(t, server.url);
});

await serverTest(["postgres", "pgbouncer"], "the fence through PgBouncer", async (t) => {
  await using server = await startPostgres();
  await using bouncer = await startPgBouncer(server);
  await checkRules(t, bouncer.url);
});

await serverTest(["mariadb"], "the fence on MariaDB", async (t) => {
  await using server = await startMariadb({ settings: { "sql-mode": "ANSI,NO_BACKSLASH_ESCAPES,TRADITIONAL" } });
  await checkRules(t, server.url);
});

await serverTest(["mysql"], "the fence on MySQL", async (t) => {
  await using server = await startMysql();
  await checkRules(t, server.url);
});
