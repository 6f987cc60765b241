/** Several loops of `whileLeading` that use the progress of one election. */

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { ON_CHANGING } from "../../src/base/change_advice.ts";
import { fence } from "../../src/fence/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { listening } from "./holders.ts";
import { Session } from "./stand_in.ts";

const REFUSAL = "use one cursor";

/** A leader whose loops only hand out their contexts, so that a test chooses the order of their transactions. */
async function leader(dialect = "postgres") {
  const db = new Session(dialect);
  const { logger, errors } = listening();
  const democracy = new FakeDemocracy({ logger });
  await democracy.elect();
  return {
    db,
    democracy,
    errors,
    /** Resolves to a context that follows the loop from lead to lead. */
    loop: (options?, election = democracy) =>
      new Promise((resolve) => {
        const context = {};
        void election.whileLeading((lead) => resolve(Object.assign(context, lead)), options);
      }),
    update: (context, change) =>
      db.transaction(async () => {
        const { progress, save } = await db.fence(context);
        await save(change(progress));
      }),
    stored: () => democracy.lead((lead) => db.commit(lead)),
    [Symbol.asyncDispose]: () => democracy.close().finally(() => db[Symbol.dispose]()),
  };
}

const plusOne = (progress = 0) => progress + 1;
const inField = (progress = {}, name) => ({ ...progress, [name]: plusOne(progress[name]) });

/** Each has how a loop of that name changes the progress, and how many saves commit if two loops take turns. */
const SHARED = {
  "a number": [plusOne, 1],
  "one field": [(progress) => inField(progress, "id"), 1],
  "one field that is changed in place": [(progress = { id: 0 }) => (progress.id++, progress), 1],
  "an array": [([at, id] = [0, 0]) => [at + 1, id + 1], 2],
  "a field each, without the other's": [(progress = {}, name) => ({ [name]: plusOne(progress[name]) }), 1],
};
for (const [kind, [change, commits]] of Object.entries(SHARED)) {
  Deno.test(`two loops are refused if their progress is ${kind}`, async () => {
    await using member = await leader();
    const loops = [await member.loop(), await member.loop()];
    const turn = (count) => member.update(loops[count % 2], (progress) => change(progress, `loop ${count % 2}`));
    for (let count = 0; count < commits; count++) await turn(count);
    const stored = await member.stored();
    await assertRejects(() => turn(commits), TypeError, REFUSAL);
    assertEquals(await member.stored(), stored);
  });
}

/** Each has the change, and the progress after three turns of each loop. */
const APART = {
  "a field each": [inField, { a: 3, b: 3 }],
  "defaults for all": [(progress, name) => inField({ a: 0, b: 0, ...progress }, name), { a: 3, b: 3 }],
  "nested fields": [(progress, name) => ({ at: inField(progress?.at, name) }), { at: { a: 3, b: 3 } }],
  "a field that it drops in turn": [
    (progress, name) => ({ ...progress, [name]: progress?.[name] ? undefined : 1 }),
    { a: 1, b: 1 },
  ],
};
for (const [kind, [change, expected]] of Object.entries(APART)) {
  Deno.test(`two loops keep working with ${kind}`, async () => {
    await using member = await leader();
    const loops = { a: await member.loop(), b: await member.loop() };
    for (const name of "ababab") await member.update(loops[name], (progress) => change(progress, name));
    assertEquals([await member.stored(), member.errors], [expected, []]);
  });
}

Deno.test("loops with defaults for all fields keep working after their progress was cleared", async () => {
  await using member = await leader();
  const loops = { a: await member.loop(), b: await member.loop() };
  const [change, expected] = APART["defaults for all"];
  for (let round = 0; round < 2; round++) {
    await member.db.query("DELETE FROM democracy_fence");
    for (const name of "ababab") await member.update(loops[name], (progress) => change(progress, name));
    assertEquals(await member.stored(), expected);
  }
});

Deno.test("the manual's loop keeps working beside one with another field", async () => {
  await using member = await leader();
  const [orders, mails] = [await member.loop(), await member.loop()];
  const code = await docBlock("js", "// Each loop changes only its own field.");
  const send = new (async () => {}).constructor("fence", "tx", "lead", "sendMailsAfter", code);
  for (let count = 0; count < 2; count++) {
    await member.db.transaction(() => send(fence, member.db.query, mails, (_, id) => id + 10));
    await member.update(orders, (progress) => inField(progress, "orders"));
  }
  assertEquals(await member.stored(), { mails: 20, orders: 2 });
});

Deno.test("a loop that only reads the other's cursor stops both, under later leads too, and logs one error", async () => {
  await using member = await leader();
  const { db, democracy, errors } = member;
  await democracy.lead((lead) => db.commit(lead, 200));
  const loops = [await member.loop(), await member.loop()];
  await db.commit(loops[0]);
  await assertRejects(() => db.commit(loops[1]), TypeError, REFUSAL);
  await democracy.lose();
  await democracy.elect();
  for (const loop of loops.toReversed()) await assertRejects(() => db.commit(loop, 210), TypeError, REFUSAL);
  assertEquals([await member.stored(), errors.length], [200, 1]);
  assertMatch(errors[0], new RegExp(`named election. ${ON_CHANGING.election}`, "u"));
});

for (const dialect of ["postgres", "mysql"]) {
  Deno.test(`${dialect}: a refused save that is caught commits nothing`, async () => {
    await using member = await leader(dialect);
    const { db } = member;
    const loops = [await member.loop(), await member.loop()];
    await db.commit(loops[0], 1);
    await db.transaction(async () => {
      const { save } = await db.fence(loops[1]);
      await db.write("before");
      await assertRejects(() => save(2), TypeError, REFUSAL);
    });
    assertEquals([await member.stored(), db.writes()], [1, []]);
  });
}

Deno.test("a cursor stays usable beside a loop that only fences, another election, and lead()", async () => {
  await using member = await leader();
  const { db, democracy } = member;
  const election = democracy.election("mails");
  await democracy.elect({ election: "mails" });
  const [own, fencing, named] = [await member.loop(), await member.loop(), await member.loop({}, election)];
  for (let count = 0; count < 2; count++) {
    for (const loop of [own, named]) await member.update(loop, plusOne);
    await db.transaction(() => db.fence(fencing).then(() => db.write("fenced")));
    await democracy.lead((lead) => member.update(lead, plusOne));
  }
  assertEquals([await member.stored(), await db.commit(named)], [4, 2]);
});

Deno.test("loops with one function share their cursor", async () => {
  await using member = await leader();
  const contexts = [];
  const work = (lead) => contexts.push(lead);
  for (let count = 0; count < 3; count++) void member.democracy.whileLeading(work);
  await member.loop();
  for (const context of contexts) await member.update(context, plusOne);
  assertEquals(await member.stored(), 3);
});

Deno.test("a cancelled loop leaves its cursor to the next, even after a refusal", async () => {
  await using member = await leader();
  const stop = new AbortController();
  const [former, next] = [await member.loop({ signal: stop.signal }), await member.loop()];
  await member.update(former, plusOne);
  await assertRejects(() => member.update(next, plusOne), TypeError, REFUSAL);
  stop.abort();
  await member.democracy.lose();
  await member.democracy.elect();
  await member.update(next, plusOne);
  assertEquals(await member.stored(), 2);
});
