/** A firing that has begun can always be finished. */

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { holderOf } from "../../src/host/work/holder.ts";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { withTraits } from "../../src/contracts/store_traits.ts";
import { LEASE_TRAITS } from "../../src/kubernetes/lease_store.ts";
import { jobAdmin, JobError, jobsOf, runOnce, schedule } from "../../src/jobs/mod.ts";
import { lastFiring } from "../../src/jobs/records/firing.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { fleet } from "../protocol/witness/fleet.ts";
import { collecting } from "../../support/harness/logged.ts";
import { mapStore } from "../../support/harness/map_store.ts";
import { cluster, logged, recordOf, refusal, said, SECOND, through, watched } from "./scene.ts";

const MINUTE = 60 * SECOND;

/** A job of each minute, whose runs are noted as "MINUTE#ATTEMPT", with a "t" if the fence is told of a trigger. */
function minutely(options, fails = () => true) {
  const [warnings, runs] = [[], []];
  const logger = collecting(warnings, ["warn"]);
  const fake = new FakeDemocracy({ now: 0, logger });
  const work = (run) => {
    const name = `${holderOf(run).firing.isTriggered ? "t" : ""}${run.at / MINUTE}#${run.attempt}`;
    runs.push(name);
    if (job.fails(name)) throw new Error("broken");
  };
  const job = {
    ...jobAdmin(fake),
    fake,
    warnings,
    fails,
    declare: () => job.handle = schedule(fake, "a", "* * * * *", work, options),
    ranIn: (ms) => fake.advance(ms).then(() => runs.splice(0).join(" ")),
    [Symbol.asyncDispose]: () => fake.close(),
  };
  job.declare();
  return job;
}

const storeWith = (traits) => withTraits(mapStore(), traits);

Deno.test("firings that are made up keep their retries and their order, and are announced once", async () => {
  await using job = minutely({ catchUp: "all", retries: 2 }, (name) => /^1#|^2#1/.test(name));
  await job.ranIn(SECOND);
  await job.handle.stop();
  await job.ranIn(3 * MINUTE);
  job.declare();
  assertEquals(await job.ranIn(MINUTE), "1#1 1#2 1#3 2#1 2#2 3#1 4#1");
  assertMatch(said(job, /make up/).join("\n"), /^.* 3 firings, from 1970-01-01T00:01:00.000Z on.*$/);
  assertMatch(said(job, /given up/).join("\n"), /^.*T00:01:00.000Z after 3 attempts.*"retry".*$/);
});

Deno.test("retries run the chosen firings once each, under their time and kind, and no other", async () => {
  await using job = minutely();
  await job.ranIn(2 * MINUTE);
  await job.trigger("a");
  assertEquals(await job.ranIn(MINUTE), "t2#1 3#1");
  job.fails = () => false;
  await job.trigger("a");
  assertEquals(await job.ranIn(MINUTE), "t3#1 4#1");
  await job.pause("a");
  assertEquals(await job.retry("a"), { at: 3 * MINUTE, isTriggered: false, isRetried: true });
  for (const at of [undefined, 2 * MINUTE, new Date(2 * MINUTE)]) await job.retry("a", { at });
  assertEquals((await job.list())[0].givenUp.map(({ isRetried }) => isRetried), [true, true, true, false]);
  assertEquals(await job.ranIn(SECOND), "");
  await job.resume("a");
  assertEquals(await job.ranIn(MINUTE), "t2#2 2#2 3#2 5#1");
  await assertRejects(() => job.retry("a", { at: 3 * MINUTE }), JobError, "1970-01-01T00:01:00.000Z");
});

Deno.test("a retry has all attempts again, and one that fails needs another command", async () => {
  await using job = minutely({ retries: 1, backoff: 0 });
  assertEquals(await job.ranIn(MINUTE), "1#1 1#2");
  for (const runs of ["1#3 1#4", "1#5 1#6"]) {
    await job.retry("a");
    assertEquals(await job.ranIn(0), runs);
  }
  assertEquals(await job.ranIn(30 * SECOND), "");
});

Deno.test("a trigger has a new time, also after the retry of an earlier one", async () => {
  await using job = minutely();
  for (const verb of ["trigger", "trigger", "retry", "trigger"]) {
    await job[verb]("a", { at: 1 });
    await job.ranIn(0);
  }
  assertEquals((await job.list())[0].givenUp.map(({ at }) => at), [3, 2, 1]);
});

Deno.test("a postponed firing cannot be cancelled beside a run, which would bring it back", async () => {
  await using fake = new FakeDemocracy({ now: 0 });
  const [admin, { promise, resolve }] = [jobAdmin(fake), Promise.withResolvers()];
  schedule(fake, "a", "* * * * *", ({ at }) => at > MINUTE ? promise : refusal(), { retries: 1, onError() {} });
  await fake.advance(MINUTE + 1);
  await admin.trigger("a");
  await fake.advance(0);
  const [{ waiting }] = await admin.list();
  await assertRejects(() => admin.cancel("a", waiting), JobError, "another of its firings is running");
  resolve();
  await fake.advance(0);
  await admin.cancel("a", waiting);
  await fake.advance(10 * SECOND);
  assertEquals((await admin.history("a")).map(({ outcome }) => outcome), ["succeeded", "failed"]);
});

Deno.test("a record keeps 16 firings for a retry, and 4 in a Lease", async () => {
  for (const [traits, room] of [[{}, 16], [LEASE_TRAITS, 4]]) {
    const store = storeWith(traits);
    await using job = minutely({ store });
    await job.ranIn(20 * MINUTE);
    for (const [{ givenUp }] of [jobsOf(job.fake), await job.list()]) {
      assertEquals(givenUp.map(({ at }) => 20 - at / MINUTE), [...Array(room).keys()]);
    }
    await assertRejects(() => job.retry("a", { at: (20 - room) * MINUTE }), JobError, "no firing of");
    await job.ranIn(MINUTE);
    assertEquals(JSON.parse(await store.read("democracy/jobs/a")).givenUp.length, room + 1);
  }
});

Deno.test("a retry from outside runs, although later firings fill the record before the next poll", async () => {
  // With retries, one claim both gives up the waiting firing and drops the oldest one.
  for (const [retries, seconds] of [[0, 1], [9, 30]]) {
    await using scene = await cluster(1);
    const [store, runs] = [storeWith(LEASE_TRAITS), []];
    const work = ({ at }) => (runs.push(+at), Promise.reject(new Error("broken")));
    const [member] = scene.members();
    const declare = () => schedule(member, "a", `*/${seconds} * * * * *`, work, { store, retries });
    const untilNext = () => jobsOf(member)[0].next - jobHostOf(member).clock.wall();
    const first = declare();
    await scene.run(6 * seconds * SECOND);
    if (retries > 0) {
      // A member whose own run has failed reads again before it claims. A new leader does not.
      await scene.run(untilNext() + 25 * SECOND);
      await first.stop();
      declare();
      await scene.run(SECOND);
    }
    await scene.run(untilNext() - 10);
    const admin = jobAdmin({ cluster: "billing", store });
    const { at } = await admin.retry("a", (await admin.list())[0].givenUp.at(-1));
    runs.length = 0;
    await scene.run(30 * SECOND);
    assertEquals([retries, runs.includes(at)], [retries, true]);
  }
});

Deno.test("a retry rejects if its firing is dropped before the command is stored", async () => {
  const store = storeWith({});
  await using job = minutely({ store });
  await job.ranIn(16 * MINUTE);
  const slow = { read: store.read, swap: (...call) => job.ranIn(2 * MINUTE).then(() => store.swap(...call)) };
  const admin = jobAdmin({ cluster: "democracy", store: slow });
  await assertRejects(() => admin.retry("a", { at: MINUTE }), JobError, "have just taken the place");
});

Deno.test("later failures do not push out a firing whose retry is pending", async () => {
  await using job = minutely();
  await job.ranIn(16 * MINUTE);
  await job.pause("a");
  await job.retry("a", { at: MINUTE });
  for (let count = 0; count < 3; count++) await job.trigger("a").then(() => job.ranIn(SECOND));
  await job.resume("a");
  assertEquals(await job.ranIn(SECOND), "1#2");
});

Deno.test("at most 16 retries are pending", async () => {
  await using job = minutely();
  await job.ranIn(16 * MINUTE);
  await job.pause("a");
  for (let minute = 1; minute <= 16; minute++) await job.retry("a", { at: minute * MINUTE });
  await job.trigger("a").then(() => job.ranIn(SECOND));
  await assertRejects(() => job.retry("a"), JobError, "16 retries");
});

Deno.test("a runOnce that cannot read its commands says so, and sees another member's success", async () => {
  await using scene = await cluster(2, { interval: 300 });
  const [one, other] = scene.members();
  const store = through(scene, (_, [key]) => key.endsWith("commands") ? refusal() : undefined);
  const call = watched(runOnce(one, "a", refusal, { store }));
  await scene.until(() => said(scene, /commands/).length > 0, 20 * SECOND);
  void runOnce(other, "a", () => {});
  await scene.until(() => call.state === "resolved", 20 * SECOND);
});

Deno.test("a retry that is given twice does not go on to an older firing", async () => {
  await using job = minutely({ retries: 1 });
  await job.ranIn(2.5 * MINUTE);
  await job.retry("a");
  assertEquals(await job.ranIn(SECOND), "2#3");
  await assertRejects(() => job.retry("a"), JobError, "T00:02:00.000Z waits");
});

for (const [verb, retries, runs] of [["retry", 0, [1, 2]], ["cancel", 1, [1]]]) {
  Deno.test(`a ${verb} holds if the store goes back to the record before it`, async () => {
    await using scene = await cluster(1, { interval: 300 });
    const [member, attempts, key] = [scene.leader(), [], "billing/jobs/a"];
    const work = ({ attempt }) => attempts.push(attempt) === 1 && refusal();
    schedule(member, "a", "10 0 * * * *", work, { retries, backoff: 10 * SECOND });
    await scene.until(() => attempts.length === 1);
    await scene.run(SECOND);
    const before = await scene.jobs.read(key);
    await jobAdmin(member)[verb]("a");
    await scene.run(SECOND);
    await scene.jobs.swap(key, await scene.jobs.read(key), before);
    await scene.run(20 * SECOND);
    assertEquals([attempts, said(scene, /older record/).length], [runs, 1]);
  });
}

Deno.test("one failed call does not turn a crash into an outage", async () => {
  await using scene = await cluster(3, { interval: 300 });
  const runs = [];
  for (const member of scene.members()) {
    let calls = 0;
    const store = through(scene, () => calls++ === 0 ? refusal() : undefined);
    schedule(member, "a", "10 0 * * * *", logged(scene, runs, member, 1e7), { store, patience: 0 });
  }
  await scene.until(() => runs.length === 1);
  await scene.kill([runs[0].member]);
  await scene.until(() => runs.length === 2);
  assertEquals(lastFiring(await recordOf(scene, "a")).tally, { failures: 0, losses: 2, outages: 0 });
});

Deno.test("a retry is refused with its reason", async () => {
  await using job = minutely({ retries: 1 });
  await assertRejects(() => job.retry("a"), JobError, "no firing is recorded");
  await job.ranIn(MINUTE);
  await assertRejects(() => job.retry("a"), JobError, "waits for another attempt");
  await job.ranIn(5 * SECOND);
  for (
    const slip of [MINUTE, new Date(MINUTE), null, { time: MINUTE }, { at: null }, { at: "1" }, { at: new Date(NaN) }]
  ) {
    await assertRejects(() => job.retry("a", slip), JobError, '"at"');
  }
  await runOnce(job.fake, "once", refusal).catch(() => {});
  await assertRejects(() => job.retry("once"), JobError, "at its next call");
  assertEquals(await job.ranIn(SECOND), "");
});

Deno.test("a cancel between attempts holds before any member has polled, and a retry undoes it", async () => {
  await using scene = await cluster(2, { interval: 300 });
  const [admin, attempts] = [jobAdmin({ cluster: "billing", store: scene.witness }), []];
  const work = ({ attempt }) => attempts.push(attempt) === 1 && refusal();
  for (const member of scene.members()) schedule(member, "a", "10 0 * * * *", work, { retries: 5 });
  await scene.until(() => attempts.length === 1);
  await scene.run(1900);
  await admin.cancel("a", (await admin.list())[0].waiting);
  await scene.run(10 * SECOND);
  assertEquals([attempts, (await admin.list())[0].waiting, said(scene, /given up/)], [[1], undefined, []]);
  await admin.retry("a");
  await scene.run(25 * SECOND);
  const history = (await admin.history("a")).map(({ outcome, isCancelled }) => [outcome, isCancelled]);
  assertEquals(history, [["succeeded", undefined], ["failed", true]]);
});

Deno.test("a cancelled run is pending until it ends, and is no failure", async () => {
  await using fake = new FakeDemocracy();
  const [admin, { promise, resolve }] = [jobAdmin(fake), Promise.withResolvers()];
  schedule(fake, "a", "* * * * *", () => promise, { onError() {} });
  await fake.advance(MINUTE);
  await admin.cancel("a");
  assertEquals((await admin.list())[0].isCancelling, true);
  resolve();
  await fake.advance(SECOND);
  const [{ isCancelling, failures, last, givenUp }] = await admin.list();
  assertEquals([isCancelling, failures, last.outcome, last.isCancelled, givenUp.length], [
    undefined,
    0,
    "failed",
    true,
    1,
  ]);
});

for (const size of [1, 3]) {
  Deno.test(`a firing outlasts five outages of the store, with ${size} members`, async () => {
    await using scene = fleet({ discovery: false, interval: 300, outage: 6000 });
    let isAway = false;
    const [witness, runs] = [scene.through(() => !isAway), []];
    for (let count = 0; count < size; count++) {
      const member = scene.start({ witness });
      schedule(member, "a", "10 0 * * * *", logged(scene, runs, member, 1e7), { patience: 0 });
    }
    for (let outages = 1; outages <= 5; outages++) {
      await scene.until(() => runs.length === outages, 30 * SECOND);
      isAway = true;
      await scene.until(() => runs.at(-1).signal.aborted);
      await scene.run(5 * SECOND);
      isAway = false;
    }
    await scene.until(() => runs.length === 6, 30 * SECOND);
  });
}

for (const delay of [0, 3000]) {
  Deno.test(`a paused runOnce waits and says why, if its commands take ${delay} ms`, async () => {
    await using scene = await cluster(1, { interval: 300 });
    const [member, runs] = [scene.leader(), []];
    const store = through(
      scene,
      (call, args) =>
        scene.network.sleep(args[0].endsWith("commands") ? delay : 0).then(() => scene.jobs[call](...args)),
    );
    const admin = jobAdmin({ cluster: "billing", store: scene.witness });
    const first = watched(runOnce(member, "a", refusal, { retries: 0 }));
    await scene.until(() => first.state !== "pending");
    await admin.pause("a");
    const call = watched(runOnce(member, "a", logged(scene, runs, member), { store }));
    await scene.run(70 * SECOND);
    assertEquals([runs, jobsOf(member)[0].isPaused, (await admin.list())[0].isPaused], [[], true, true]);
    assertMatch(said(scene, /"a" .*wait/).join("\n"), /^.*because it is paused.*$/);
    await admin.resume("a");
    await scene.until(() => call.state === "resolved", 20 * SECOND);
  });
}

Deno.test("anyone can resume a runOnce that was paused before its first run", async () => {
  await using scene = await cluster(1, { interval: 300 });
  const member = scene.start({ eligible: false });
  const call = watched(runOnce(member, "a", () => {}));
  await jobAdmin(member).pause("a");
  void runOnce(scene.leader(), "a", () => {});
  await scene.run(10 * SECOND);
  assertEquals(call.state, "pending");
  await jobAdmin({ cluster: "billing", store: scene.witness }).resume("a");
  await scene.until(() => call.state === "resolved", 5 * SECOND);
});

Deno.test("a cancel between attempts succeeds if its answer is lost and the next firing begins", async () => {
  await using scene = await cluster(1, { interval: 300 });
  schedule(scene.leader(), "a", "10,12 0 * * * *", refusal, { retries: 1, backoff: MINUTE });
  await scene.run(11 * SECOND - scene.network.now);
  const unanswered = (args) => scene.jobs.swap(...args).then(() => scene.network.sleep(2 * SECOND)).then(refusal);
  const store = through(scene, (call, args) => call === "swap" ? unanswered(args) : undefined);
  const call = watched(jobAdmin({ cluster: "billing", store }).cancel("a"));
  await scene.until(() => call.state !== "pending");
  assertEquals([call.state, jobsOf(scene.leader())[0].waiting.at % MINUTE], ["resolved", 12 * SECOND]);
});
