/** On Postgres, the fence also creates the table and ends idle transactions. */

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { StateError } from "../../mod.ts";
import { fence, FencedError } from "../../src/fence/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { postgres } from "../../src/witness/mod.ts";
import { NEVER, serverTest } from "../witness/support.ts";
import { startPostgres } from "../../support/harness/servers.ts";
import { leads, listening, openDatabase } from "./support.ts";

async function inUnusualDatabases(step, server, db) {
  await step("a new table's publications and other writers are named, and readers keep their right", async () => {
    await db.rows("DROP SCHEMA _democracy CASCADE");
    await db.rows(`CREATE ROLE reader; CREATE ROLE writer; CREATE PUBLICATION everything FOR ALL TABLES;
      ALTER DEFAULT PRIVILEGES GRANT USAGE ON SCHEMAS TO reader, writer;
      ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO writer`);
    const { logger, warnings } = listening();
    await db.commit((await leads(1, new FakeDemocracy({ logger })))[0]);
    assertEquals(warnings.map((each) => /\((.*?)\)/u.exec(each)[1]), ["everything", "writer"]);
    await db.rows(`SET LOCAL ROLE reader; TABLE ${db.table}`);
    await db.rows("DROP OWNED BY reader, writer; DROP PUBLICATION everything");
  });

  await step("a LATIN1 database holds any name and progress", async () => {
    await db.rows("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0");
    await using latin = openDatabase(new URL("latin", server.url).href);
    const [earlier, later] = await leads(2, new FakeDemocracy({ cluster: "Łódź", id: "Ł" }));
    await latin.commit(earlier, { Ł: "é\\🗳" });
    assertEquals(await latin.commit(later), { Ł: "é\\🗳" });
    await assertRejects(() => latin.commit(earlier), FencedError);
    assertEquals((await latin.rows(`SELECT FROM ${db.table} WHERE cluster LIKE '%{U+0141}ód{U+017A}%'`)).length, 1);
  });
}

const NAMED = { name: "mails" };

await serverTest(["postgres"], "the fence's table in Postgres", async ({ step }) => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  await using db = openDatabase(server.url);
  const drop = () => db.rows("DROP SCHEMA IF EXISTS _democracy CASCADE");
  const commitAny = async (level?) => await db.commit((await leads(1))[0], "done", level);

  await step("several first uses at once succeed, also if the first rolls back", async () => {
    for (const level of ["READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"]) {
      for (const end of ["COMMIT", "ROLLBACK"]) {
        await drop();
        await using tx = await db.begin(level);
        await fence(tx, (await leads(1))[0]);
        const others = Promise.all(Array.from({ length: 4 }, () => commitAny(level)));
        await db.untilBlocked(4);
        await tx.query(end);
        await others;
        assertEquals((await db.rows(`TABLE ${db.table}`)).length, end === "COMMIT" ? 5 : 4);
      }
    }
  });

  await step("the wait for the table outlasts the session's timeouts, and keeps them", async () => {
    await drop();
    await using creating = await db.begin();
    await fence(creating, (await leads(1))[0]);
    await using tx = await db.begin();
    await tx.query("SET LOCAL lock_timeout = 50");
    let tries = 0;
    await fence(async (sql, values) => {
      if (sql.startsWith("DO") && ++tries === 2) await creating.query("COMMIT");
      return await tx.query(sql, values);
    }, (await leads(1))[0]);
    assertEquals(await db.rows("SHOW lock_timeout", tx), [{ lock_timeout: "50ms" }]);
  });

  await step("the table gets no default grants, also in a schema that is newer than the snapshot", async () => {
    await drop();
    await db.rows("ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO PUBLIC");
    await using tx = await db.begin("REPEATABLE READ");
    await tx.query("SELECT 1");
    await postgres(db.pool, { proofs: false }).read("billing", NEVER);
    await db.rows(`DROP TABLE ${db.table}`);
    await fence(tx, (await leads(1))[0]);
    assertEquals(await db.rows(`SELECT has_table_privilege('public', '${db.table}', 'SELECT') AS may`, tx), [{
      may: false,
    }]);
    await db.rows("ALTER DEFAULT PRIVILEGES REVOKE ALL ON TABLES FROM PUBLIC");
  });

  await inUnusualDatabases(step, server, db);

  await step("a role without rights gets the statements that cure it", async () => {
    await drop();
    for (const role of ["First", "Second"]) {
      await db.rows(`CREATE ROLE "${role}" LOGIN`);
      await using own = openDatabase(server.url.replace("postgres@", `${role}@`));
      const [lead] = await leads(1);
      const { message } = await assertRejects(() => own.commit(lead), StateError);
      await db.rows(message.split("administrator: ")[1]);
      await own.commit(lead, role);
      assertEquals(await own.commit(lead), role);
    }
  });
});

await serverTest(["postgres"], "the fence's cost and limits in Postgres", async ({ step }) => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  await using db = openDatabase(server.url);
  await db.commit((await leads(1))[0]);

  await step("a steady fence takes two statements, and a save one", async () => {
    await using tx = await db.begin();
    let count = 0;
    const { save } = await fence((sql, values) => (count++, tx.query(sql, values)), (await leads(1))[0], NAMED);
    assertEquals(count, 2);
    await save(1);
    assertEquals(count, 3);
  });

  await step("the transactions of two elections do not conflict at SERIALIZABLE", async () => {
    const contexts = [...await leads(1), ...await leads(1)];
    for (const context of contexts) await db.commit(context);
    await db.rows(`ANALYZE ${db.table}`);
    await using one = await db.begin("SERIALIZABLE");
    await using other = await db.begin("SERIALIZABLE");
    for (const each of [await fence(one, contexts[0], NAMED), await fence(other, contexts[1], NAMED)]) {
      await each.save(1);
    }
    for (const tx of [one, other]) assertEquals((await tx.query("COMMIT")).command, "COMMIT");
  });

  await step("the server finds a deadlock between a holder's own transactions", async () => {
    const [lead] = await leads(1);
    await using one = await db.begin();
    await using other = await db.begin();
    for (const tx of [one, other]) await tx.query("SET LOCAL deadlock_timeout = 300");
    await fence(one, lead);
    await other.query("SELECT pg_advisory_xact_lock(1)");
    const ends = await Promise.allSettled([fence(other, lead), one.query("SELECT pg_advisory_xact_lock(1)")]);
    assertEquals(ends.flatMap(({ reason }) => reason?.code ?? []), ["40P01"]);
  });

  await step("the idle limit keeps a stricter setting, and ends with the transaction", async () => {
    const [lead] = await leads(1);
    await using tx = await db.begin();
    const shown = async () => Object.values((await db.rows("SHOW idle_in_transaction_session_timeout", tx))[0])[0];
    const cases = [["9500ms", undefined, "9500ms"], ["1d", 60_000, "1min"], ["2min", undefined, "2min"], [
      "0",
      undefined,
      "5min",
    ]];
    for (const [own, idleTimeout, expected] of cases) {
      await tx.query(`SET idle_in_transaction_session_timeout = '${own}'; COMMIT; BEGIN`);
      await fence(tx, lead, { idleTimeout });
      assertEquals(await shown(), expected);
      await tx.query("COMMIT; BEGIN");
      assertEquals(await shown(), own);
    }
  });

  await step("a holder that outlasts its idle limit loses the row, and the log names the limit", async () => {
    const { logger, warnings } = listening();
    await using democracy = new FakeDemocracy({ logger });
    await democracy.elect();
    await assertRejects(() =>
      democracy.lead(async (lead) => {
        await using tx = await db.begin();
        await fence(tx, lead, { idleTimeout: 2000 });
        await db.rows(`BEGIN; LOCK ${db.table}; COMMIT`);
        await tx.query("COMMIT");
      })
    );
    assertStringIncludes(warnings.join(), "after 2 s without a statement");
  });
});
