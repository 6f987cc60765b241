/** What an operator's commands write, and when they are refused. The test sets the job's record, and no member runs. */

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Admin, jobAdmin } from "../../../src/jobs/admin/admin.ts";
import { StoreClient } from "../../../src/jobs/records/client.ts";
import { CommandStore } from "../../../src/jobs/records/commands.ts";
import { addName } from "../../../src/jobs/records/names.ts";
import { formatJob, parseJob } from "../../../src/jobs/records/record.ts";
import { AdminError } from "../../../src/jobs/admin/refusals.ts";
import { mapStore } from "../../../support/harness/map_store.ts";

const KEY = "shop/jobs/report";
const CALLER = { signal: new AbortController().signal };
const PLAN = { pattern: "0 3 * * *", timezone: "UTC", since: 0 };

const runOf = (at, outcome) => ({
  at,
  startedAt: at + 1,
  duration: null,
  runner: "m",
  attempt: 1,
  token: 9,
  outcome,
  error: null,
});
const running = (at) => ({ last: runOf(at, "running") });
const waiting = (at) => ({ last: runOf(at, "failed"), thrown: 1 });
/** The entry of `givenUp` for the firing of `at`. The mark 1 means cancelled, and 2 refused by the fence. */
const ended = (at, mark) => mark ? [at, 1, at + 1, 0, mark] : [at, 1, at + 1];
const endedUpTo = (count) => Array.from({ length: count }, (_, index) => ended(1000 * (index + 1)));

/** A store with the schedule "report". `job.onCommand` is called after each write of the commands. */
async function jobWith(fields) {
  const { texts, read, swap } = mapStore();
  const store = {
    read,
    swap(key, expected, next) {
      const answer = swap(key, expected, next);
      if (key.endsWith("-commands")) job.onCommand?.();
      return answer;
    },
  };
  const client = StoreClient.withoutMember(store);
  const job = {
    ...jobAdmin({ cluster: "shop", store }),
    store,
    set: (fields) =>
      texts.set(KEY, formatJob({ plan: PLAN, last: runOf(99_000, "succeeded"), failures: 0, ...fields })),
    record: () => parseJob(texts.get(KEY), KEY),
    control: async () => (await new CommandStore(client, "shop").read(CALLER)).entries[0],
  };
  job.set(fields);
  await addName(client, "shop", "report", CALLER);
  return job;
}

async function assertRefused(promise, pattern, reason = "refused") {
  const error = await assertRejects(() => promise, AdminError);
  assertMatch(error.message, pattern);
  assertEquals(error.reason, reason);
}

Deno.test("a cancel names the running run in the commands, and marks it in the record", async () => {
  const job = await jobWith(running(1000));
  assertEquals(await job.cancel("report", { startedAt: 1001 }), runOf(1000, "running"));
  assertEquals([(await job.control()).cancelled, job.record().last.isCancelled], ["9-1000-1-1001", true]);
});

Deno.test("a cancel ends a waiting firing in the record, and a retry then finds it", async () => {
  const job = await jobWith(waiting(1000));
  const before = Date.now();
  const { cancelledAt, ...run } = await job.cancel("report");
  assertEquals(run, { ...runOf(1000, "failed"), isCancelled: true });
  assertEquals([cancelledAt >= before, job.record().last.cancelledAt], [true, cancelledAt]);
  assertEquals([(await job.control()).cancelled, job.record().givenUp], [undefined, [ended(1000, 1)]]);
  assertEquals(await job.retry("report"), { at: 1000, isTriggered: false, isRetried: true });
});

Deno.test("a cancel that finds no run, or another than it means, changes nothing", async () => {
  const rows = [
    [{}, undefined, /not running/u],
    [running(1000), { startedAt: 1000 }, /another one/u],
    [running(1000), {}, /"startedAt"/u],
    [{ ...running(2000), postponed: waiting(1000) }, { startedAt: 1001 }, /that one first/u],
  ];
  for (const [fields, meant, pattern] of rows) {
    const job = await jobWith(fields);
    const before = job.record();
    await assertRefused(job.cancel("report", meant), pattern);
    assertEquals([job.record(), await job.control()], [before, undefined]);
  }
});

Deno.test("a cancel that races with the end of its run succeeds, unless another run has begun", async () => {
  for (const next of [waiting(1000), { ...running(2000), postponed: waiting(1000) }, { givenUp: [ended(1000)] }]) {
    const job = await jobWith(running(1000));
    job.onCommand = () => job.set(next);
    await job.cancel("report");
    assertEquals(job.record().givenUp, next.givenUp ?? [ended(1000, 1)]);
  }
  const job = await jobWith(running(1000));
  job.onCommand = () => job.set(running(2000));
  await assertRefused(job.cancel("report"), /another one/u);
  assertEquals(job.record().last, runOf(2000, "running"));
});

Deno.test("a cancel withdraws a trigger that waits, also when it is repeated, and no trigger that has begun", async () => {
  for (const fields of [running(1000), waiting(1000), { last: { ...runOf(1000, "running"), isCancelled: true } }]) {
    const job = await jobWith(fields);
    if (fields.last.isCancelled) await job.cancel("report");
    await job.trigger("report");
    const { trigger } = await new Admin({ cluster: "shop", store: job.store }).cancel("report");
    assertEquals([trigger, (await job.list())[0].isTriggered], ["withdrawn", false]);
    assertEquals(job.record().renewals, (await job.control()).lastTrigger, "a claim on its way finds a new text");
    await job.trigger("report");
    assertEquals((await job.list())[0].isTriggered, true, "a later trigger stays");
  }
  for (const state of [running, waiting]) {
    const job = await jobWith({});
    await job.trigger("report");
    const { trigger } = await job.control();
    job.set({ ...state(trigger), trigger });
    assertEquals((await new Admin({ cluster: "shop", store: job.store }).cancel("report")).trigger, undefined);
  }
});

Deno.test("a cancel that is refused after it has withdrawn a trigger does not claim to have had no effect", async () => {
  for (const isTriggered of [true, false]) {
    const job = await jobWith(running(1000));
    if (isTriggered) await job.trigger("report");
    job.onCommand = () => job.set(running(2000));
    assertEquals((await assertRejects(() => job.cancel("report"), AdminError)).mayBeStored, isTriggered);
  }
});

Deno.test("a cancel between attempts needs its command stored only if a trigger waits", async () => {
  for (const isTriggered of [true, false]) {
    const job = await jobWith(waiting(1000));
    if (isTriggered) await job.trigger("report");
    const { swap } = job.store;
    job.store.swap = (key, ...rest) => key.endsWith("-commands") ? Promise.reject(new Error("no")) : swap(key, ...rest);
    assertEquals(await job.cancel("report").then(() => false, (error) => error.mayBeStored), isTriggered);
  }
});

Deno.test("a retry takes the latest firing or that of its time, and is stored once", async () => {
  const job = await jobWith({ givenUp: [ended(1000), ended(3000), [...ended(1000), true]] });
  const firings = [];
  for (const options of [undefined, {}, { at: 1000 }, { at: new Date(1000) }]) {
    const { at, isTriggered } = await job.retry("report", options);
    firings.push([at, isTriggered]);
  }
  assertEquals(firings, [[3000, false], [3000, false], [1000, false], [1000, true]]);
  assertEquals((await job.control()).retries.toSorted(), ["1000-1-1001", "1000-1-1001-true", "3000-1-3001"]);
});

Deno.test("a retry is refused for a firing that has not ended, is unknown or has lost its progress", async () => {
  const rows = [
    [{}, {}, /no firing is recorded/u],
    [{ givenUp: [ended(1000)] }, { at: 2000 }, /no firing of .*These are/u],
    [running(1000), {}, /still running/u],
    [running(1000), { at: 2000 }, /no firing of/u],
    [waiting(1000), { at: 1000 }, /cancel it first/u],
    [{ givenUp: [ended(1000, 2)] }, {}, /the fence/u],
    [{ givenUp: [ended(1000, 2)] }, { at: 2000 }, /no firing of/u],
    [{ plan: null }, {}, /no schedule.*remove it/u],
    ...[1000, null, { time: 1000 }, new Date(1000)].map((options) => [{}, options, /options must be/u]),
    ...["1000", new Date(NaN)].map((at) => [{}, { at }, /"at" must be/u]),
  ];
  for (const [fields, options, pattern] of rows) {
    await assertRefused((await jobWith(fields)).retry("report", options), pattern);
  }
});

Deno.test("a retry that is repeated during its run does not go on to an older firing", async () => {
  const job = await jobWith({ givenUp: endedUpTo(2) });
  await job.retry("report");
  job.set({ ...running(2000), givenUp: endedUpTo(1) });
  await assertRefused(job.retry("report"), /still running/u);
  assertEquals((await job.retry("report", { at: 1000 })).at, 1000);
});

Deno.test("the latest 16 firings can be retried, and 16 retries can be pending", async () => {
  const job = await jobWith({ givenUp: endedUpTo(17) });
  await assertRefused(job.retry("report", { at: 1000 }), /no firing of/u);
  for (let at = 2000; at <= 17_000; at += 1000) await job.retry("report", { at });
  job.set({ givenUp: endedUpTo(18) });
  await assertRefused(job.retry("report"), /16 retries/u);
});

Deno.test("a retry says so if later firings have pushed its firing out meanwhile", async () => {
  const job = await jobWith({ givenUp: endedUpTo(16) });
  job.onCommand = () => job.set({ givenUp: endedUpTo(17) });
  await assertRefused(job.retry("report", { at: 1000 }), /taken the place/u);
});

Deno.test("a dismissal covers the firings that were given up, but no cancelled one", async () => {
  const job = await jobWith({ givenUp: [ended(1000, 1)] });
  await assertRefused(job.dismiss("report"), /none of its firings/u);
  job.set({ givenUp: [ended(1000, 1), ended(2000), ended(3000, 2)] });
  await job.dismiss("report");
  assertEquals((await job.control()).dismissed, [3001, 2001]);
});

Deno.test("a running job is removed only by force, and its token stays as a floor", async () => {
  const job = await jobWith(running(1000));
  await assertRefused(job.remove("report"), /running on "m"/u);
  await job.remove("report", { force: true });
  const { isRemoved, last, floor } = job.record();
  assertEquals([isRemoved, last, floor, await job.list()], [true, null, 9, []]);
});

Deno.test("an unknown name, a damaged record and a failing store each have their reason", async () => {
  const job = await jobWith({});
  await assertRefused(job.pause("reprot"), /Did you mean "report"/u, "unknown");
  job.set({ failures: "many" });
  await assertRefused(job.pause("report"), /report/u, "unreadable");
  job.store.read = () => Promise.reject(new Error("down"));
  await assertRefused(job.pause("report"), /down/u, "store");
});
