/** The rules for the names of a progress. They run on the stand-ins, and on each real database. */

import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { fence } from "../../src/fence/mod.ts";
import { leadOf, onLeader } from "../../src/http/mod.ts";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { altered, leads } from "./holders.ts";

const NEEDS_NAME = "the progress of a leader needs a name";
const UNCLAIMED = 'saved without a name. In the loop that has saved it, pass { name: "default" }';

/** Commits a transaction that saves `next` under the name, if any. Returns the progress that it found. */
export function commit(db, context, name, next?) {
  return db.transaction(async (tx) => {
    const { progress, save } = await fence(tx, context, { name, dialect: db.dialect });
    if (next !== undefined) await save(next);
    return progress;
  });
}

export async function readAll(db, context, names) {
  const found = [];
  for (const name of names) found.push(await commit(db, context, name));
  return found;
}

const asShard = (lead) => altered(lead, { kind: "shard" });

/** Each gets a database with `dialect`, and `transaction`, whose callback gets a function that runs statements. */
export const NAME_RULES = {
  async "each name has its own progress, which passes to the next leader"(db) {
    const [first, second] = await leads(2);
    const names = ["mails", "Mails", "default", "value", "__proto__", "constructor", "0", `'"\\ ? $1 😀`];
    for (const name of names) assertEquals(await commit(db, first, name, { name }), undefined);
    await commit(db, first, "mails", null);
    assertEquals(await readAll(db, second, names), [null, ...names.slice(1).map((name) => ({ name }))]);
  },

  async "a leader without a name can fence, but neither read nor save"(db) {
    await using democracy = new FakeDemocracy();
    const election = democracy.election("mails");
    await Promise.all([democracy.elect(), democracy.elect({ election: "mails" })]);
    const contexts = [
      await election.lead((lead) => lead),
      await new Promise((resolve) => void democracy.whileLeading(resolve)),
      await onLeader(democracy, leadOf)(new Request("http://shop.test")),
    ];
    for (const lead of contexts) {
      await commit(db, lead, "kept", 1);
      await db.transaction((tx) => fence(tx, lead, { dialect: db.dialect }));
      await db.transaction(async (tx) => {
        await (await fence(tx, lead, { name: "kept", dialect: db.dialect })).save(2);
        const fenced = await fence(tx, lead, { dialect: db.dialect });
        assertThrows(() => fenced.progress, TypeError, NEEDS_NAME);
        await assertRejects(() => fenced.save(3), TypeError, NEEDS_NAME);
      });
      assertEquals(await readAll(db, lead, ["kept", "default"]), [1, undefined]);
    }
  },

  async "a refused save after its transaction's end leaves the next one alone"(db) {
    const [lead] = await leads(1);
    const { save } = await db.transaction((tx) => fence(tx, lead, { dialect: db.dialect }));
    await db.transaction(async (tx) => {
      await (await fence(tx, lead, { name: "mails", dialect: db.dialect })).save(1);
      await assertRejects(() => save(2), TypeError, "has ended");
    });
    assertEquals(await commit(db, lead, "mails"), 1);
  },

  async 'other names are refused until a transaction with "default" has committed'(db) {
    const [lead] = await leads(1);
    await commit(db, asShard(lead), undefined, 150);
    await assertRejects(() => commit(db, lead, undefined), TypeError, UNCLAIMED);
    await assertRejects(() =>
      db.transaction(async (tx) => {
        await fence(tx, lead, { name: "default", dialect: db.dialect });
        throw new EvalError();
      }), EvalError);
    await db.transaction(async (tx) => {
      await assertRejects(() => fence(tx, lead, { name: "mails", dialect: db.dialect }), TypeError, UNCLAIMED);
      // The application has caught the refusal, and cannot write.
      await assertRejects(() => fence(tx, lead, { name: "default", dialect: db.dialect }));
    });
    await assertRejects(() => commit(db, asShard(lead), "mails", 1), TypeError, UNCLAIMED);
    assertEquals(await readAll(db, lead, ["default", "mails"]), [150, undefined]);
  },

  async 'a shard has the progress "default", until its row has other names'(db) {
    for (const stop of [undefined, () => {}]) {
      await using democracy = new FakeDemocracy();
      const started = Promise.withResolvers();
      democracy.spread(["orders"], { start: started.resolve, stop });
      await democracy.elect({ election: "orders" });
      const shard = await started.promise;
      await commit(db, shard, undefined, 1);
      assertEquals(await commit(db, shard, "default", 2), 1);
      assertEquals(await commit(db, shard, undefined), 2);
      await commit(db, shard, "mails", 3);
      await assertRejects(() => commit(db, shard, undefined), TypeError, 'has names, such as "mails"');
      assertEquals(await readAll(db, shard, ["default", "mails"]), [2, 3]);
    }
  },

  async "a job takes no name, and a name is short text"(db) {
    await using democracy = new FakeDemocracy();
    const runs = [];
    await runOnce(democracy, "import", (run) => runs.push(run));
    schedule(democracy, "report", "* * * * *", (run) => runs.push(run));
    await democracy.advance(60_000);
    for (const run of [runs[0], runs[1]]) await assertRejects(() => commit(db, run, "default"), TypeError, "in a job");
    const [lead] = await leads(1);
    for (const name of ["", null, 1, "\0"]) await assertRejects(() => commit(db, lead, name), TypeError, '"name" must');
    await assertRejects(() => commit(db, lead, "é".repeat(31)), RangeError, "60 bytes");
  },

  async "the names of one transaction keep each other's saves, in turn or at once"(db) {
    const [lead] = await leads(1);
    const names = ["a", "default", "b"];
    const inTurn = async (fences) => {
      for (const { save } of fences) await save("in turn");
    };
    const atOnce = (fences) => Promise.all(fences.flatMap(({ save }) => [save("replaced"), save("at once")]));
    for (const [saveAll, expected] of [[inTurn, "in turn"], [atOnce, "at once"]]) {
      await db.transaction(async (tx) => {
        const fences = [];
        for (const name of names) fences.push(await fence(tx, lead, { name, dialect: db.dialect }));
        await saveAll(fences);
      });
      assertEquals(await readAll(db, lead, names), names.map(() => expected));
    }
  },

  async "a save does not restore another name's save that was rolled back"(db) {
    const [lead] = await leads(1);
    await db.transaction(async (tx) => {
      const open = (name) => fence(tx, lead, { name, dialect: db.dialect });
      const [orders, mails] = [await open("orders"), await open("mails")];
      await tx("SAVEPOINT inside");
      await orders.save("undone");
      await mails.save("undone");
      await tx("ROLLBACK TO SAVEPOINT inside");
      await mails.save("kept");
    });
    assertEquals(await readAll(db, lead, ["orders", "mails"]), [undefined, "kept"]);
  },

  async "the manual's loop goes on from its cursor, beside another"(db) {
    const [lead] = await leads(1);
    const code = await docBlock("js", "// One step of a leader's loop.");
    const step = new (async () => {}).constructor("fence", "db", "lead", "queueMailsAfter", code);
    const inDialect = (tx, context, options) => fence(tx, context, { ...options, dialect: db.dialect });
    for (let count = 0; count < 2; count++) {
      await step(inDialect, db, lead, (_, id) => id + 10);
      await commit(db, lead, "orders", 500);
    }
    assertEquals(await commit(db, lead, "mails"), 20);
  },
};
