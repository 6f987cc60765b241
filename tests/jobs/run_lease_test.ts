/** The rules that keep two runs apart, one by one. The test answers each write, and sets the election's lease. */

import { assertEquals } from "@std/assert";
import { DEFAULTS, LIMITS } from "../../src/base/limits.ts";
import { takeoverAfter } from "../../src/jobs/rules/takeover.ts";
import { RunLease } from "../../src/jobs/runs/run_lease.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";

const RUNNING = { last: { outcome: "running" } };
/** The duration of a lease in the record, and the part of it that its holder counts on. */
const DURATION = DEFAULTS.shortOutage;
const HELD = DURATION * 0.9;

/** A run that has sent its claim. With a `token`, it leads with 900 ms left, until the test changes `lead`. */
function claiming(token = null) {
  const [clock, writes, latency] = [new VirtualClock(1), [], { read: 0, swap: 0 }];
  const write = (record) => new Promise((resolve, reject) => writes.push({ lease: record.lease, resolve, reject }));
  const lead = { token, left: 900, view: { remaining: () => lead.token === null ? 0 : lead.left } };
  const settings = { interval: 100, timeout: 1000, drift: 0.1 };
  const host = { clock, settings, waits: { pollDelay: (ms) => ms }, hasRecordLeases: true, lastBlock: () => 0 };
  const store = { propose: (_, record) => write(record), amend: write, withdraw() {}, renewalOf() {} };
  const run = new RunLease({ host, store, health: { latency }, warn() {} }, lead, token, false);
  const pass = (ms) => clock.run(ms, () => {});
  /** Answers the oldest write, and returns the lease in it. */
  const answer = async (isStored = true) => {
    const { lease, resolve } = writes.shift();
    resolve(isStored);
    await pass(0);
    return lease;
  };
  return { run, lead, host, clock, writes, latency, pass, answer, mayBegin: run.claim({}, RUNNING) };
}

async function running(token?) {
  const scene = claiming(token);
  await scene.answer();
  return scene;
}

/** A run that has written a lease into the record, because its lead ran low. */
async function withBothLeases() {
  const scene = await running(7);
  scene.lead.left = 100;
  scene.run.review();
  // The run also counts on its lead, which can last for ever. So only the election's winner may take it over.
  const record = { ...RUNNING, lease: await scene.answer() };
  assertEquals([takeoverAfter(record, true), takeoverAfter(record, false)], [DURATION, Number.MAX_SAFE_INTEGER]);
  return scene;
}

Deno.test("the election's winner waits for what the record asks of it, and others for the whole duration", () => {
  const waits = (lease) => [true, false].map((isLeader) => takeoverAfter({ ...RUNNING, lease }, isLeader));
  assertEquals(waits(undefined), [0, Infinity]);
  assertEquals(waits({ duration: 9000, leaderWaits: 2000 }), [2000, 9000]);
  assertEquals(waits({ duration: 9000 }), [9000, 9000]);
  assertEquals(takeoverAfter(undefined, false), 0);
});

Deno.test("a lease in the record counts from the sending of its write, less the drift", async () => {
  const { run, pass, answer } = claiming();
  await pass(1000);
  assertEquals((await answer()).duration, DURATION);
  assertEquals(run.remaining(), HELD - 1000);
  await pass(DURATION / 5 - 1000 + 500);
  await answer();
  assertEquals(run.remaining(), HELD - 500);
});

Deno.test("work does not begin if the claim's answer leaves less than half of the lease", async () => {
  const { pass, answer, mayBegin } = claiming();
  await pass(DURATION / 2);
  await answer();
  assertEquals(await mayBegin, false);
});

Deno.test("a run is aborted when its lease ends, or as soon as it finds the record taken", async () => {
  const unanswered = await running();
  await unanswered.pass(HELD - 1);
  assertEquals(unanswered.run.signal.aborted, false);
  await unanswered.pass(1);
  assertEquals(unanswered.run.signal.aborted, true);

  const replaced = await running();
  await replaced.pass(DURATION / 5);
  await replaced.answer(false);
  assertEquals([replaced.run.signal.aborted, replaced.run.remaining()], [true, 0]);
});

Deno.test("a run does not count on a lead that began after its own had ended", async () => {
  const { run, lead } = await running(7);
  assertEquals(run.remaining(), 900);
  lead.token = 8;
  run.review();
  assertEquals([run.remaining(), run.signal.aborted], [0, true]);
});

Deno.test("a lead that is won during a run counts only once the record reserves the run for a winner", async () => {
  const { run, lead, pass, answer } = await running();
  Object.assign(lead, { token: 8, left: 10 * DURATION });
  await pass(DURATION / 5);
  assertEquals(run.remaining(), HELD - DURATION / 5);
  await answer();
  assertEquals(run.remaining(), 10 * DURATION);
});

Deno.test("a lease in the record also ends by the wall clock, as after a suspend", async () => {
  const { run, clock } = await running();
  const wall = clock.wall() + HELD;
  clock.wall = () => wall;
  assertEquals(run.remaining(), 0);
});

Deno.test("a lead stops counting once a write is sent that lets any member take over", async () => {
  const { run, lead, writes, pass } = await withBothLeases();
  lead.token = null;
  await pass(DURATION / 5);
  assertEquals(writes.map(({ lease }) => [lease.duration, lease.leaderWaits]), [[DURATION, undefined]]);
  Object.assign(lead, { token: 8, left: 10 * DURATION });
  run.review();
  assertEquals(run.remaining(), HELD - DURATION / 5);
});

Deno.test("the record's lease stops counting once a write is sent that removes it", async () => {
  const { run, lead, writes, pass, answer } = await withBothLeases();
  lead.left = 900;
  await pass(DURATION / 5);
  assertEquals([writes.map(({ lease }) => lease), run.remaining()], [[undefined], 900]);
  await answer();
  assertEquals(run.remaining(), 900);
});

Deno.test("no write removes a lease of which the work has been told", async () => {
  const { run, lead, pass, answer } = await withBothLeases();
  assertEquals(run.remainingForWork(), HELD);
  lead.left = 900;
  await pass(DURATION / 5);
  assertEquals((await answer()).leaderWaits, DURATION);
});

Deno.test("a lease grows with the store's latency, and neither a renewal nor an exit shortens it", async () => {
  const { run, latency, pass, answer } = await running();
  latency.swap = DURATION;
  await pass(DURATION / 5);
  assertEquals((await answer()).duration, 4 * DURATION);
  latency.swap = 0;
  await pass(4 * DURATION / 5);
  assertEquals([(await answer()).duration, run.lastLease().duration], [4 * DURATION, 4 * DURATION]);
});

Deno.test("under a healthy lead the work is told of that lead only, and reading 0 aborts it at once", async () => {
  const renewed = await withBothLeases();
  renewed.lead.left = 900;
  assertEquals([renewed.run.remainingForWork(), renewed.run.remaining()], [900, HELD]);
  const { run, lead } = await running(7);
  lead.left = 0;
  assertEquals([run.signal.aborted, run.remainingForWork(), run.signal.aborted], [false, 0, true]);
});

Deno.test("an exit under the lead leaves a lease that only the next winner can take over", async () => {
  const lease = { duration: Number.MAX_SAFE_INTEGER, renewals: 1, leaderWaits: LIMITS.exitWorkerWait };
  assertEquals((await running(7)).run.lastLease(), lease);
  assertEquals((await running()).run.lastLease(), { duration: DURATION, renewals: 1 });
});

Deno.test("the store is blamed for a lost lease only if it has not answered", async () => {
  const unanswered = await running();
  await unanswered.pass(HELD);
  const deposed = await running(7);
  deposed.lead.token = null;
  deposed.run.review();
  assertEquals([unanswered, deposed].map(({ run }) => [run.signal.aborted, run.wasStoreAway]), [[true, true], [
    true,
    false,
  ]]);
});

Deno.test("a run that has ended writes nothing more, and reports when its lease has run out", async () => {
  const { run, writes, pass } = await running();
  let expiries = 0;
  await run.end(() => expiries++);
  await pass(HELD - 1);
  assertEquals([run.remaining(), writes, expiries], [0, [], 0]);
  await pass(1);
  assertEquals(expiries, 1);
});

/** A run under a lead, which has ended while the thread stood still. */
async function afterBlock(hasWorkerRun = true) {
  const scene = await running(7);
  const { host, clock, lead, run } = scene;
  const { now } = clock;
  clock.now = () => now.call(clock) + 60_000;
  if (hasWorkerRun) host.lastBlock = () => 1;
  lead.token = null;
  run.review();
  return scene;
}

Deno.test("after a block, a run goes on if its record is unchanged, and promises nothing till then", async () => {
  const kept = await afterBlock();
  assertEquals([kept.run.signal.aborted, kept.run.remaining()], [false, 0]);
  assertEquals([(await kept.answer()).duration, kept.run.remaining()], [DURATION, HELD]);
  const [replaced, unanswered, asked] = [await afterBlock(), await afterBlock(), await afterBlock()];
  await replaced.answer(false);
  await unanswered.pass(5000);
  assertEquals(asked.run.remainingForWork(), 0);
  assertEquals([replaced, unanswered, asked].map(({ run }) => run.signal.aborted), [true, true, true]);
});

Deno.test("after a pause of the process, a run that has lost its lead is aborted at once", async () => {
  const { run, writes } = await afterBlock(false);
  assertEquals([run.signal.aborted, writes], [true, []]);
});
