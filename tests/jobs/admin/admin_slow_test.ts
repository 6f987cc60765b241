/** Commands and the history, through a member and through the store alone. */

import { assert, assertEquals, assertLess, assertRejects, assertThrows } from "@std/assert";
import { jobHostOf } from "../../../src/jobs/job_host.ts";
import { jobAdmin, JobError, jobsOf, runOnce, schedule } from "../../../src/jobs/mod.ts";
import { StoreClient } from "../../../src/jobs/records/client.ts";
import { addName } from "../../../src/jobs/records/names.ts";
import { FakeDemocracy } from "../../../src/testing/mod.ts";
import { mapStore } from "../../../support/harness/map_store.ts";
import { quiet } from "../../../support/harness/members.ts";
import { cluster, logged, recordOf, refusal, said, SECOND, skew, through, watched } from "../scene.ts";

const EPOCH = Date.UTC(2100, 0);
const NEVER_SOON = "0 12 * * *";
const EVERY_5_S = "*/5 * * * * *";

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
  assertEquals(said(scene, /report/).map((text) => /the firings of a pause are not made up/.test(text)), [true]);
});

Deno.test("a run that is lost during a pause is made up after it", async () => {
  await using scene = await scheduled("10 0 * * * *", { ms: 1e6 });
  await scene.until(() => scene.runs.length === 1);
  await scene.admin.pause("report");
  await scene.run(2 * SECOND);
  assertEquals(scene.runs[0].signal.aborted, false);
  await scene.kill([scene.runs[0].member]);
  await scene.run(5 * SECOND);
  assertEquals(scene.runs.length, 1);
  await jobAdmin(scene.members()[0]).resume("report");
  await scene.run(5 * SECOND);
  assertEquals([scene.runs.map(({ attempt }) => attempt), said(scene, /given up/)], [[1, 2], []]);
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
  const store = mapStore();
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
  assertLess(Math.max(...[...store.texts.values()].map((text) => text.length)), 8193);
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

for (const way of ["admin", "outside"]) {
  Deno.test(`a command from ${way} just after a flush neither loses another job's pause nor fails to resume`, async () => {
    await using scene = await scheduled(EVERY_5_S, { catchUp: "all" });
    for (const member of scene.members()) schedule(member, "other", NEVER_SOON, () => {});
    await scene.admin.pause("report");
    await scene.run(2 * SECOND);
    const before = scene.runs.length;
    const loseCommands = async () => {
      const key = "billing/jobs-commands";
      await scene.jobs.swap(key, await scene.jobs.read(key), '{"democracy-commands":1,"moved":0,"entries":[]}');
    };
    await loseCommands();
    await scene[way].trigger("other");
    await scene.run(26 * SECOND);
    assertEquals([scene.runs.length, (await scene.outside.list()).map(({ isPaused }) => isPaused)], [before, [
      false,
      true,
    ]]);
    await loseCommands();
    const resumedAt = EPOCH + scene.network.now;
    // A program outside has the real time, which is long before that of the members.
    await (way === "admin" ? scene.admin : jobAdmin(scene.start())).resume("report");
    await scene.until(() => scene.runs.length > before, 30 * SECOND);
    assertLess(resumedAt - 25 * SECOND, scene.runs[before].at);
  });
}

Deno.test("a paused job does not fire while its leader cannot read the commands", async () => {
  await using scene = await cluster(2, { interval: 300 });
  const runs = [];
  let victim = null;
  for (const member of scene.members()) {
    const store = through(scene, (_, [key]) => member === victim && key.endsWith("commands") ? refusal() : undefined);
    schedule(member, "report", EVERY_5_S, logged(scene, runs, member), { store });
  }
  await scene.until(() => runs.length === 2);
  await scene.run(SECOND);
  victim = runs[1].member;
  await jobAdmin(scene.members().find((member) => member !== victim)).pause("report");
  await scene.run(12 * SECOND);
  assertEquals(runs.length, 2);
});

for (const hours of [1, -1]) {
  Deno.test(`a resume by a clock that is off by ${hours} h makes up nothing, and delays nothing`, async () => {
    await using scene = await scheduled(EVERY_5_S, { size: 1, catchUp: "all" });
    const [operator] = scene.add(1);
    await scene.admin.pause("report");
    await scene.run(60 * SECOND);
    skew(operator, hours * 3600 * SECOND);
    const before = scene.runs.length;
    await jobAdmin(operator).resume("report");
    await scene.run(6 * SECOND);
    assert(scene.runs.length > before && scene.runs.length <= before + 6, `${scene.runs.length - before} runs`);
  });
}

Deno.test("a trigger whose answer is lost runs once", async () => {
  await using scene = await scheduled(NEVER_SOON, { size: 2 });
  const [operator] = scene.add(1);
  let isArmed = true;
  const lost = (args) => (isArmed = false, scene.jobs.swap(...args).then(() => new Promise(() => {})));
  const store = through(scene, (call, args) => isArmed && call === "swap" ? lost(args) : undefined);
  jobHostOf(operator).store = store;
  await scene.run(17 * SECOND);
  const call = watched(jobAdmin(operator).trigger("report"));
  await scene.run(40 * SECOND);
  assertEquals([call.state, scene.runs.length], ["resolved", 1]);
});

Deno.test("a triggered run of a paused job gets its retries, and a removal lets no token fall", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  const [admin, { store }, tokens] = [jobAdmin(fake), jobHostOf(fake), []];
  schedule(fake, "report", "* * * * * *", ({ token }) => (tokens.push(token), refusal()), {
    retries: 2,
    backoff: 5000,
  });
  await admin.pause("report");
  await fake.advance(SECOND);
  await admin.trigger("report");
  await fake.advance(60 * SECOND);
  assertEquals(tokens.length, 3);
  const key = "democracy/jobs/report";
  await store.swap(key, await store.read(key), (await store.read(key)).replace(/"token":\d+/u, '"token":500'));
  await admin.remove("report");
  await fake.advance(1500);
  assertEquals(tokens[3], 501);
});

Deno.test("a name is listed although an earlier attempt to list it has failed", async () => {
  await using scene = await cluster(2);
  let failures = 1;
  const store = through(scene, (_, [key]) => key === "billing/jobs" && failures-- > 0 ? refusal() : undefined);
  const calls = [1, 2].map(() =>
    addName(new StoreClient(jobHostOf(scene.leader()), store), "billing", "a", { signal: AbortSignal.any([]) })
  );
  assertEquals((await Promise.allSettled(calls)).map(({ status }) => status), ["rejected", "fulfilled"]);
  assert((await scene.jobs.read("billing/jobs")).includes('"a"'));
});

Deno.test("a record with an absurd token is not believed, even from the job's leader", async () => {
  await using scene = await scheduled("10 0 * * * *");
  await scene.until(() => scene.runs.length === 1);
  await scene.run(SECOND);
  const record = await recordOf(scene, "report");
  const forged = JSON.stringify({ ...record, last: { ...record.last, token: Number.MAX_SAFE_INTEGER } });
  jobHostOf(scene.runs[0].member).publish({ records: [["report", forged]] });
  await scene.run(SECOND);
  await scene.kill([scene.runs[0].member]);
  await scene.run(5 * SECOND);
  assertEquals(await recordOf(scene, "report"), record);
});

Deno.test("a waiting trigger shows in the status, and a later pause ends its retries", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  const admin = jobAdmin(fake);
  let runs = 0;
  const { promise, reject } = Promise.withResolvers();
  schedule(fake, "report", NEVER_SOON, () => (runs++, promise), { retries: 2 });
  const waiting = [];
  for (const _ of [1, 2]) {
    await admin.trigger("report");
    await fake.advance(SECOND);
    waiting.push((await admin.list())[0].isTriggered, jobsOf(fake)[0].isTriggered);
  }
  await admin.pause("report");
  reject(new Error("no"));
  await fake.advance(60 * SECOND);
  assertEquals([waiting, runs], [[false, false, true, true], 2]);
});

Deno.test("a schedule leaves a member that can read its record but not the commands, and that member warns", async () => {
  await using scene = await cluster(2, { interval: 300 });
  const runs = [];
  for (const member of scene.members()) {
    const fails = (key) => member === runs[0]?.member && key.endsWith("commands");
    const store = through(scene, (_, [key]) => fails(key) ? refusal() : undefined);
    schedule(member, "report", EVERY_5_S, logged(scene, runs, member), { store, poll: 3600 * SECOND });
  }
  await scene.run(70 * SECOND);
  assertLess(EPOCH + scene.network.now - runs.at(-1).at, 6 * SECOND);
  assertEquals(said(scene, /^Jobs .* fails to give their commands: refused/).length, 1);
});

Deno.test("a follower that has not heard of a pause does not run the job in its leader's place", async () => {
  await using scene = await scheduled("*/10 * * * * *", { size: 2 });
  await scene.until(() => scene.runs.length === 1);
  await scene.run(SECOND);
  const [{ member }] = scene.runs;
  jobHostOf(member).publish = () => {};
  await jobAdmin(member).pause("report");
  await scene.run(30 * SECOND);
  assertEquals(scene.runs.length, 1);
});

Deno.test("a command whose answer is late does not undo a later one that the member has read", async () => {
  await using scene = await cluster(1, { interval: 300 });
  const [member, answer] = [scene.leader(), Promise.withResolvers()];
  let isLate = false;
  const store = through(
    scene,
    (call, args) => call === "swap" && isLate ? scene.jobs.swap(...args).then(() => answer.promise) : undefined,
  );
  schedule(member, "report", NEVER_SOON, () => {}, { store, poll: SECOND });
  await scene.run(3 * SECOND);
  isLate = true;
  const resumed = jobAdmin(member).resume("report");
  await scene.run(100);
  await jobAdmin({ cluster: "billing", store: scene.jobs }).pause("report");
  await scene.run(2 * SECOND);
  answer.resolve(true);
  await resumed;
  assertEquals(jobsOf(member)[0].isPaused, true);
});
