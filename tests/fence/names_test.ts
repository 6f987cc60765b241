/** The names of a progress, on a stand-in for each database. `rules_slow_test.ts` has them on real servers. */

import { assertEquals, assertRejects } from "@std/assert";
import { StateError } from "../../mod.ts";
import { fence } from "../../src/fence/mod.ts";
import { leads } from "./holders.ts";
import { commit, NAME_RULES, readAll } from "./name_rules.ts";
import { Session } from "./stand_in.ts";

function databaseOf(session) {
  return { dialect: session.dialect, transaction: (work) => session.transaction(() => work(session.query)) };
}

for (const dialect of ["postgres", "mysql"]) {
  for (const [name, rule] of Object.entries(NAME_RULES)) {
    Deno.test(`${dialect}: ${name}`, async () => {
      using session = new Session(dialect);
      await rule(databaseOf(session));
    });
  }
}

Deno.test("a row holds 64 names, and refuses a further name", async () => {
  using session = new Session("postgres");
  const db = databaseOf(session);
  const [lead] = await leads(1);
  const names = Array.from({ length: 65 }, (_, index) => `${"é".repeat(29)}${index}`);
  for (const name of names.slice(0, 63)) await commit(db, lead, name, 0);
  await db.transaction(async (tx) => {
    const open = (name) => fence(tx, lead, { name, dialect: db.dialect });
    const [last, further] = [await open(names[63]), await open(names[64])];
    await last.save("undone");
    await assertRejects(() => further.save(0), RangeError, "at most 64 names");
  });
  assertEquals(await commit(db, lead, names[63], 0), undefined);
  await assertRejects(() => commit(db, lead, names[64]), RangeError, "at most 64 names");
  for (const name of ["default", names[0]]) await commit(db, lead, name, 1);
  assertEquals(await readAll(db, lead, [names[0], "default"]), [1, 1]);
});

Deno.test("a save fails, and does not repeat forever, if the stored bytes are not UTF-8", async () => {
  using db = new Session("mysql");
  const [lead] = await leads(1);
  await db.commit(lead, "?");
  await db.query("UPDATE democracy_fence SET progress = UNHEX(REPLACE(HEX(progress), '223F22', '22FF22'))");
  await assertRejects(() => db.commit(lead, 1), StateError, "damaged");
});
