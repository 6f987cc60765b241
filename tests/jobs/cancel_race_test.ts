/** Once `cancel` has resolved, no attempt follows, although no member has learned of the command. */

import { assertEquals, assertMatch } from "@std/assert";
import { jobAdmin, runOnce, schedule } from "../../src/jobs/mod.ts";
import { cluster, recordOf, refusal, SECOND, through, watched } from "./scene.ts";

const isCommands = (key) => key.endsWith("-commands");
const isClaim = (call, args) => call === "swap" && args[2].includes('"running"');

/**
 * One member, whose job "a" has retries. It reads no commands from `scene.stopCommands()` on. Each run fails once the test
 * calls `scene.fail()`. `fault` is as for `through`.
 */
async function declared(kind, fault = () => undefined) {
  const scene = await cluster(1, { interval: 300 });
  const attempts = [];
  let commands;
  const store = through(
    scene,
    (call, args) => (isCommands(args[0]) && call === "read" ? commands : undefined) ?? fault(scene, call, args),
  );
  const work = ({ attempt }) => {
    attempts.push(attempt);
    return new Promise((_, reject) => scene.fail = () => reject(new Error("failed")));
  };
  const options = { store, retries: 2, backoff: SECOND };
  if (kind === "once") watched(runOnce(scene.leader(), "a", work, options));
  else schedule(scene.leader(), "a", "10 0 * * * *", work, options);
  const stopCommands = () => commands = scene.jobs.read("billing/jobs-commands");
  return Object.assign(scene, { attempts, stopCommands });
}

/** An operator outside the cluster. `meanwhile` runs between the write of its command and the answer. */
function operatorOf(scene, meanwhile = () => {}) {
  const store = through(
    scene,
    (call, args) => call === "swap" && isCommands(args[0]) ? scene.jobs.swap(...args).finally(meanwhile) : undefined,
  );
  return jobAdmin({ cluster: "billing", store });
}

/** The first claim is stored without an answer, and the store is then away until `scene.isAway` is reset. */
function loseFirstClaim(scene, call, args) {
  if (scene.isAway !== undefined || !isClaim(call, args)) return scene.isAway ? refusal() : undefined;
  scene.isAway = true;
  return scene.jobs.swap(...args).then(refusal);
}

for (const kind of ["schedule", "once"]) {
  Deno.test(`${kind}: a cancelled claim is not withdrawn and made anew`, async () => {
    await using scene = await declared(kind, loseFirstClaim);
    await scene.until(() => scene.isAway);
    await operatorOf(scene).cancel("a");
    scene.isAway = false;
    await scene.run(10 * SECOND);
    const { outcome, isCancelled } = (await recordOf(scene, "a")).last;
    assertEquals([scene.attempts, outcome, isCancelled], [[], "lost", true]);
  });

  Deno.test(`${kind}: the outcome of a run keeps the cancel that its runner has not read`, async () => {
    await using scene = await declared(kind);
    await scene.until(() => scene.attempts.length === 1);
    scene.stopCommands();
    await operatorOf(scene).cancel("a");
    scene.fail();
    await scene.run(10 * SECOND);
    const { last: { outcome, isCancelled }, failures } = await recordOf(scene, "a");
    assertEquals([scene.attempts, outcome, isCancelled, failures], [[1], "failed", true, 0]);
  });
}

Deno.test("a cancel rejects if the next attempt has begun before it could mark the run", async () => {
  await using scene = await declared("schedule");
  await scene.until(() => scene.attempts.length === 1);
  scene.stopCommands();
  const cancel = watched(operatorOf(scene, () => (scene.fail(), scene.network.sleep(3 * SECOND))).cancel("a"));
  await scene.until(() => cancel.state !== "pending");
  assertEquals(scene.attempts, [1, 2]);
  assertMatch(cancel.state.message, /another one/);
});

Deno.test("a triggered run does not write back the firing that was cancelled while it ran", async () => {
  await using scene = await declared("schedule");
  await scene.until(() => scene.attempts.length === 1);
  await jobAdmin(scene.leader()).trigger("a");
  await scene.run(SECOND);
  scene.stopCommands();
  const cancel = watched(operatorOf(scene, () => (scene.fail(), scene.network.sleep(SECOND / 2))).cancel("a"));
  await scene.until(() => cancel.state !== "pending");
  scene.fail();
  await scene.run(SECOND / 10);
  const { postponed, givenUp } = await recordOf(scene, "a");
  assertEquals([cancel.state, scene.attempts, postponed, givenUp?.length], ["resolved", [1, 1], undefined, 1]);
});
