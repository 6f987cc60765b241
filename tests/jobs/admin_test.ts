/** Commands and the history, through a member and through the store alone. */

import { assert, assertEquals, assertLess, assertRejects, assertThrows } from "@std/assert";
import { jobHostOf } from "../../src/host/job_host.ts";
import { jobAdmin, JobError, jobsOf, runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { cluster, logged, recordOf, said, SECOND } from "./scene.ts";

const EPOCH = Date.UTC(2100, 0);
const NEVER_SOON = "0 12 * * *";
const EVERY_5_S = "*/5 * * * * *";
const quiet = { debug() {}, info() {}, warn() {}, error() {} };

async function scheduled(pattern, { size = 3, ms = 0, ...options } = {}) {
  const scene = await cluster(size, { interval: 300 });
  const runs = [];
  const declare = (member) => schedule(member, "report", pattern, logged(scene, runs, member, ms), options);
  scene.members().forEach(declare);
  await scene.run(2 * SECOND);
  const follower = scene.members().find((member) => member.elections()["job:report"].id !== member.id);
  const admin = jobAdmin(follower ?? scene.leader());
  return Object.assign(scene, {
    runs,
    declare,
    admin,
    outside: jobAdmin({ cluster: "billing", store: scene.witness }),
  });
}

/** Writes a record as a member of commit 0becef5 would. */
async function dropNewFields(scene) {
  const { plan: { pattern, timezone, since }, last, failures } = await recordOf(scene, "report");
  const text = JSON.stringify({ "democracy-job": 1, plan: { pattern, timezone, since }, last, failures });
  await scene.jobs.swap("billing/jobs/report", await scene.jobs.read("billing/jobs/report"), text);
}

for (const [way, within] of [["admin", SECOND], ["outside", 25 * SECOND]]) {
  Deno.test(`a trigger from ${way} runs once within ${within} ms, also after an older member's write`, async () => {
    await using scene = await scheduled(NEVER_SOON);
    for (const count of [1, 2]) {
      await scene[way].trigger("report");
      await scene.until(() => scene.runs.length === count, within);
      await scene.run(SECOND);
    }
    await dropNewFields(scene);
    await scene.kill([scene.runs[1].member]);
    await scene.run(30 * SECOND);
    assertEquals(scene.runs.length, 2);
  });
}

Deno.test("a trigger waits for the run in progress, and moves no firing", async () => {
  await using scene = await scheduled("*/10 * * * * *", { ms: 3 * SECOND });
  await scene.until(() => scene.runs.length === 1);
  await scene.run(500);
  await scene.admin.trigger("report");
  await scene.until(() => scene.runs.length === 3);
  assertEquals(scene.runs.map(({ at, from }) => [at - EPOCH, from]), [[10_000, 10_000], [10_500, 13_000], [
    20_000,
    20_000,
  ]]);
});

Deno.test("a pause holds over restarts and older members' writes, allows a trigger, and nothing is made up", async () => {
  await using scene = await scheduled(EVERY_5_S, { catchUp: "all" });
  await scene.until(() => scene.runs.length === 1);
  await scene.run(SECOND);
  await scene.admin.pause("report");
  await dropNewFields(scene);
  await scene.run(15 * SECOND);
  const shown = [...scene.members().map((member) => jobsOf(member)), await scene.admin.list()];
  for (const [{ isPaused, overdueSince, next }] of shown) {
    assertEquals([isPaused, overdueSince, next], [true, null, null]);
  }
  await scene.close(scene.members());
  scene.add(2).forEach(scene.declare);
  await scene.run(10 * SECOND);
  const [admin, before] = [jobAdmin(scene.members()[0]), scene.runs.length];
  await admin.trigger("report");
  await scene.run(6 * SECOND);
  assertEquals([before, scene.runs.length], [1, 2]);
  const resumedAt = EPOCH + scene.network.now;
  await admin.resume("report");
  await scene.until(() => scene.runs.length > 2, 6 * SECOND);
  assert(scene.runs[2].at > resumedAt);
  assertEquals(said(scene, /report/), []);
});

Deno.test("a run that is lost during a pause is given up", async () => {
  await using scene = await scheduled("10 0 * * * *", { ms: 1e6 });
  await scene.until(() => scene.runs.length === 1);
  await scene.admin.pause("report");
  await scene.run(2 * SECOND);
  assertEquals(scene.runs[0].signal.aborted, false);
  await scene.kill([scene.runs[0].member]);
  await scene.run(5 * SECOND);
  await jobAdmin(scene.members()[0]).resume("report");
  await scene.run(5 * SECOND);
  assertEquals([scene.runs.length, said(scene, /given up .* since it is paused/).length], [1, 1]);
});

Deno.test("a pause survives a flush of the store", async () => {
  await using scene = await scheduled(EVERY_5_S);
  await scene.admin.pause("report");
  await scene.run(SECOND);
  const before = scene.runs.length;
  scene.jobs.clear();
  await scene.run(30 * SECOND);
  await scene.close(scene.members());
  scene.add(1).forEach(scene.declare);
  await scene.run(15 * SECOND);
  assertEquals(scene.runs.length, before);
});

Deno.test("more pauses than one text holds all take effect, and hold for a later member", async () => {
  const texts = new Map();
  const swap = (key, expected, next) => Promise.resolve(texts.get(key) === expected && !!texts.set(key, next));
  const store = { read: (key) => Promise.resolve(texts.get(key)), swap };
  const names = Array.from({ length: 150 }, (_, index) => String(index).padStart(60, "0"));
  const admin = jobAdmin({ cluster: "democracy", store });
  for (const isFirst of [true, false]) {
    await using fake = new FakeDemocracy({ logger: quiet });
    const ran = new Set();
    for (const name of names) schedule(fake, name, "* * * * *", () => ran.add(name), { store });
    await fake.advance(SECOND);
    if (isFirst) { for (const name of names.slice(1)) await admin.pause(name); }
    await fake.advance(130 * SECOND * (isFirst ? 1 : 2));
    assertEquals([...ran], [names[0]]);
  }
  assertEquals((await admin.list()).filter(({ isPaused }) => isPaused).length, 149);
  assertLess(Math.max(...[...texts.values()].map((text) => text.length)), 8193);
});

Deno.test("the history has the last runs of all members, a crashed one's too, the newest first", async () => {
  await using scene = await scheduled("*/2 * * * * *", { ms: 500 });
  await scene.until(() => scene.runs.length === 4);
  await scene.kill([scene.runs[3].member]);
  await scene.until(() => scene.runs.length >= 12);
  const history = await scene.outside.history("report");
  const expected = scene.runs.map(({ at, attempt, member }) => [at, attempt, member.id]).reverse();
  assertEquals(history.map(({ at, attempt, runner }) => [at, attempt, runner]), expected);
  assertEquals([history[0].outcome, history[1].outcome, history.at(-4).outcome], ["running", "succeeded", "lost"]);
});

Deno.test("runs with the longest errors and ids leave ten in the history", async () => {
  await using fake = new FakeDemocracy({ logger: quiet, id: '"'.repeat(64) });
  schedule(fake, "report", "* * * * * *", () => Promise.reject(new Error("😀".repeat(999))));
  await fake.advance(30 * SECOND);
  assertLess(9, (await jobAdmin(fake).history("report")).length);
  assertLess(new Blob([await jobHostOf(fake).store.read("democracy/jobs-history/report")]).size, 8193);
});

Deno.test("a removed runOnce runs again, and a removed schedule is no longer listed", async () => {
  await using fake = new FakeDemocracy();
  const admin = jobAdmin(fake);
  let runs = 0;
  const old = schedule(fake, "old", "* * * * *", () => {});
  await fake.advance(130 * SECOND);
  await old.stop();
  await runOnce(fake, "migration", () => runs++);
  await fake.advance(130 * SECOND);
  assertEquals((await admin.list()).map(({ name, overdueSince }) => [name, overdueSince !== null]), [[
    "migration",
    false,
  ], ["old", true]]);
  for (const name of ["old", "migration"]) await admin.remove(name);
  assertEquals(await admin.list(), []);
  await assertRejects(() => admin.history("old"), JobError, "no jobs");
  for (const name of ["migration", "old"]) await runOnce(fake, name, () => runs++);
  assertEquals([runs, (await admin.history("old")).length, (await admin.list()).length], [3, 1, 2]);
});

Deno.test("a removed schedule that members still declare starts afresh, and nobody writes the old record back", async () => {
  await using scene = await scheduled(EVERY_5_S);
  await scene.until(() => scene.runs.length === 3);
  await scene.run(SECOND);
  await scene.admin.pause("report");
  await scene.admin.remove("report");
  await scene.run(10 * SECOND);
  const history = await scene.admin.history("report");
  assertEquals([scene.runs.length, history.length, scene.warnings, (await scene.outside.list()).length], [5, 2, [], 1]);
});

Deno.test("a command that cannot be carried out names the cause", async () => {
  await using scene = await scheduled(EVERY_5_S, { size: 1, ms: 1e6 });
  const { outside } = scene;
  const migrated = runOnce(scene.leader(), "migration", () => {});
  await scene.until(() => scene.runs.length === 1);
  await scene.run(SECOND);
  await migrated;
  await assertRejects(() => outside.pause("reprot"), JobError, 'no such job. Did you mean "report"?');
  await assertRejects(() => outside.trigger("x".repeat(1e5)), JobError, "no such job");
  await assertRejects(() => outside.trigger("migration"), JobError, "it has no schedule");
  await assertRejects(() => outside.remove("report"), JobError, "it is running on");
  await scene.kill(scene.members());
  await outside.remove("report", { force: true });
  scene.jobs.set({ away: true });
  await assertRejects(() => outside.list(), JobError, "Cannot list the jobs: its store fails");
  assertThrows(() => jobAdmin({ cluster: "billing", store: "postgres://a:secret@b" }), TypeError, "postgres(url)");
  assertThrows(() => jobAdmin({ store: scene.witness }), TypeError, '"cluster"');
});

Deno.test("the messages of jobs reach no listener, and only the job's leader is believed", async () => {
  await using scene = await scheduled(EVERY_5_S);
  const heard = [];
  for (const member of scene.members()) member.on("@polis/democracy/jobs", (data) => heard.push(data));
  await scene.until(() => scene.runs.length === 1);
  await scene.run(SECOND);
  const [liar, listener] = scene.members().filter((member) => member !== scene.runs.at(-1).member);
  const record = await recordOf(scene, "report");
  const forged = JSON.stringify({
    ...record,
    last: { ...record.last, token: record.last.token + 1, runner: "forged" },
  });
  for (const value of [{ records: [["report", forged], ["report", "{"], []] }, { records: 5, commands: {} }, null]) {
    jobHostOf(liar).publish(value);
  }
  await scene.run(SECOND);
  assertEquals([jobsOf(listener)[0].last, heard], [record.last, []]);
});
