/** `cancel`, and how soon a command arrives. */

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { Admin } from "../../src/jobs/admin/admin.ts";
import { jobAdmin, JobError, jobsOf, runOnce, schedule } from "../../src/jobs/mod.ts";
import { StoreClient } from "../../src/jobs/records/client.ts";
import { CommandStore } from "../../src/jobs/records/commands.ts";
import { RecordStore } from "../../src/jobs/records/store.ts";
import { cluster, logged, recordOf, refusal, SECOND, through, watched } from "./scene.ts";

const FOR_EVER = 1e7;

/** Members whose job "a" is in its first run. Work that `isDeaf` ignores its signal. */
async function running(kind, { size = 3, pattern = "10 0 * * * *", ms = FOR_EVER, isDeaf = false, ...rest } = {}) {
  const scene = await cluster(size, { interval: 300 });
  const [runs, options] = [[], { retries: 2, backoff: 100, patience: 3 * SECOND, ...rest }];
  const calls = scene.members().map((member) => {
    const work = (context) => logged(scene, runs, member, ms)(context).then(() => isDeaf && new Promise(() => {}));
    return kind === "once"
      ? watched(runOnce(member, "a", work, options))
      : schedule(member, "a", pattern, work, options);
  });
  await scene.until(() => runs.length === 1);
  await scene.run(SECOND);
  const peer = jobAdmin(scene.members().find((member) => member !== runs[0].member) ?? runs[0].member);
  return Object.assign(scene, { runs, calls, peer, outside: jobAdmin({ cluster: "billing", store: scene.witness }) });
}

const abortsOf = ({ runs }) => runs.map(({ signal }) => signal.reason?.name);
const outcomeOf = async (scene) => (await recordOf(scene, "a")).last.outcome;

for (const kind of ["schedule", "once"]) {
  for (const [way, within] of [["peer", SECOND], ["outside", 25 * SECOND]]) {
    Deno.test(`${kind}: a cancel from ${way} fails the run within ${within} ms, with no retry`, async () => {
      await using scene = await running(kind);
      assertEquals((await scene[way].cancel("a")).token, scene.runs[0].token);
      await scene.until(() => scene.runs[0].signal.aborted, within);
      await scene.run(10 * SECOND);
      assertEquals([abortsOf(scene), await outcomeOf(scene)], [["AbortError"], "failed"]);
      await assertRejects(() => scene[way].cancel("a"), JobError, "it is not running");
      if (kind !== "once") return;
      for (const { state } of scene.calls) assertMatch(state.message, /has failed: The run was cancelled/);
      assert(scene.members().every((member) => !jobHostOf(member).jobs.news.watchOf(scene.jobs)));
      const again = watched(runOnce(scene.runs[0].member, "a", () => scene.network.sleep(26 * SECOND)));
      await scene.until(() => again.state !== "pending");
      assertEquals(again.state, "resolved");
    });
  }

  Deno.test(`${kind}: a cancelled run is not made up if its runner is killed while it ends`, async () => {
    await using scene = await running(kind, { isDeaf: true });
    await scene.peer.cancel("a");
    await scene.run(SECOND);
    await scene.kill([scene.runs[0].member]);
    await scene.run(15 * SECOND);
    assertEquals([scene.runs.length, await outcomeOf(scene)], [1, "lost"]);
    if (kind !== "once") return;
    assertEquals(scene.calls.filter(({ state }) => /has failed: its runner/.test(state.message)).length, 2);
  });

  for (const outcome of ["lost", "failed"]) {
    Deno.test(`${kind}: a run that ends as ${outcome} before any poll has found its cancel is not tried again`, async () => {
      await using scene = await running(kind, { retries: 5, timeLimit: 2 * SECOND });
      await scene.outside.cancel("a");
      if (outcome === "lost") await scene.kill([scene.runs[0].member]);
      await scene.run(10 * SECOND);
      assertEquals([scene.runs.length, await outcomeOf(scene)], [1, outcome]);
      if (kind === "once") assert(scene.calls.every(({ state }) => state instanceof Error));
    });
  }

  Deno.test(`${kind}: a cancel after the time limit ends the retries`, async () => {
    await using scene = await running(kind, { size: 1, isDeaf: true, timeLimit: 500 });
    await scene.peer.cancel("a");
    await scene.run(15 * SECOND);
    assertEquals([abortsOf(scene), await outcomeOf(scene)], [["TimeoutError"], "failed"]);
  });

  Deno.test(`${kind}: a cancel arrives although later commands have moved it to its own key`, async () => {
    await using scene = await running(kind, { size: 1 });
    await scene.outside.cancel("a");
    const host = jobHostOf(scene.leader());
    const commands = new CommandStore(new StoreClient(host, scene.jobs), "billing");
    for (let job = 0; job < 100; job++) await commands.change(`${job}`.padEnd(60), () => ({}), { signal: host.over });
    assert(await scene.jobs.read("billing/jobs-commands/a"));
    await scene.until(() => scene.runs[0].signal.aborted, 25 * SECOND);
  });
}

Deno.test("a firing is not made up if its runner died before the cancel", async () => {
  await using scene = await running("schedule");
  await scene.kill([scene.runs[0].member]);
  await scene.peer.cancel("a");
  await scene.run(15 * SECOND);
  assertEquals([scene.runs.length, await outcomeOf(scene)], [1, "lost"]);
});

Deno.test("a cancel that arrives after its run has failed ends the retry that a trigger has postponed", async () => {
  await using scene = await cluster(1, { interval: 300 });
  const [member, attempts] = [scene.leader(), []];
  const slow = (ms) =>
    through(
      scene,
      (call, args) => call === "swap" ? scene.network.sleep(ms).then(() => scene.jobs.swap(...args)) : undefined,
    );
  let cancelled;
  const work = async ({ attempt }) => {
    if (attempts.push(attempt) > 1) return;
    await jobAdmin(member).trigger("a");
    // It is stored after the member has read the trigger, and marks the record only after the trigger's claim.
    cancelled = new Admin({ cluster: "billing", store: slow(400) }).cancel("a");
    await scene.network.sleep(10);
    await refusal();
  };
  schedule(member, "a", "10 0 * * * *", work, { store: slow(100), retries: 1, backoff: 40 * SECOND });
  await scene.run(60 * SECOND);
  assertEquals([attempts, jobsOf(member)[0].givenUp.length], [[1, 1], 1]);
  assertEquals((await cancelled).trigger, "begun");
});

Deno.test("a triggered run begins exactly if a cancel has not reported it withdrawn, however the two race", async () => {
  const fates = new Set();
  for (const delay of [20, 60, 120, 180, 240, 400]) {
    await using scene = await cluster(1, { interval: 300 });
    const member = scene.leader();
    const slow = (ms, isSlow) =>
      through(
        scene,
        (call, args) =>
          call === "swap" && isSlow(args) ? scene.network.sleep(ms).then(() => scene.jobs.swap(...args)) : undefined,
      );
    const operator = new Admin({ cluster: "billing", store: slow(delay, ([key]) => key.endsWith("-commands")) });
    let cancelled;
    let runs = 0;
    const work = async () => {
      if (++runs > 1) return;
      await jobAdmin(member).trigger("a");
      cancelled = operator.cancel("a").then(({ trigger }) => trigger, () => "begun");
      await scene.network.sleep(10);
    };
    const isTriggeredClaim = ([key, , next]) => key.endsWith("/a") && next.includes('"trigger"');
    schedule(member, "a", "10 0 * * * *", work, { store: slow(200, isTriggeredClaim) });
    await scene.run(60 * SECOND);
    fates.add(await cancelled);
    assertEquals(runs, await cancelled === "withdrawn" ? 1 : 2, `with ${delay} ms`);
  }
  assertEquals(fates, new Set(["withdrawn", "begun"]));
});

Deno.test("work that ignores a cancel has its patience, and the next firing runs on another member", async () => {
  await using scene = await running("schedule", { pattern: "* * * * * *", isDeaf: true });
  await scene.peer.cancel("a");
  await scene.run(10 * SECOND);
  const [first, second] = scene.runs;
  assertEquals(abortsOf(scene), ["AbortError", undefined]);
  assert(second.from >= first.to + 3 * SECOND && second.member !== first.member && second.attempt === 1);
});

Deno.test("a cancel that is late ends no later run, and does not replace that one's cancel", async () => {
  await using scene = await running("schedule", { size: 1, pattern: "* * * * * *", ms: 5 * SECOND });
  const seen = await scene.outside.cancel("a");
  await scene.run(30 * SECOND);
  await assertRejects(() => scene.peer.cancel("a", seen), JobError, "another one");
  for (const run of [null, 5, {}]) await assertRejects(() => scene.peer.cancel("a", run), JobError, '"startedAt"');
  const store = through(
    scene,
    (call, [key]) =>
      call === "read" && key.endsWith("-commands")
        ? scene.network.sleep(4500).then(() => scene.jobs.read(key))
        : undefined,
  );
  const slow = watched(jobAdmin({ cluster: "billing", store }).cancel("a"));
  await scene.until(() => slow.state !== "pending");
  assertMatch(slow.state.message, /another one/);
  assertEquals(abortsOf(scene).filter(Boolean), []);
});

Deno.test("a cancel that overtakes the answer to the claim ends the run", async () => {
  await using scene = await cluster(1);
  const [member, runs] = [scene.leader(), []];
  const store = through(
    scene,
    (call, args) =>
      call === "swap" && args[2].includes('"running"')
        ? scene.jobs.swap(...args).finally(() => jobAdmin(member).cancel("a"))
        : undefined,
  );
  const call = watched(runOnce(member, "a", logged(scene, runs, member, FOR_EVER), { store }));
  await scene.until(() => call.state !== "pending", 5 * SECOND);
  assertEquals(abortsOf({ runs }), ["AbortError"]);
});

Deno.test("members that cannot reach each other learn of a command within 25 s", async () => {
  await using scene = await running("schedule", { pattern: "* * * * * *", ms: 0 });
  scene.network.partition(...scene.members().map((member) => [member]));
  for (const verb of ["pause", "resume", "pause"]) {
    await scene.peer[verb]("a");
    await scene.until(
      () => scene.members().every((member) => jobsOf(member)[0].isPaused === (verb === "pause")),
      25 * SECOND,
    );
  }
});

Deno.test("runs of runOnce do not put off a schedule's poll", async () => {
  await using scene = await running("schedule", { size: 1, poll: 40 * SECOND });
  await scene.outside.cancel("a");
  for (const name of ["b", "c", "d", "e"]) {
    void runOnce(scene.leader(), name, () => {});
    await scene.run(10 * SECOND);
  }
  assertEquals(abortsOf(scene), ["AbortError"]);
});

Deno.test("commands that cannot be read do not hold up the takeover of a runOnce", async () => {
  await using scene = await cluster(3);
  const runs = [];
  const store = through(scene, (_, [key]) => key.endsWith("commands") ? new Promise(() => {}) : undefined);
  for (const member of scene.members()) watched(runOnce(member, "a", logged(scene, runs, member, FOR_EVER), { store }));
  await scene.until(() => runs.length === 1);
  await scene.run(SECOND);
  await scene.kill([runs[0].member]);
  await scene.until(() => runs.length === 2, 5 * SECOND);
});

for (const [outcome, isCancelled] of [["succeeded", undefined], ["failed", true]]) {
  Deno.test(`an exit records a run that has ${outcome}, although it has not read the mark of a cancel`, async () => {
    await using scene = await running("once");
    const host = jobHostOf(scene.runs[0].member);
    const client = new StoreClient(host, scene.jobs);
    const store = new RecordStore(host, client, client.healthFor({ host, signal: host.over }), "a");
    const { record } = await store.read(host.over);
    await scene.outside.cancel("a");
    const { key, swaps } = store.lastWrite({ ...record, last: { ...record.last, outcome }, thrown: 1 });
    for (const { expected, next } of swaps) await scene.jobs.swap(key, expected, next);
    const { last } = await recordOf(scene, "a");
    assertEquals([last.outcome, last.isCancelled], [outcome, isCancelled]);
  });
}
