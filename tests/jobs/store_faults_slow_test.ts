/** Stores that are slow, lose answers or lose records. */

import { assert, assertEquals, assertLessOrEqual } from "@std/assert";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { cluster, logged, recordOf, refusal, said, SECOND, through, watched } from "./scene.ts";

/** Heartbeats are most of the cost of virtual time. */
const CALM = { interval: 300 };
const KEY = "billing/jobs/report";

for (const [calls, ms] of [["read swap", 3500], ["read", 9000], ["swap", 9000], ["swap", 12_000]]) {
  Deno.test(`three members run each firing as early as one, when ${calls} take ${ms} ms`, async () => {
    const lateness = [];
    for (const size of [1, 3]) {
      await using scene = await cluster(size, CALM);
      const runs = [];
      let isSlow = false;
      const slowly = async (call, args) => {
        await scene.network.sleep(ms / 2);
        const answer = await scene.jobs[call](...args.slice(0, call === "read" ? 1 : 3));
        return await scene.network.sleep(ms / 2), answer;
      };
      const store = through(scene, (call, args) => isSlow && calls.includes(call) ? slowly(call, args) : undefined);
      for (const member of scene.members()) {
        schedule(member, "report", "10,50 * * * * *", logged(scene, runs, member), { store, rerun: false });
      }
      await scene.run(4 * SECOND);
      isSlow = true;
      await scene.run(78 * SECOND);
      assertEquals(runs.map(({ at }) => at % 60_000), [10_000, 50_000, 10_000], `${size} members`);
      lateness.push(Math.max(...runs.map(({ at, from }) => Date.UTC(2100, 0) + from - at)));
    }
    assertLessOrEqual(lateness[1], lateness[0] + SECOND);
  });
}

Deno.test("without an election, a run keeps its lease in a store that takes 9 s for a write", async () => {
  await using scene = await cluster(1, { ...CALM, loss: 1 });
  const [member, runs] = [scene.start(), []];
  const slowly = (args) => scene.network.sleep(9000).then(() => scene.jobs.swap(...args));
  const store = through(scene, (call, args) => call === "swap" ? slowly(args) : undefined);
  const call = watched(runOnce(member, "migration", logged(scene, runs, member, 40 * SECOND), { store }));
  await scene.until(() => call.state !== "pending");
  assertEquals(runs.map(({ attempt, isAborted }) => [attempt, isAborted]), [[1, false]]);
});

for (const [size, away] of [[1, 5], [3, 1], [3, 5], [3, 30]]) {
  for (const rerun of [true, false]) {
    Deno.test(`a claim without an answer costs nothing: ${size} members, ${away} s away, rerun ${rerun}`, async () => {
      await using scene = await cluster(size, CALM);
      const runs = [];
      let isArmed = true;
      const unanswered = async (args) => {
        isArmed = false;
        await scene.jobs.swap(...args);
        scene.jobs.set({ away: true });
        void scene.network.sleep(away * SECOND).then(() => scene.jobs.set({ away: false }));
        return refusal();
      };
      const isClaim = (call, args) => call === "swap" && args[2].includes('"running"');
      const store = through(scene, (call, args) => isArmed && isClaim(call, args) ? unanswered(args) : undefined);
      for (const member of scene.members()) {
        schedule(member, "report", "10 0 * * * *", logged(scene, runs, member), { store, rerun });
      }
      await scene.until(() => runs.length > 0, (15 + away) * SECOND);
      await scene.run(SECOND);
      assertEquals([runs.map(({ attempt }) => attempt), (await recordOf(scene, "report")).failures], [[1], 0]);
    });
  }
}

for (const loss of ["is flushed", "goes back to a backup"]) {
  for (const after of [500, 4 * SECOND, 9 * SECOND]) {
    Deno.test(`no firing is repeated or skipped when the store ${loss} ${after} ms after one`, async () => {
      await using scene = await cluster(3, CALM);
      const runs = [];
      for (const member of scene.members()) {
        schedule(member, "report", "*/10 * * * * *", logged(scene, runs, member), { catchUp: "all" });
      }
      await scene.run(2 * SECOND);
      const backup = await scene.jobs.read(KEY);
      await scene.until(() => runs.length === 2);
      await scene.run(after);
      if (loss === "is flushed") scene.jobs.clear();
      else await scene.jobs.swap(KEY, await scene.jobs.read(KEY), backup);
      await scene.run(21 * SECOND - after);
      assertEquals(runs.map(({ at }) => (at - runs[0].at) / SECOND), [0, 10, 20, 30]);
      assert(said(scene, /record of the job "report".*written back/).length > 0);
      assert((await scene.jobs.read("billing/jobs")).includes("report"));
    });
  }
}

Deno.test("work that destroys its own record runs once, and the warning names that cause", async () => {
  await using scene = await cluster(3, CALM);
  const runs = [];
  const work = (kind) => async ({ at }) => {
    runs.push([kind, at?.getTime()].join());
    scene.jobs.clear();
    await scene.network.sleep(1500);
  };
  const calls = scene.members().map((member) => watched(runOnce(member, "migration", work("once"))));
  await scene.until(() => calls.every(({ state }) => state === "resolved"), 10 * SECOND);
  for (const member of scene.members()) schedule(member, "report", "*/5 * * * * *", work("tick"));
  await scene.run(20 * SECOND);
  assertEquals([runs.length, new Set(runs).size, said(scene, /stallTimeout/)], [5, 5, []]);
  assert(said(scene, /lost the record of the job "migration"/).length > 0);
});

Deno.test("a record from a wrong clock is not written back once an operator has deleted it", async () => {
  await using scene = await cluster(1, CALM);
  const runs = [];
  const plan = { pattern: "*/5 * * * * *", timezone: "UTC", since: Date.UTC(2200, 0) };
  await scene.jobs.swap(KEY, undefined, JSON.stringify({ "democracy-job": 1, plan, last: null, failures: 0 }));
  schedule(scene.leader(), "report", plan.pattern, logged(scene, runs, scene.leader()));
  await scene.run(10 * SECOND);
  scene.jobs.clear();
  await scene.until(() => runs.length > 0, 601 * SECOND);
});

Deno.test("a flush during a long run starts no second one", async () => {
  await using scene = await cluster(3, CALM);
  const runs = [];
  const work = (kind) => () => (runs.push(kind), scene.jobs.clear(), scene.network.sleep(20 * SECOND));
  const calls = scene.members().map((member) => watched(runOnce(member, "migration", work("once"))));
  await scene.until(() => calls.every(({ state }) => state === "resolved"), 25 * SECOND);
  for (const member of scene.members()) {
    schedule(member, "report", "30,40 0 * * * *", ({ at }) => at.getSeconds() === 40 && work("tick")());
  }
  await scene.run(45 * SECOND);
  assertEquals(runs, ["once", "tick"]);
});

for (const away of [2, 6, 9]) {
  Deno.test(`a store that comes back empty after ${away} s repeats no firing`, async () => {
    await using scene = await cluster(3, CALM);
    const runs = [];
    for (const member of scene.members()) schedule(member, "report", "15 0 * * * *", logged(scene, runs, member));
    await scene.until(() => runs.length === 1);
    await scene.run(SECOND);
    scene.jobs.set({ away: true });
    await scene.run(away * SECOND);
    scene.jobs.clear();
    scene.jobs.set({ away: false });
    await scene.run(15 * SECOND);
    assertEquals(runs.length, 1);
  });
}

Deno.test("a runner that cannot record its outcome keeps the job from the others for a minute only", async () => {
  await using scene = await cluster(3, CALM);
  const runs = [];
  for (const member of scene.members()) {
    const store = through(scene, () => member === runs[0]?.member ? refusal() : undefined);
    schedule(member, "report", "*/10 * * * * *", logged(scene, runs, member), { store });
  }
  await scene.until(() => runs.length > 1, 90 * SECOND);
  assert(runs[1].from - runs[0].to >= 60 * SECOND);
});

Deno.test("a leader whose writes hang says so and gives way, although a follower has stepped in", async () => {
  await using scene = await cluster(2, CALM);
  const runs = [];
  let victim = null;
  for (const member of scene.members()) {
    const hangs = (call) => member === victim && call === "swap" ? new Promise(() => {}) : undefined;
    schedule(member, "report", "*/20 * * * * *", logged(scene, runs, member), { store: through(scene, hangs) });
  }
  await scene.until(() => runs.length === 1);
  await scene.run(SECOND);
  victim = runs[0].member;
  await scene.until(() => runs.length === 3);
  assertEquals([runs[2].from - runs[0].from, said(scene, /their store fails: no answer/).length], [40 * SECOND, 1]);
});

Deno.test("a firing that is given up is reported, although that write has no answer", async () => {
  await using scene = await cluster(3, CALM);
  const runs = [];
  let failing = 0;
  const store = through(scene, (call, args) => {
    if (call === "swap" && args[2].includes('"lost"')) return failing = 1, scene.jobs.swap(...args).then(refusal);
    if (failing-- > 0) return refusal();
  });
  for (const member of scene.members()) {
    schedule(member, "report", "10 0 * * * *", logged(scene, runs, member, 1e6), { store, rerun: false });
  }
  await scene.until(() => runs.length === 1);
  await scene.kill([runs[0].member]);
  await scene.run(10 * SECOND);
  assertEquals(said(scene, /has given up/).length, 1);
});

Deno.test("a member that closes with an outcome that it cannot record says that, and does not blame the work", async () => {
  await using scene = await cluster(1, CALM);
  schedule(scene.leader(), "report", "*/5 * * * * *", () => scene.jobs.set({ away: true }), { patience: SECOND });
  await scene.run(6 * SECOND);
  await scene.close(scene.members());
  assertEquals([said(scene, /closes before its store/).length, said(scene, /still running/)], [1, []]);
});

Deno.test("a store whose swap returns a number of rows still serves jobs", async () => {
  await using scene = await cluster(3);
  const store = through(scene, (call, args) => call === "swap" ? scene.jobs.swap(...args).then(Number) : undefined);
  let runs = 0;
  const calls = scene.members().map((member) => watched(runOnce(member, "migration", () => runs++, { store })));
  await scene.until(() => calls.every(({ state }) => state === "resolved"));
  assertEquals([runs, scene.warnings], [1, []]);
});
