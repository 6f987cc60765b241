/** Holds the figures of docs/setups/stores.md, in virtual time. */

import { assert, assertAlmostEquals, assertEquals, assertLess, assertLessOrEqual } from "@std/assert";
import { jobAdmin, jobsOf, schedule } from "../../src/jobs/mod.ts";
import { cluster, EVERY_MINUTE, SECOND, through } from "./scene.ts";
import { fleet, settled } from "../protocol/witness/fleet.ts";

const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const MONTH = 720 * HOUR;
const HOURLY = { discovery: false, outage: HOUR };

async function callsTo(store, act) {
  const { reads, writes } = store;
  await act();
  return { reads: store.reads - reads, writes: store.writes - writes };
}

for (const [outage, span, monthly] of [[undefined, 5 * MINUTE, 1_036_800], [3 * MINUTE, 10 * MINUTE, 86_400]]) {
  Deno.test(`a lone member with the outage ${outage ?? "left out"} reads about ${monthly} times a month`, async () => {
    await using scene = await settled(1, { discovery: false, outage });
    const { reads, writes } = await callsTo(scene.witness, () => scene.network.advance(span));
    assertAlmostEquals(reads * MONTH / span, monthly, monthly * 0.05);
    assertEquals(writes, 0);
  });
}

for (const size of [1, 3]) {
  Deno.test(`with an outage of an hour, a cluster of ${size} reads every ten minutes`, async () => {
    await using scene = await settled(size, HOURLY);
    await scene.run(MINUTE);
    for (let period = 0; period < 6; period++) {
      assertEquals(await callsTo(scene.witness, () => scene.network.advance(10 * MINUTE)), { reads: 1, writes: 0 });
    }
  });
}

Deno.test("with an outage of an hour, a join takes a few calls, and one crash of three costs seconds", async () => {
  await using scene = await settled(3, HOURLY);
  const { reads, writes } = await callsTo(scene.witness, () => (scene.add(1), scene.run(MINUTE)));
  assertLessOrEqual(reads + writes, 10);
  await scene.kill([scene.leader()]);
  await scene.until(scene.leader);
  assertLess(scene.vacancy(), 3 * SECOND);
});

Deno.test("with an outage of an hour, a lone member's clean stop costs seconds, and its crash the hour", async () => {
  await using scene = await settled(1, HOURLY);
  for (const [end, wait] of [["close", 0], ["kill", HOUR]]) {
    await scene[end](scene.members());
    scene.add(1);
    await scene.until(scene.leader, 2 * HOUR);
    assertAlmostEquals(scene.vacancy(), wait, 5 * SECOND);
  }
});

Deno.test("with an outage of an hour, a patient first start takes the hour", async () => {
  await using scene = fleet({ ...HOURLY, patient: true });
  scene.add(1);
  await scene.until(scene.leader, 2 * HOUR);
  assertAlmostEquals(scene.network.now, HOUR, 5 * SECOND);
});

Deno.test("members that cannot reach each other each read, and take minutes to follow a clean stop", async () => {
  await using scene = await settled(1, HOURLY);
  scene.network.partition(scene.add(1));
  await scene.run(MINUTE);
  const { reads, writes } = await callsTo(scene.witness, () => scene.network.advance(HOUR));
  assert(reads >= 2 * 6 && writes > 0, `${reads} reads and ${writes} writes`);
  await scene.close([scene.leader()]);
  await scene.until(scene.leader, HOUR);
  const vacancy = scene.vacancy();
  assert(vacancy > 10 * SECOND && vacancy < 20 * MINUTE, `${vacancy} ms without a leader`);
});

for (const size of [1, 5]) {
  Deno.test(`among ${size} members a firing costs three writes and one read, and all jobs one poll in 24 s`, async () => {
    await using scene = await cluster(size, { ...HOURLY, interval: 300 });
    for (const member of scene.members()) for (const name of "abcd") schedule(member, name, EVERY_MINUTE, () => {});
    await scene.run(70 * SECOND);
    const calls = await callsTo(scene.jobs, () => scene.network.advance(2 * MINUTE));
    assertEquals(calls, { writes: 8 * 3, reads: 8 + 5 });
  });
}

Deno.test("with a long poll, an idle schedule lets the store sleep for ten minutes", async () => {
  await using scene = await cluster(1, HOURLY);
  schedule(scene.leader(), "report", "0 12 * * *", () => {}, { poll: HOUR });
  await scene.run(MINUTE);
  assertEquals(await callsTo(scene.jobs, () => scene.network.advance(10 * MINUTE)), { reads: 2, writes: 0 });
});

Deno.test("the poll is long again once the schedule with the shortest one has stopped", async () => {
  await using scene = await cluster(1, HOURLY);
  schedule(scene.leader(), "report", "0 12 * * *", () => {}, { poll: HOUR });
  const eager = schedule(scene.leader(), "eager", "0 12 * * *", () => {}, { poll: SECOND });
  await scene.run(10 * SECOND);
  assertEquals(await callsTo(scene.jobs, () => scene.network.advance(10 * SECOND)), { reads: 10, writes: 0 });
  void eager.stop();
  await scene.run(10 * SECOND);
  assertEquals(await callsTo(scene.jobs, () => scene.network.advance(MINUTE)), { reads: 0, writes: 0 });
});

Deno.test("a command through a member reads the commands once, and its schedule knows of it at once", async () => {
  await using scene = await cluster(1, HOURLY);
  const calls = [];
  const store = through(scene, (call, [key]) => void (key.endsWith("-commands") && calls.push(call)));
  schedule(scene.leader(), "report", "0 12 * * *", () => {}, { store });
  await scene.run(10 * SECOND);
  calls.length = 0;
  await jobAdmin(scene.leader()).pause("report");
  assertEquals([calls, jobsOf(scene.leader())[0].isPaused], [["read", "swap"], true]);
});
