/** The backoff that a member's jobs share, on stores that have no pool. */

import { assertEquals, assertLessOrEqual, assertRejects } from "@std/assert";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { StoreClient } from "../../src/jobs/records/client.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { folderWitness } from "../../src/witness/local/folder_witness.ts";
import { cluster, recordOf, refusal, SECOND, through, watched } from "./scene.ts";

const { signal } = new AbortController();
const JOBS = 60;

/** What each fault answers instead of the store. */
const FAULTS = {
  "refuses calls": refusal,
  "refuses writes": (call) => call === "swap" ? refusal() : undefined,
  "answers false to every swap": (call) => call === "swap" ? Promise.resolve(false) : undefined,
  "hangs": () => new Promise(() => {}),
};

/** One member with many jobs on the application's own store, and one job whose key `scene.fault` spares. */
async function failing(fault) {
  const scene = Object.assign(await cluster(1, { interval: 300 }), { calls: 0, ticks: 0, ran: new Set() });
  scene.store = through(
    scene,
    (call, [key]) => key.includes("bad") ? (scene.calls++, scene.fault?.(call)) : scene.other?.(call, key),
  );
  const [member, options] = [scene.leader(), { store: scene.store }];
  for (let n = 0; n < JOBS; n++) schedule(member, `bad${n}`, "*/5 * * * * *", () => scene.ran.add(n), options);
  schedule(member, "tick", "* * * * * *", () => scene.ticks++, options);
  await scene.run(6 * SECOND);
  scene.fault = fault;
  await scene.run(50 * SECOND);
  return scene;
}

for (const [name, fault] of Object.entries(FAULTS)) {
  Deno.test(`while the application's store ${name}, jobs make few calls, hold up no other, and are soon back`, async () => {
    await using scene = await failing(fault);
    scene.calls = scene.ticks = 0;
    await scene.run(20 * SECOND);
    // Two reads and two writes a second, and the read that follows each failed write.
    assertLessOrEqual(scene.calls / 20, 6);
    assertEquals(scene.ticks, 20);
    scene.fault = undefined;
    scene.ran.clear();
    await scene.until(() => scene.ran.size === JOBS, 12 * SECOND);
  });
}

Deno.test("a job whose key fails for a while does not queue behind keys that fail for good", async () => {
  await using scene = await failing(refusal);
  for (const ms of [1000, 2000, 15_000, 2000]) {
    scene.other = refusal;
    await scene.run(ms);
    scene.other = undefined;
    const before = scene.ticks;
    await scene.until(() => scene.ticks > before, 3 * SECOND);
    await scene.run(6 * SECOND);
  }
});

Deno.test("an outcome does not queue behind the outcomes of keys that fail for good", async () => {
  await using scene = await cluster(1, { interval: 300 });
  let [runs, fails] = [0, (_key) => false];
  const store = through(scene, (_, [key]) => fails(key) ? refusal() : undefined);
  for (let n = 0; n < JOBS; n++) {
    schedule(scene.leader(), `job${n}`, "10 0 * * * *", () => (runs++, scene.network.sleep(SECOND)), { store });
  }
  await scene.until(() => runs === JOBS);
  fails = () => true;
  await scene.run(8 * SECOND);
  fails = (key) => !key.endsWith("/job7");
  await scene.run(2 * SECOND);
  assertEquals((await recordOf(scene, "job7")).last.outcome, "succeeded");
  fails = () => false;
});

Deno.test("jobs that cannot list their names make few calls, and begin once they can", async () => {
  await using scene = await cluster(1, { interval: 300 });
  let [calls, isReadOnly] = [0, true];
  const ran = new Set();
  const store = through(scene, (call) => (calls++, isReadOnly && call === "swap" ? refusal() : undefined));
  for (let n = 0; n < JOBS; n++) schedule(scene.leader(), `job${n}`, "*/5 * * * * *", () => ran.add(n), { store });
  await scene.run(20 * SECOND);
  calls = 0;
  await scene.run(20 * SECOND);
  // Two tries a second of four calls each, and one poll for commands.
  assertLessOrEqual(calls, 20 * 2 * 4 + 1);
  isReadOnly = false;
  await scene.until(() => ran.size === JOBS, 12 * SECOND);
});

Deno.test("an operator sees at once that the store is back", async () => {
  await using scene = await failing(refusal);
  scene.fault = undefined;
  const listed = watched(jobAdmin(scene.leader()).list());
  await scene.run(1);
  assertEquals(listed.state, "resolved");
});

/** Returns a client of `store` whose time stands still, and the keys that reach the store. */
function counted(store) {
  const sent = [];
  const relay = (call) => (key, ...rest) => (sent.push(key), store[call](key, ...rest));
  const host = { clock: new VirtualClock(1), settings: { timeout: SECOND } };
  return { sent, client: new StoreClient(host, { read: relay("read"), swap: relay("swap") }) };
}

Deno.test("the backoff holds for local()", async () => {
  const file = await Deno.makeTempFile();
  const { client, sent } = counted(folderWitness(`${file}/state`));
  for (let n = 0; n < 50; n++) await assertRejects(() => client.put("shop/jobs/a", undefined, "text", { signal }));
  // The first write and ten free repeats, each with the read that follows it.
  assertEquals(sent.length, 22);
  await Deno.remove(file);
});
