/** Members that lead a job, and cannot run it. */

import { assert, assertEquals, assertLess, assertMatch } from "@std/assert";
import { jobsOf, runOnce, schedule } from "../../src/jobs/mod.ts";
import { StoppedRun } from "../../src/jobs/context.ts";
import { cluster, EVERY_MINUTE, logged, refusal, SECOND, through, watched } from "./scene.ts";

const FAULTS = {
  fails: refusal,
  hangs: () => new Promise(() => {}),
  "refuses writes": (call) => call === "swap" ? refusal() : undefined,
};

for (const [name, fault] of Object.entries(FAULTS)) {
  Deno.test(`a schedule moves away from a member whose store ${name}`, async () => {
    await using scene = await cluster(3);
    const runs = [];
    let victim;
    for (const member of scene.members()) {
      const store = through(scene, (call) => member === victim ? fault(call) : undefined);
      schedule(member, "report", "*/20 * * * * *", logged(scene, runs, member), { store });
    }
    await scene.until(() => runs[0]?.to < Infinity);
    await scene.run(SECOND);
    victim = runs[0].member;
    await scene.run(130 * SECOND);
    assertEquals(
      runs.map(({ at }) => at - runs[0].at),
      [0, 20, 40, 60, 80, 100, 120].map((seconds) => seconds * SECOND),
    );
    victim = undefined;
    await scene.run(60 * SECOND);
    assertEquals(runs.at(-1).member, runs[0].member, "and returns to it afterwards");
  });
}

Deno.test("a schedule stays away from a member whose aborted run does not end", async () => {
  await using scene = await cluster(3);
  const runs = [];
  let victim;
  for (const member of scene.members()) {
    const store = through(scene, () => member === victim ? refusal() : undefined);
    const work = () => runs.push(member) === 1 ? new Promise(() => {}) : undefined;
    schedule(member, "report", "*/20 * * * * *", work, { store });
  }
  await scene.until(() => runs.length === 1);
  scene.network.partition([victim = runs[0]]);
  await scene.run(3 * SECOND);
  victim = undefined;
  scene.network.heal();
  await scene.run(100 * SECOND);
  assertEquals(runs.length, 7);
  assertMatch(scene.warnings.join(), /"report" is still running after its signal aborted/);
});

Deno.test("while writes fail, a close is prompt, and no firing is claimed for later", async () => {
  await using scene = await cluster(2);
  const runs = [];
  let isRefusing = false;
  const store = through(scene, (call) => isRefusing && call === "swap" ? refusal() : undefined);
  for (const member of scene.members()) {
    schedule(member, "report", EVERY_MINUTE, logged(scene, runs, member), { store, catchUp: "none" });
  }
  await scene.run(5 * SECOND);
  isRefusing = true;
  await scene.run(55 * SECOND);
  const since = scene.network.now;
  await scene.close([scene.members().find((member) => member.elections()["job:report"].id === member.id)]);
  assertLess(scene.network.now - since, 3 * SECOND);
  await scene.run(20 * SECOND);
  isRefusing = false;
  await scene.until(() => runs.length > 0);
  assertEquals(runs[0].at, Date.UTC(2100, 0, 1, 0, 2));
  assertMatch(scene.warnings.join(), /their store fails: refused/);
});

Deno.test("a claim that is stored after its member gave up on it costs no firing", async () => {
  await using scene = await cluster(1);
  const [member, runs] = [scene.leader(), []];
  let isLate = false;
  const late = (
    args,
  ) => (isLate = false, scene.network.sleep(500).then(() => scene.jobs.swap(...args.slice(0, 3))), refusal());
  const store = through(scene, (call, args) => isLate && call === "swap" ? late(args) : undefined);
  schedule(member, "report", EVERY_MINUTE, logged(scene, runs, member), { store, rerun: false });
  await scene.run(5 * SECOND);
  isLate = true;
  await scene.run(60 * SECOND);
  assertEquals([runs.map(({ attempt }) => attempt), jobsOf(member)[0].failures], [[1], 0]);
});

for (const options of [{ eligible: false }, { fencing: { mint: ({ term }) => Promise.resolve(term) } }]) {
  Deno.test(`a member that is cut off and has ${Object.keys(options)} waits for the job, and says so`, async () => {
    await using scene = await cluster(1, { loss: 1 });
    // Without work, the voter would give way to a job that needs its lead.
    void scene.members()[0].whileLeading(() => {});
    const call = watched(runOnce(scene.start(options), "migration", () => {}));
    await scene.run(70 * SECOND);
    assertEquals(call.state, "pending");
    assertEquals(scene.warnings.filter((text) => text.includes('"migration" has waited for 60 s')).length, 1);
  });
}

Deno.test("under a lease in the record, patience and each caller's signal work as they do in an election", async () => {
  await using scene = await cluster(1, { loss: 1 });
  const [member, runs, stop] = [scene.start(), [], new AbortController()];
  const work = logged(scene, runs, member, 1e6);
  const calls = [{ patience: 3 * SECOND }, { signal: stop.signal }].map((options) =>
    watched(runOnce(member, "a", work, options))
  );
  await scene.until(() => runs.length === 1);
  stop.abort(new Error("enough"));
  await scene.close([member]);
  assertEquals([calls[1].state.message, runs[0].to - runs[0].from], ["enough", 3 * SECOND]);
  assert((await scene.jobs.read("billing/jobs/a")).includes('"outcome":"lost"'));
});

Deno.test("a firing that its work reports as stopped is run again", async () => {
  await using scene = await cluster(1);
  const attempts = [];
  const work = ({ attempt }) => attempts.push(attempt) === 1 && Promise.reject(new StoppedRun());
  schedule(scene.leader(), "report", EVERY_MINUTE, work);
  await scene.run(70 * SECOND);
  assertEquals([attempts, scene.warnings], [[1, 2], []]);
});

Deno.test("a success that another member has overtaken is not recorded, and causes a warning", async () => {
  await using scene = await cluster(1);
  const key = "billing/jobs/migration";
  const overtake = async () => {
    const text = await scene.jobs.read(key);
    await scene.jobs.swap(key, text, text.replace('"attempt":1', '"attempt":3'));
  };
  const call = watched(runOnce(scene.leader(), "migration", overtake));
  await scene.until(() => call.state !== "pending");
  assertMatch(scene.warnings.join(), /has finished here, but another member has taken it over/);
  assertMatch(call.state.message, /failed 3 times/);
});

Deno.test("after three failures, a new call runs although its first claim is stored late", async () => {
  await using scene = await cluster(1);
  const member = scene.leader();
  const failed = watched(runOnce(member, "a", refusal));
  await scene.until(() => failed.state !== "pending");
  let isLate = true;
  const late = (
    args,
  ) => (isLate = false, scene.network.sleep(100).then(() => scene.jobs.swap(...args.slice(0, 3))), refusal());
  const store = through(scene, (call, args) => isLate && call === "swap" ? late(args) : undefined);
  const again = watched(runOnce(member, "a", () => {}, { store }));
  await scene.until(() => again.state !== "pending");
  assertEquals(again.state, "resolved");
});

Deno.test("with a long timeout, a lease in the record never has less left than one from votes", async () => {
  await using scene = await cluster(1, { loss: 1, timeout: 30 * SECOND, interval: 5 * SECOND });
  let left;
  watched(runOnce(scene.start(), "a", ({ remaining }) => (left = remaining, scene.network.sleep(1e6))));
  await scene.until(() => left);
  for (let look = 0; look < 60; look++) {
    await scene.run(SECOND);
    assertLess(30 * SECOND, left());
  }
});
