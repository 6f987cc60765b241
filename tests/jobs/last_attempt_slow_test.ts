/** The last attempt of a firing that has lost a run keeps a lease in its record. */

import { assert, assertEquals, assertGreater, assertLess, assertMatch } from "@std/assert";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { DECLARE, pausedJob } from "./paused_job.ts";
import { cluster, logged, recordOf, SECOND, watched } from "./scene.ts";

for (const [kind, declare] of Object.entries(DECLARE)) {
  Deno.test(`${kind} succeeds on a machine that keeps pausing, and its lost runs name both options`, async () => {
    const { runs, warnings } = await pausedJob(declare);
    assertEquals(runs, ["lost", "lost", "succeeded"]);
    assertMatch(
      warnings.find((text) => /is aborted/u.test(text)),
      /"timeLimit" for a block.*"timeout" for a pause/u,
    );
  });
}

Deno.test("only the last attempt writes renewals, and its crash delays the next firing by that lease", async () => {
  await using scene = await cluster(5);
  const [runs, renewals, waits] = [[], [], []];
  for (const member of scene.members()) {
    schedule(member, "report", "*/10 * * * * *", logged(scene, runs, member, 1e6), { store: scene.jobs, patience: 0 });
  }
  await scene.until(() => runs.length === 1);
  for (let count = 1; count <= 3; count++) {
    await scene.run(SECOND);
    const before = scene.jobs.writes;
    await scene.run(15 * SECOND);
    renewals.push(scene.jobs.writes - before);
    const killedAt = scene.network.now;
    await scene.kill([runs.at(-1).member]);
    await scene.until(() => runs.length > count);
    waits.push(scene.network.now - killedAt);
  }
  assertEquals([runs.map(({ attempt }) => attempt), renewals], [[1, 2, 3, 1], [0, 0, 5]]);
  assertLess(waits[0], 2 * SECOND);
  assertGreater(waits[2], 12 * SECOND);
  assertLess(waits[2], 17 * SECOND);
});

Deno.test("a last attempt that follows only failures has no lease in the record", async () => {
  await using scene = await cluster(3);
  const leases = [];
  const work = async () => {
    leases.push((await recordOf(scene, "migration")).lease);
    throw new Error("It fails");
  };
  const [call] = scene.members().map((member) => watched(runOnce(member, "migration", work, { store: scene.jobs })));
  await scene.until(() => call.state !== "pending");
  assertEquals(leases, [undefined, undefined, undefined]);
});

Deno.test("under a healthy lead, the last attempt outlasts an outage of the job's store", async () => {
  await using scene = await cluster(5);
  const runs = [];
  for (const member of scene.members()) {
    watched(runOnce(member, "migration", logged(scene, runs, member, 60 * SECOND), { store: scene.jobs }));
  }
  for (const count of [1, 2]) await scene.kill([(await scene.until(() => runs[count - 1])).member]);
  const last = await scene.until(() => runs[2]);
  scene.jobs.set({ away: true });
  await scene.run(40 * SECOND);
  scene.jobs.set({ away: false });
  await scene.until(() => last.to < Infinity);
  assert(!last.isAborted);
});
