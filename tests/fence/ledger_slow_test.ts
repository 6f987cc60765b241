/** Real processes keep a ledger through faults, and nothing in it is doubled or missing. */

import { assert, assertEquals } from "@std/assert";
import { eventually } from "../witness/support.ts";
import { ledgerTest } from "./ledger.ts";

const POINTS = ["before the fence", "before the write", "within the commit", "after the commit"];
const FLUSH = "DELETE FROM _democracy.democracy_witness";
const works = ["leader", "credits"];

await ledgerTest("kills, freezes, a rolling deploy and a flushed witness do no damage", { works }, async (ledger) => {
  await ledger.start(3);
  for (const point of POINTS) {
    for (const work of works) {
      for (const signal of ["SIGKILL", "SIGSTOP"] as const) await ledger.fault(work, signal, point);
    }
  }
  await ledger.hears("credits finds it done", 0);
  await ledger.deploy();

  await ledger.hears("credits books");
  assert((await ledger.pool.query(FLUSH)).rowCount);
  // A successor needs a new record.
  await ledger.fault("leader", "SIGSTOP", "before the write");
  await ledger.hears("credits books");
  const owed = ledger.numbers("credits owes");
  await eventually(async () => assert((await ledger.audit("credits")).keys.includes(owed.at(-1)!)));
  await ledger.stop();
  await ledger.assertSound("leader", 1);
  assertEquals((await ledger.assertSound("credits", 1000)).slice(0, owed.length), owed);
});

await ledgerTest("a late successor ends the commit of a frozen leader", { works: ["leader"] }, async (ledger) => {
  // The successor of a lone voter waits for `outage` and a lease, which together exceed `ENDABLE_AGE`.
  await ledger.start();
  const [frozen] = ledger.replicas;
  await ledger.fault("leader", "SIGSTOP", "within the commit");
  await ledger.hears("leader is refused", 0, frozen);
  await ledger.stop();
  await ledger.assertSound("leader", 1);
});

await ledgerTest(
  "without the fence, a freeze loses updates",
  { works: ["leader"], isFenced: false },
  async (ledger) => {
    await ledger.start(2);
    // If the successor overwrites the stale balance in turn, the frozen leader's update is the one that is lost.
    await ledger.fault("leader", "SIGSTOP", "before the write");
    assert((await ledger.audit("leader")).lost > 0);
  },
);

await ledgerTest("without the fence, a kill pays twice", { works: ["credits"], isFenced: false }, async (ledger) => {
  await ledger.start(2);
  await ledger.fault("credits", "SIGKILL", "after the commit");
  assert((await ledger.audit("credits")).doubled > 0);
});

await ledgerTest(
  "two leaders without a quorum lose no update",
  { works: ["leader"], quorum: "none" },
  async (ledger) => {
    await ledger.start();
    await ledger.fault("leader", "SIGSTOP", "before the write");
    // They never hear of each other, so each is elected again after a refusal.
    const since = ledger.lines.length;
    for (const replica of ledger.replicas) await ledger.hears("leader books", since, replica);
    await ledger.hears("leader is refused", since);
    await ledger.stop();
    await ledger.assertSound("leader", 1);
  },
);

await ledgerTest("a firing, and a trigger between its retries, pay once each", { works: ["bonus"] }, async (ledger) => {
  await ledger.start();
  await ledger.hears("bonus finds it done", 0);
  const isRetriedAfterTrigger = () =>
    ledger.lines.flatMap(({ text }) => /^bonus owes (\d+)/u.exec(text)?.[1] ?? []).map(Number)
      .some((at, index, all) => at % 3000 === 0 && all[index - 1]! > at);
  await eventually(() => Promise.resolve(assert(isRetriedAfterTrigger(), "a retry should follow the trigger")));
  await ledger.stop();
  assertEquals(await ledger.assertSound("bonus"), ledger.numbers("bonus owes"));
});

await ledgerTest("a job books 10 000 rows once, through three deploys", { works: ["backfill"] }, async (ledger) => {
  await ledger.start();
  for (const deploy of [1, 2, 3]) {
    const [old] = ledger.replicas;
    await ledger.hears("backfill awaits a deploy", 0, old);
    await ledger.deploy();
    // Its last batch has begun after the abort.
    await ledger.hears(`backfill books ${deploy * 3000 - 99}`, 0, old);
  }
  await ledger.hears("backfill has succeeded", 0);
  await ledger.stop();

  // The witness forgets the success, so the job runs again.
  assert((await ledger.pool.query(FLUSH)).rowCount);
  await Promise.all([ledger.hears("backfill finds it done"), ledger.start()]);
  assertEquals((await ledger.assertSound("backfill", 1)).length, 10_000);
});
