/** What many commands at once cost the store. */

import { assertEquals, assertLess } from "@std/assert";
import { jobAdmin } from "../../src/jobs/mod.ts";
import { formatNames } from "../../src/jobs/records/names.ts";
import { formatJob, jobKey } from "../../src/jobs/records/record.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { CommandStore } from "../../src/jobs/records/commands.ts";
import { StoreClient } from "../../src/jobs/records/client.ts";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { schedule } from "../../src/jobs/schedule.ts";
import { quiet } from "../../support/harness/members.ts";

const NAMES = Array.from({ length: 200 }, (_, index) => `tenant-${index}`);
const PLAN = { pattern: "0 3 * * *", timezone: "UTC", since: Date.UTC(2100, 0) };

/** A store that has all the schedules. Each call awaits `store.before()`. */
function tenants(before = () => {}) {
  const texts = new Map(NAMES.map((name) => [jobKey("c", name), formatJob({ plan: PLAN, last: null, failures: 0 })]));
  texts.set(jobKey("c"), formatNames(NAMES));
  const call = async (kind, act) => (store.calls++, await store.before(kind), act());
  const store = {
    calls: 0,
    before,
    read: (key) => call("read", () => texts.get(key)),
    swap: (key, expected, next) => call("swap", () => texts.get(key) === expected && Boolean(texts.set(key, next))),
  };
  return store;
}

const adminOf = (store) => jobAdmin({ cluster: "c", store });

/** Returns the calls for each pause. `prepare` returns the function that gives one. */
async function costOfPauses(prepare) {
  await using network = memoryNetwork({ seed: 1 });
  const store = tenants(() => network.sleep(2));
  const pause = prepare(network.cluster(1, { cluster: "c", logger: quiet })[0], store);
  await network.advance(3000);
  let done = store.calls = 0;
  for (const name of NAMES) void pause(name).then(() => done++);
  await network.until(() => done === NAMES.length, { within: 20_000 });
  const { calls } = store;
  store.before = () => {};
  assertEquals((await adminOf(store).list()).filter(({ isPaused }) => isPaused).length, NAMES.length);
  return calls / NAMES.length;
}

for (const [verb, most] of [["pause", 5], ["trigger", 6], ["remove", 14]]) {
  Deno.test(`to ${verb} 200 jobs at once, each through a jobAdmin of its own, takes linear calls`, async () => {
    const store = tenants();
    await Promise.all(NAMES.map((name) => adminOf(store)[verb](name)));
    assertLess(store.calls, most * NAMES.length);
    assertEquals((await adminOf(store).list()).filter((job) => !job.isPaused && !job.isTriggered), []);
  });
}

Deno.test("a member's commands queue", async () => {
  const cost = await costOfPauses((member, store) => {
    schedule(member, NAMES[0], PLAN.pattern, () => {}, { store });
    return jobAdmin(member).pause;
  });
  assertLess(cost, 5);
});

Deno.test("processes that share no queue back off", async () => {
  const cost = await costOfPauses((member, store) => (name) => {
    const host = jobHostOf(member);
    const commands = new CommandStore(new StoreClient(host, store), "c");
    return commands.change(name, () => ({ isPaused: true }), { signal: host.over });
  });
  assertLess(cost, 20);
});

Deno.test("one failure leaves the queue alone, and a store that keeps failing is not asked by all", async () => {
  for (const [failing, expected] of [[1, [1, 10]], [Infinity, [10, 2]]]) {
    let swaps = 0;
    const store = tenants((kind) => kind === "swap" && ++swaps <= failing && Promise.reject(new Error("away")));
    const results = await Promise.allSettled(NAMES.slice(0, 10).map(adminOf(store).pause));
    assertEquals([results.filter(({ status }) => status === "rejected").length, swaps], expected);
    store.before = () => {};
    await adminOf(store).pause(NAMES[0]);
  }
});
