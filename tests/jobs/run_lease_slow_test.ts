/** Runs that begin without an election, and runs that outlive theirs. */

import { assert, assertEquals, assertGreater, assertLess } from "@std/assert";
import { runOnce, schedule } from "../../src/jobs/mod.ts";
import { cluster, logged, recordOf, refusal, SECOND, skew, through, watched } from "./scene.ts";

const EVERY_5_S = "*/5 * * * * *";
const EPOCH = Date.UTC(2100, 0);

/** Three members, one of which has just begun a long run. Those in `cut` cannot use the store. */
async function running(ms) {
  const scene = await cluster(3);
  const [runs, cut] = [[], new Set()];
  for (const member of scene.members()) {
    const store = through(scene, () => cut.has(member) ? refusal() : undefined);
    schedule(member, "report", "10 0 * * * *", logged(scene, runs, member, ms), { store });
  }
  await scene.until(() => runs.length === 1);
  return Object.assign(scene, { runs, cut, runner: runs[0].member });
}

Deno.test("after a whole fleet is killed, a migration and a schedule run long before any election", async () => {
  await using scene = await cluster(3);
  const runs = [];
  const declare = (member) => schedule(member, "report", EVERY_5_S, logged(scene, runs, member));
  scene.members().forEach(declare);
  await scene.until(() => runs[0]?.to < Infinity);
  await scene.run(SECOND);
  await scene.kill(scene.members());
  const calls = scene.add(3).map((member) => (declare(member), watched(runOnce(member, "migration", () => {}))));
  await scene.until(() => calls.every(({ state }) => state === "resolved"), 4 * SECOND);
  await scene.run(20 * SECOND);
  assertEquals([scene.leader(), runs.length, scene.warnings.filter((text) => /report/.test(text))], [undefined, 5, []]);
  for (const [place, { at, from, token }] of runs.slice(1).entries()) {
    assertEquals(at - runs[place].at, 5 * SECOND);
    assertGreater(token, runs[place].token);
    assertLess(EPOCH + from - at, 100);
  }
});

Deno.test("a member that reaches no other runs its own schedule", async () => {
  await using scene = await cluster(1, { loss: 1 });
  const [member, runs] = [scene.start(), []];
  schedule(member, "report", EVERY_5_S, logged(scene, runs, member));
  await scene.until(() => runs.length === 4, 20 * SECOND);
  assertEquals(member.isLeader(), false);
});

Deno.test("without an election, the token rises although the next runner's clock is behind", async () => {
  await using scene = await cluster(1, { loss: 1 });
  const [first, second, runs] = [scene.start(), scene.start(), []];
  watched(runOnce(first, "migration", logged(scene, runs, first, 1e6)));
  await scene.until(() => runs.length === 1);
  await scene.kill([first]);
  skew(second, -60 * SECOND);
  watched(runOnce(second, "migration", logged(scene, runs, second)));
  await scene.until(() => runs.length === 2);
  assertGreater(runs[1].token, runs[0].token);
});

Deno.test("a run without a lease in the record is taken over only by the election's winner", async () => {
  await using scene = await running(1e6);
  scene.network.partition(...scene.members().map((member) => [member]));
  await scene.kill([scene.runner]);
  await scene.run(30 * SECOND);
  assertEquals(scene.runs.length, 1);
  scene.network.heal();
  await scene.until(() => scene.runs.length === 2, 10 * SECOND);
});

Deno.test("a run outlives its election's lease, while the new leader waits, and tokens go on rising", async () => {
  await using scene = await running(40 * SECOND);
  scene.network.partition([scene.runner]);
  await scene.run(20 * SECOND);
  const other = scene.members().find((member) => member !== scene.runner);
  assert(other.elections()["job:report"].id !== scene.runner.id);
  assertEquals((await recordOf(scene, "report"))["democracy-job"], 2, "commit 0becef5 leaves this format alone");
  await scene.run(25 * SECOND);
  const { "democracy-job": format, last, lease } = await recordOf(scene, "report");
  assertEquals([scene.runs.map(({ isAborted }) => isAborted), format, last.outcome, lease], [
    [false],
    1,
    "succeeded",
    undefined,
  ]);
});

Deno.test("a long steady run renews nothing", async () => {
  await using scene = await running(30 * SECOND);
  const { writes } = scene.jobs;
  await scene.run(31 * SECOND);
  assertEquals(scene.jobs.writes - writes, 2, "the outcome and the history follow the claim");
});

Deno.test("once its lead is healthy again, a run drops the record's lease, and is replaced in a second", async () => {
  await using scene = await running(1e6);
  scene.network.partition([scene.runner]);
  await scene.until(() => scene.jobs.writes > 3);
  scene.network.heal();
  assert((await recordOf(scene, "report")).lease);
  await scene.run(4 * SECOND);
  assertEquals((await recordOf(scene, "report")).lease, undefined);
  await scene.kill([scene.runner]);
  await scene.until(() => scene.runs.length === 2, 2 * SECOND);
});

Deno.test("a run that has taken the record's lease goes on under its lead while the store is away", async () => {
  await using scene = await running(40 * SECOND);
  scene.network.partition([scene.runner]);
  await scene.until(() => scene.jobs.writes > 3);
  scene.network.heal();
  await scene.run(100);
  scene.cut.add(scene.runner);
  scene.network.partition([scene.members().find((member) => member !== scene.runner)]);
  await scene.run(41 * SECOND);
  assertEquals(scene.runs.map(({ isAborted }) => isAborted), [false]);
});

for (const [when, after] of [["at once", 0], ["later", 8 * SECOND]]) {
  Deno.test(`a runner that is cut off, and loses the store ${when}, is aborted before another begins`, async () => {
    await using scene = await running(1e6);
    scene.network.partition([scene.runner]);
    await scene.run(after);
    scene.cut.add(scene.runner);
    await scene.until(() => scene.runs.length === 2, 20 * SECOND);
    const [first, second] = scene.runs;
    assert(first.isAborted && first.to < second.from && second.token > first.token);
    assert(/its store failed: refused/.test(first.signal.reason.message), first.signal.reason.message);
  });
}

Deno.test("a follower claims a firing that the leader leaves unclaimed, because its store hangs", async () => {
  await using scene = await cluster(2);
  const runs = [];
  let victim = null;
  for (const member of scene.members()) {
    const store = through(scene, () => member === victim ? new Promise(() => {}) : undefined);
    schedule(member, "report", "*/20 * * * * *", logged(scene, runs, member), { store, catchUp: "none" });
  }
  await scene.until(() => runs.length === 1);
  await scene.run(15 * SECOND);
  victim = runs[0].member;
  await scene.run(11 * SECOND);
  assertEquals(runs.map(({ at }) => at - runs[0].at), [0, 20 * SECOND]);
});

for (const how of ["ends at its abort", "is killed while it closes"]) {
  Deno.test(`a run that ${how} uses up no attempt, however many members close`, async () => {
    await using scene = await cluster(1);
    const runs = [];
    const declare = (member) =>
      schedule(member, "report", "10 0 * * * *", logged(scene, runs, member, 1e6), { patience: SECOND });
    declare(scene.leader());
    for (let deploys = 1; deploys <= 5; deploys++) {
      await scene.until(() => runs.length === deploys, 10 * SECOND);
      scene.add(1).forEach(declare);
      await scene.run(3 * SECOND);
      const { member } = runs.at(-1);
      if (how === "ends at its abort") await scene.close([member]);
      else {
        void member.close();
        await scene.run(500);
        await scene.kill([member]);
      }
    }
    await scene.until(() => runs.length === 6, 10 * SECOND);
    assertEquals(runs.map(({ attempt }) => attempt), [1, 2, 3, 3, 3, 3]);
  });
}

Deno.test("a follower also steps in if the firings are closer together than its wait", async () => {
  await using scene = await cluster(2);
  const runs = [];
  let victim = null;
  for (const member of scene.members()) {
    const hangs = (call) => member === victim && call === "swap" ? new Promise(() => {}) : undefined;
    schedule(member, "report", "*/2 * * * * *", logged(scene, runs, member), { store: through(scene, hangs) });
  }
  await scene.until(() => runs[2]?.to < Infinity);
  await scene.run(500);
  victim = runs[2].member;
  await scene.until(() => runs.length === 4, 11 * SECOND);
});

Deno.test("a follower whose clock is an hour ahead does not step in", async () => {
  await using scene = await cluster(2);
  const runs = [];
  for (const member of scene.members()) schedule(member, "report", EVERY_5_S, logged(scene, runs, member));
  await scene.until(() => runs.length === 2);
  skew(scene.members().find((member) => member !== runs[1].member), 3600 * SECOND);
  await scene.run(121 * SECOND);
  assertEquals(runs.slice(2).map(({ member }) => member === runs[1].member), Array(24).fill(true));
});

Deno.test("a run keeps the record's lease for as long as remaining() has promised", async () => {
  await using scene = await running(1e6);
  scene.network.partition([scene.runner]);
  await scene.until(() => scene.jobs.writes > 3);
  const promisedUntil = scene.network.now + scene.runs[0].remaining();
  assertGreater(promisedUntil, scene.network.now + 10 * SECOND);
  scene.network.heal();
  await scene.run(4 * SECOND);
  await scene.kill([scene.runner]);
  await scene.until(() => scene.runs.length === 2, 20 * SECOND);
  assertGreater(scene.runs[1].from, promisedUntil);
});

Deno.test("with a raised stallTimeout, a migration waits for the lead that can outlast a block, but not for ever", async () => {
  for (const [outage, isLed] of [[15 * SECOND, true], [120 * SECOND, false]]) {
    await using scene = await cluster(1, { outage, adaptiveOutage: true, stallTimeout: 60 * SECOND });
    await scene.kill(scene.members());
    const [member, runs] = [scene.start(), []];
    watched(runOnce(member, "migration", logged(scene, runs, member, SECOND)));
    await scene.until(() => runs.length === 1, 24 * SECOND);
    assertEquals((await recordOf(scene, "migration")).lease === undefined, isLed);
  }
});

Deno.test("a run outlives a lease that has become shorter, because a voter closed while another was silent", async () => {
  const aborted = [];
  // A run looks at its lease about twice a second, so only some moments of the close catch it asleep.
  for (let phase = 0; phase < 600; phase += 75) {
    for (const silence of [350, 450]) {
      await using scene = await cluster(3);
      const [runner, [closing, silent], runs] = [scene.leader(), scene.followers(), []];
      schedule(runner, "report", "* * * * * *", logged(scene, runs, runner, 1e6));
      await scene.until(() => runs.length === 1);
      scene.jobs.set({ delay: 50 });
      await scene.run(SECOND + phase);
      scene.network.partition([silent]);
      await scene.run(silence);
      void closing.close();
      // The two that remain become the voters, and then stay so.
      await scene.run(15);
      scene.witness.set({ away: true });
      await scene.run(2 * SECOND);
      if (runs[0].signal.aborted) aborted.push({ phase, silence });
      await scene.kill(scene.members());
    }
  }
  assertEquals(aborted, []);
});
