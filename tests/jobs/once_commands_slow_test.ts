/** How a call of `runOnce` follows commands, and what that costs its store. */

import { assertEquals, assertLess } from "@std/assert";
import { jobAdmin, jobsOf, runOnce, schedule } from "../../src/jobs/mod.ts";
import { cluster, logged, refusal, SECOND, through, watched } from "./scene.ts";

const MINUTE = 60 * SECOND;
const COMMANDS = "billing/jobs-commands";
const UNREADABLE = {
  fail: refusal,
  hang: () => new Promise(() => {}),
  "are damaged": () => Promise.resolve("{"),
};

/** Three members whose calls are listed in `scene.keys`. `scene.onCommands(member)` may answer a read of the commands. */
async function counted() {
  const scene = Object.assign(await cluster(3), { keys: [], runs: [] });
  scene.outside = jobAdmin({ cluster: "billing", store: scene.jobs });
  const storeOf = (member) =>
    through(scene, (_, [key]) => {
      scene.keys.push(key);
      return key === COMMANDS ? scene.onCommands?.(member) : undefined;
    });
  const stores = new Map(scene.members().map((member) => [member, storeOf(member)]));
  scene.call = (member, work = logged(scene, scene.runs, member), options = {}) =>
    watched(runOnce(member, "a", work, { store: stores.get(member), ...options }));
  scene.callsIn = async (ms) => {
    scene.keys.length = 0;
    await scene.run(ms);
    return scene.keys.length;
  };
  return scene;
}

/** Pauses the job before its first run. Only a member that has declared the job knows its name. */
async function pause(scene) {
  const [member, ended] = [scene.start({ eligible: false }), new AbortController()];
  watched(runOnce(member, "a", () => {}, { signal: ended.signal }));
  await jobAdmin(member).pause("a");
  ended.abort();
  await scene.close([member]);
}

async function paused(options) {
  const scene = await counted();
  await pause(scene);
  scene.calls = scene.members().map((member) => scene.call(member, undefined, options));
  await scene.run(5 * SECOND);
  return scene;
}

const allResolved = (calls) => () => calls.every(({ state }) => state === "resolved");

Deno.test("a paused runOnce costs three members under 30 calls a minute, and none once it is done", async () => {
  await using scene = await paused();
  assertLess(await scene.callsIn(MINUTE), 30);
  assertEquals(scene.runs, []);
  await scene.outside.resume("a");
  await scene.until(allResolved(scene.calls), 4.5 * SECOND);
  await scene.run(SECOND);
  assertEquals([await scene.callsIn(30 * SECOND), scene.runs.length], [0, 1]);
});

Deno.test("a resume through any member acts within a second", async () => {
  for (const index of [0, 1, 2]) {
    await using scene = await paused();
    scene.keys.length = 0;
    await scene.until(() => scene.keys.includes(COMMANDS));
    await jobAdmin(scene.members()[index]).resume("a");
    await scene.until(allResolved(scene.calls), SECOND);
  }
});

Deno.test("a paused call that is given up polls no more, and still shows the pause", async () => {
  const ended = new AbortController();
  await using scene = await paused({ signal: ended.signal });
  ended.abort();
  assertEquals([await scene.callsIn(30 * SECOND), jobsOf(scene.leader())[0].isPaused], [0, true]);
});

Deno.test("after a resume, the commands are polled at the usual pace", async () => {
  await using scene = await counted();
  await pause(scene);
  scene.call(scene.leader(), logged(scene, scene.runs, scene.leader(), 5 * MINUTE));
  await scene.run(5 * SECOND);
  await scene.outside.resume("a");
  await scene.run(10 * SECOND);
  assertEquals([scene.runs.length, await scene.callsIn(24 * SECOND)], [1, 1]);
});

Deno.test("a paused call soon learns of the success of a leader that has missed the pause", async () => {
  await using scene = await counted();
  await pause(scene);
  const [runner, follower] = [scene.leader(), scene.start({ eligible: false })];
  const missed = Promise.withResolvers();
  const store = through(scene, (_, [key]) => key === COMMANDS ? Promise.resolve(undefined) : undefined);
  const claimsLate = { read: store.read, swap: (...args) => missed.promise.then(() => store.swap(...args)) };
  const first = watched(runOnce(runner, "a", () => {}, { store: claimsLate }));
  const second = watched(runOnce(follower, "a", () => {}));
  await scene.run(5 * SECOND);
  assertEquals(jobsOf(follower)[0].isPaused, true);
  missed.resolve();
  await scene.until(allResolved([first, second]), SECOND);
});

Deno.test("a runOnce that is done costs one read", async () => {
  await using scene = await counted();
  const [first, second] = scene.members();
  await scene.until(allResolved([scene.call(first)]));
  await scene.run(SECOND);
  scene.keys.length = 0;
  const call = scene.call(second);
  await scene.run(30 * SECOND);
  assertEquals([call.state, scene.keys], ["resolved", ["billing/jobs/a"]]);
});

for (const [how, answer] of Object.entries(UNREADABLE)) {
  Deno.test(`commands that ${how} hold up neither a first run nor a takeover`, async () => {
    await using scene = await counted();
    scene.onCommands = answer;
    for (const member of scene.members()) scene.call(member, logged(scene, scene.runs, member, 5 * MINUTE));
    await scene.until(() => scene.runs.length === 1, 5 * SECOND);
    await scene.run(5 * SECOND);
    await scene.kill([scene.runs[0].member]);
    await scene.until(() => scene.runs.length === 2, 5 * SECOND);
  });
}

for (const how of ["fail", "hang"]) {
  Deno.test(`a new attempt waits while the commands ${how}`, async () => {
    await using scene = await counted();
    const call = scene.call(scene.leader(), ({ attempt }) => {
      scene.runs.push(attempt);
      if (attempt > 1) return;
      scene.onCommands = UNREADABLE[how];
      throw new Error("broken");
    });
    await scene.run(15 * SECOND);
    assertEquals(scene.runs, [1]);
    scene.onCommands = undefined;
    await scene.until(allResolved([call]), 15 * SECOND);
  });
}

Deno.test("a new call sees a pause that was given since the member's last poll", async () => {
  await using scene = await counted();
  const member = scene.leader();
  watched(runOnce(member, "other", logged(scene, [], member, 5 * MINUTE)));
  watched(runOnce(member, "a", refusal, { retries: 0 }));
  await scene.run(3 * SECOND);
  await scene.outside.pause("a");
  watched(runOnce(member, "a", logged(scene, scene.runs, member)));
  await scene.run(3 * SECOND);
  assertEquals(scene.runs, []);
});

/** One member with a schedule, whose poll of the commands has just been sent. `scene.answer` ends that read. */
async function withOpenPoll(beforePoll) {
  const scene = Object.assign(await cluster(1), { runs: [], reads: 0 });
  scene.outside = jobAdmin({ cluster: "billing", store: scene.jobs });
  await pause(scene);
  await beforePoll?.(scene);
  const [member] = scene.members();
  const store = through(scene, (_, [key]) => key === COMMANDS ? (scene.reads++, scene.onCommands?.()) : undefined);
  scene.call = (name = "a") => watched(runOnce(member, name, () => void scene.runs.push(name), { store }));
  schedule(member, "nightly", "0 3 * * *", () => {}, { store });
  await scene.run(3 * SECOND);
  scene.onCommands = () => new Promise((resolve) => scene.answer ??= resolve);
  await scene.until(() => scene.answer);
  return scene;
}

Deno.test("a call overtakes a poll that hangs, and the late answer does not undo the pause", async () => {
  await using scene = await withOpenPoll((scene) => scene.outside.resume("a"));
  const before = await scene.jobs.read(COMMANDS);
  scene.onCommands = undefined;
  await scene.outside.pause("a");
  scene.call();
  await scene.run(1.5 * SECOND);
  scene.answer(before);
  // The call is left with what the member knows.
  scene.onCommands = UNREADABLE.hang;
  await scene.run(5 * SECOND);
  assertEquals(scene.runs, []);
});

Deno.test("a late answer does not undo the pause, although another job's command is from a clock that is ahead", async () => {
  await using scene = await withOpenPoll((scene) => scene.outside.resume("a"));
  const withOther = (text) => {
    const commands = JSON.parse(text);
    return JSON.stringify({ ...commands, entries: [...commands.entries, { name: "other", serial: 8e15 }] });
  };
  const before = await scene.jobs.read(COMMANDS);
  scene.onCommands = undefined;
  await scene.outside.pause("a");
  const paused = await scene.jobs.read(COMMANDS);
  await scene.jobs.swap(COMMANDS, paused, withOther(paused));
  scene.call();
  await scene.run(1.5 * SECOND);
  scene.answer(withOther(before));
  scene.onCommands = UNREADABLE.hang;
  await scene.run(5 * SECOND);
  assertEquals(scene.runs, []);
});

Deno.test("a call whose read hangs obeys a pause that its member knows", async () => {
  await using scene = await withOpenPoll();
  scene.call();
  await scene.run(5 * SECOND);
  assertEquals(scene.runs, []);
});

Deno.test("calls that begin while the commands hang share the reads that overtake", async () => {
  await using scene = await withOpenPoll();
  scene.reads = 0;
  for (let index = 0; index < 50; index++) {
    scene.call(`job-${index}`);
    await scene.run(50);
  }
  // One for each half of a `timeout`.
  assertEquals(scene.reads, 5);
});
