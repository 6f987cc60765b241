import {
  assert,
  assertEquals,
  assertGreater,
  assertInstanceOf,
  assertLess,
  assertMatch,
  assertRejects,
} from "@std/assert";
import { ClosedError } from "../../mod.ts";
import { JobError, jobsOf, runOnce } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { cluster, logged, SECOND, watched } from "./scene.ts";

const NAME = "migration-42";
const settled = (calls) => () => calls.every(({ state }) => state !== "pending");

function onAll(scene, runs, ms, options, members = scene.members()) {
  return members.map((member) => watched(runOnce(member, NAME, logged(scene, runs, member, ms), options)));
}

Deno.test("runOnce runs on one member, resolves on all, and needs no election for a later one", async () => {
  await using scene = await cluster(3);
  const runs = [];
  const calls = onAll(scene, runs, 5 * SECOND);
  await scene.run(4 * SECOND);
  assertEquals(calls.map(({ state }) => state), ["pending", "pending", "pending"]);
  await scene.until(settled(calls), 4 * SECOND);
  assertEquals([calls.map(({ state }) => state), runs.length], [["resolved", "resolved", "resolved"], 1]);
  assertEquals(scene.jobs.writes, 3, "the name, the claim and the outcome");
  assertEquals(jobsOf(scene.members()[1])[0].last.duration, 5 * SECOND);
  await scene.kill(scene.members());
  const late = scene.start();
  await runOnce(late, NAME, logged(scene, runs, late));
  assertEquals([runs.length, late.leader(), Object.keys(late.elections())], [1, null, []]);
});

Deno.test("when the runner dies, another runs the next attempt under a higher token", async () => {
  await using scene = await cluster(3);
  const runs = [];
  const calls = onAll(scene, runs, 10 * SECOND);
  await scene.until(() => runs.length === 1);
  await scene.kill([runs[0].member]);
  await scene.until(() => runs.length === 2, 2 * SECOND);
  await scene.until(settled(calls));
  assertEquals([runs.map(({ attempt }) => attempt), calls.filter(({ state }) => state === "resolved").length], [
    [1, 2],
    2,
  ]);
  assertGreater(runs[1].token, runs[0].token);
});

Deno.test("three failures, on more than one member, reject everywhere, and a later start tries again", async () => {
  await using scene = await cluster(3);
  const tries = [];
  const calls = scene.members().map((member) =>
    watched(runOnce(member, NAME, ({ attempt }) => {
      tries.push(member);
      throw new Error(`column ${attempt} is missing`);
    }))
  );
  await scene.until(settled(calls));
  assertEquals(tries.length, 3);
  assertGreater(new Set(tries).size, 1);
  for (const { state } of calls) {
    assertInstanceOf(state, JobError);
    assertEquals(state.message, 'The job "migration-42" has failed 3 times: column 3 is missing');
  }
  const runs = [];
  const again = onAll(scene, runs, 0, {}, [scene.start()]);
  await scene.until(settled(again));
  assertEquals([again[0].state, runs.map(({ attempt }) => attempt)], ["resolved", [1]]);
});

Deno.test("crashes count as attempts", async () => {
  await using scene = await cluster(5);
  const runs = [];
  const members = scene.members();
  const calls = onAll(scene, runs, 60 * SECOND);
  for (let crashes = 0; crashes < 3; crashes++) {
    await scene.until(() => runs.length > crashes);
    await scene.run(5 * SECOND);
    await scene.kill([runs[crashes].member]);
  }
  await scene.until(settled(calls));
  assertEquals(runs.length, 3);
  for (const member of scene.members()) {
    assertMatch(
      calls[members.indexOf(member)].state.message,
      /3 times: its runner .* died.*\. The next call, as after a restart, tries again$/,
    );
  }
});

for (
  const [ms, patience, attempts] of [[20 * SECOND, undefined, 1], [30 * SECOND, undefined, 2], [5 * SECOND, SECOND, 2]]
) {
  Deno.test(`a job of ${ms} ms whose runner closes with a patience of ${patience ?? "25 s"} takes ${attempts} runs`, async () => {
    await using scene = await cluster(2);
    const runs = [];
    const members = scene.members();
    const calls = onAll(scene, runs, ms, { patience });
    await scene.until(() => runs.length === 1);
    const [{ member }] = runs;
    await scene.close([member]);
    await scene.until(settled(calls));
    assertEquals([runs.length, runs[0].isAborted], [attempts, attempts > 1]);
    assertEquals(runs[0].to - runs[0].from, Math.min(ms, patience ?? 25 * SECOND));
    const { state } = calls[members.indexOf(member)];
    assert(attempts === 1 ? state === "resolved" : state instanceof ClosedError, String(state));
    assert(runs.every(({ from }, place) => place === 0 || from >= runs[0].to));
  });
}

Deno.test("a running job stays where it is while better members join", async () => {
  await using scene = await cluster(1);
  const runs = [];
  const calls = onAll(scene, runs, 60 * SECOND);
  await scene.until(() => runs.length === 1);
  calls.push(...onAll(scene, runs, 0, {}, scene.add(8)));
  await scene.until(settled(calls));
  assertEquals(runs.map(({ isAborted }) => isAborted), [false]);
});

Deno.test("an outcome waits for a store that is away, and the work does not run again", async () => {
  await using scene = await cluster(3);
  const runs = [];
  const calls = onAll(scene, runs, 2 * SECOND);
  await scene.until(() => runs.length === 1);
  scene.jobs.set({ away: true });
  await scene.run(60 * SECOND);
  assertEquals(
    scene.warnings.filter((text) => /^Jobs such as "migration-42" wait, because their store fails/.test(text)).length,
    3,
  );
  scene.jobs.set({ away: false });
  await scene.until(settled(calls), 5 * SECOND);
  assertEquals([runs.length, calls.map(({ state }) => state)], [1, ["resolved", "resolved", "resolved"]]);
});

Deno.test("a write whose answer is lost costs no attempt", async () => {
  await using scene = await cluster(1);
  const { jobs } = scene;
  const swap = async (...args) => await jobs.swap(...args) && Promise.reject(new Error("reset"));
  const runs = [];
  const calls = onAll(scene, runs, 0, { store: { read: (...args) => jobs.read(...args), swap } });
  await scene.until(settled(calls));
  assertEquals([calls[0].state, runs.map(({ attempt }) => attempt)], ["resolved", [1]]);
});

Deno.test("a member closes at once while it only waits for its store", async () => {
  await using scene = await cluster(1);
  scene.jobs.set({ away: true });
  const [call] = onAll(scene, []);
  await scene.run(5 * SECOND);
  const since = scene.network.now;
  await scene.close(scene.members());
  assertLess(scene.network.now - since, SECOND);
  assertInstanceOf(call.state, ClosedError);
});

Deno.test("with fixed voters it needs a store, two calls share a run, and a signal ends the wait", async () => {
  await using network = memoryNetwork();
  const [member] = network.cluster(1, { cluster: "billing" });
  await assertRejects(async () => await runOnce(member, NAME, () => {}), TypeError, '"store"');
  const [store, runs] = [network.witness(), []];
  const calls = [1, 2].map(() => watched(runOnce(member, NAME, logged({ network }, runs, member), { store })));
  await network.until(settled(calls));
  assertEquals(runs.length, 1);
  const stop = new AbortController();
  const other = watched(
    runOnce(member, "other", logged({ network }, runs, member, 1e6), { store, signal: stop.signal }),
  );
  await network.until(() => runs.length === 2);
  stop.abort(new Error("enough"));
  await network.advance(10);
  assertEquals([other.state.message, runs[1].isAborted], ["enough", true]);
});

async function rollout(newcomers, ms) {
  const scene = await cluster(1, { loss: 1 });
  const runs = [];
  return { scene, runs, old: scene.leader(), calls: onAll(scene, runs, ms, {}, scene.add(newcomers)) };
}

Deno.test("new instances that cannot reach the old one run its job without it, once", async () => {
  const { scene, runs, old, calls } = await rollout(3, 40 * SECOND);
  await using _ = scene;
  await scene.until(() => runs.length === 1, 8 * SECOND);
  await scene.until(settled(calls));
  assertEquals([calls.map(({ state }) => state), runs.length, runs[0].isAborted], [
    ["resolved", "resolved", "resolved"],
    1,
    false,
  ]);
  assert(old.isLeader());
});

Deno.test("such a run is not repeated when the old instance stops meanwhile", async () => {
  const { scene, runs, old, calls } = await rollout(3, 40 * SECOND);
  await using _ = scene;
  await scene.until(() => runs.length === 1);
  await scene.close([old]);
  await scene.until(settled(calls));
  assertEquals(runs.map(({ isAborted }) => isAborted), [false]);
});

for (const fault of ["dies", "loses the store"]) {
  Deno.test(`when such a runner ${fault}, the next attempt begins after its abort`, async () => {
    const { scene, runs, calls } = await rollout(0);
    await using _ = scene;
    const cut = new Set();
    for (const member of scene.add(2)) {
      const through = (call) => (...args) => cut.has(member) ? new Promise(() => {}) : scene.jobs[call](...args);
      calls.push(
        ...onAll(scene, runs, 40 * SECOND, { store: { read: through("read"), swap: through("swap") } }, [member]),
      );
    }
    await scene.until(() => runs.length === 1);
    await scene.run(7 * SECOND);
    if (fault === "dies") await scene.kill([runs[0].member]);
    else cut.add(runs[0].member);
    await scene.until(() => runs.length === 2, 20 * SECOND);
    assertEquals([runs[0].isAborted, runs[1].attempt], [true, 2]);
    assertGreater(runs[1].token, runs[0].token);
    await scene.until(() => calls.some(({ state }) => state === "resolved"));
  });
}
