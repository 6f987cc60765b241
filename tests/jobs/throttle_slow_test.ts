/** Tests a burst of schedules, in virtual time. */

import { assertEquals, assertLessOrEqual } from "@std/assert";
import { schedule } from "../../src/jobs/mod.ts";
import { THROTTLE_PERIOD, THROTTLE_PLACES } from "../../src/jobs/records/throttle.ts";
import { cluster, EVERY_MINUTE, logged, SECOND, through } from "./scene.ts";

const COUNT = 4 * THROTTLE_PLACES;

/** Fires all schedules once. `fault` begins when they are recorded. */
async function burst(scene, fault, workMs = 0) {
  const [member, runs] = [scene.leader(), []];
  let isRecorded = false;
  const store = through(scene, (...call) => isRecorded ? fault(...call) : undefined);
  for (let n = 0; n < COUNT; n++) {
    schedule(member, `job-${n}`, EVERY_MINUTE, logged(scene, runs, member, workMs), { store });
  }
  await scene.run(5 * SECOND);
  assertEquals(runs.length, 0);
  isRecorded = true;
  await scene.until(() => runs.length > 0, 60 * SECOND);
  await scene.run(2 * SECOND);
  return runs;
}

Deno.test("a burst keeps few calls open, and runs and remembers each firing", async () => {
  await using scene = await cluster(1);
  let [open, most] = [0, 0];
  const runs = await burst(scene, async (call, args) => {
    most = Math.max(most, ++open);
    await scene.network.sleep(5);
    open--;
    return scene.jobs[call](...args);
  });
  assertEquals(runs.length, COUNT);
  // The claims, and the outcomes of the runs before them.
  assertLessOrEqual(most, 2 * THROTTLE_PLACES);
  assertEquals(JSON.parse(await scene.jobs.read(`billing/jobs-history/job-${COUNT - 1}`)).runs.length, 1);
});

Deno.test("long work delays no other job", async () => {
  await using scene = await cluster(1);
  const runs = await burst(scene, () => undefined, SECOND);
  assertEquals(runs.filter(({ from }) => from - runs[0].from < THROTTLE_PERIOD).length, COUNT);
});

Deno.test("calls that hang keep their places for one period", async () => {
  await using scene = await cluster(1);
  const hung = [];
  const runs = await burst(scene, (call, args) => {
    if (call !== "swap" || hung.length === THROTTLE_PLACES) return undefined;
    hung.push(scene.network.now);
    return scene.network.sleep(SECOND).then(() => scene.jobs.swap(...args));
  });
  assertEquals(runs.filter(({ from }) => from - hung[0] <= THROTTLE_PERIOD + 1).length, COUNT - THROTTLE_PLACES);
});
