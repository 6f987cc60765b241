import {
  assert,
  assertEquals,
  assertGreaterOrEqual,
  assertLessOrEqual,
  assertMatch,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { runOnce, schedule } from "../../../src/jobs/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { moving } from "./old_pods.ts";

const { signal } = new AbortController();

for (const kind of ["lease", "endpoints"]) {
  Deno.test(`members wait for the holder of ${kind}/old, are ready meanwhile, and keep old pods out afterwards`, async () => {
    await using scene = moving(kind);
    const old = scene.old();
    const members = [scene.join(), scene.join()];
    await scene.run(40_000);
    assertEquals([old.leads(), scene.leader(), members.map((each) => each.isReady())], [true, undefined, [true, true]]);
    assertStringIncludes(members[0].quorum().why, `${kind}/old in namespace "shop", which the old pod "old-0" holds`);
    old.release();
    // The old pod is still listed, and silent.
    await scene.until(() => (assert(members[0].isReady()), scene.leader()), 5000);
    assertEquals(scene.warnings.filter((text) => /Nobody|former lock/.test(text)).length, members.length);
    const back = scene.old("old-1");
    scene.vacancy();
    await scene.run(2 * scene.duration);
    assertEquals([back.leads(), scene.vacancy()], [false, 0]);
    await scene.close(members);
    await scene.until(back.leads, scene.duration + 1000);
  });

  Deno.test(`leads and runs end before an old pod takes ${kind}/old, whatever the outage or the job's store`, async () => {
    await using scene = moving(kind);
    const running = new Set();
    const work = ({ signal }) =>
      new Promise((end) => (running.add(signal), signal.onabort = () => end(running.delete(signal))));
    const store = scene.network.witness();
    for (const member of [1, 2, 3].map(() => scene.join({ outage: 120_000 }))) {
      runOnce(member, "shared", work).catch(() => {});
      runOnce(member, "own", work, { store }).catch(() => {});
    }
    await scene.until(() => running.size === 2);
    const old = scene.old();
    scene.server.refuses = () => 503;
    await scene.until(old.leads);
    assertEquals([scene.leader(), running.size], [undefined, 0]);
    scene.server.refuses = () => undefined;
    await scene.run(2 * scene.duration);
    assertEquals([scene.leader(), running.size], [undefined, 0]);
    old.release();
    await scene.until(() => running.size === 2, 20_000);
    await scene.kill(scene.members());
  });
}

const ENDS = {
  "is killed": [15, () => {}],
  "shows a longer duration": [40, () => {}],
  "loses its lock to a deletion": [15, (server) => server.object = undefined],
};
for (const [how, [seconds, act]] of Object.entries(ENDS)) {
  Deno.test(`a member waits one and a half durations for a holder that ${how}`, async () => {
    await using scene = moving();
    const old = scene.old("old-0", seconds);
    scene.join();
    await scene.run(20_000);
    old.kill();
    act(scene.server);
    scene.vacancy();
    await scene.until(scene.leader, seconds * 1500 + 7000);
    assertGreaterOrEqual(scene.vacancy(), seconds * 1500);
    assert(scene.server.record.acquireTime);
  });
}

Deno.test("a holder that shows a shorter duration stops the rollout, and its release leaves the lock to its peers", async () => {
  await using scene = moving();
  const [old, member] = [scene.old("old-0", 5), scene.join()];
  await scene.run(20_000);
  assertStringIncludes(member.quorum().why, 'Write ":5s" after its name');
  old.release();
  await scene.run(10_000);
  assertEquals([member.isReady(), scene.server.record.holderIdentity], [false, ""]);
  await scene.until(scene.leader, 35_000);
});

for (const name of ["old", "app"]) {
  Deno.test(`a member that may not write the Lease "${name}" is not ready, and takes no free lock`, async () => {
    await using scene = moving();
    scene.server.refuses = ({ method, path }) => method === "PUT" && path.endsWith(name) && 403;
    const [old, member] = [scene.old(), scene.join()];
    await scene.run(5000);
    old.release();
    await scene.run(20_000);
    assertEquals([member.isReady(), scene.server.record.holderIdentity], [false, ""]);
    assertStringIncludes(member.quorum().why, `resourceNames: ["${name}"]`);
  });
}

Deno.test("a lock that does not exist is created only once no listed pod is silent", async () => {
  await using scene = moving();
  const [member] = [scene.join(), scene.join()];
  const listMembers = (isListed) => scene.members().forEach(({ source }) => scene.registry.set(source, isListed));
  listMembers(false);
  await scene.run(3000);
  listMembers(true);
  scene.registry.set("10.0.9.1:7000", true);
  await scene.run(30_000);
  assertEquals([member.isReady(), scene.server.object], [false, undefined]);
  assertStringIncludes(member.quorum().why, "the silent pod at 10.0.9.1:7000");
  const creations = () => scene.warnings.filter((text) => text.includes("so the members create it"));
  assertEquals(creations(), []);
  scene.registry.set("10.0.9.1:7000", false);
  await scene.until(scene.leader, 5000);
  assertMatch(creations()[0], /lease\/old in namespace "shop".*correct the name/);
  scene.warnings.length = 0;
  scene.join();
  await scene.run(5000);
  assertEquals(creations(), []);
});

Deno.test("members that call at once share one renewal, and a lone renewal is one request", async () => {
  await using scene = moving();
  const locks = Array.from({ length: 20 }, () => scene.lock());
  const requestsOf = async (callers) => {
    scene.server.requests = [];
    await Promise.all([...callers.map((lock) => lock.read("key", signal)), scene.run(100)]);
    return scene.server.requests.length;
  };
  await requestsOf([locks[0]]);
  assertEquals(await requestsOf([locks[0]]), 1);
  assertLessOrEqual(await requestsOf(locks.slice(1)), 3 * 19);
  assertEquals(scene.server.record.leaseTransitions, 3);
  // A renewal from before the call does not count for it.
  await requestsOf([locks[0]]);
  assertEquals(scene.server.record.leaseTransitions, 4);
});

Deno.test("a swap needs the lock too, and a renewal keeps another member's longer duration", async () => {
  await using scene = moving();
  const lock = scene.lock();
  const swap = () => Promise.all([lock.swap("key", undefined, "text", signal), scene.run(100)]);
  scene.server.record = { holderIdentity: "democracy/shop/app", leaseDurationSeconds: 30 };
  await swap();
  assertEquals([scene.server.record.leaseTransitions, scene.server.record.leaseDurationSeconds], [1, 30]);
  scene.server.record = { holderIdentity: "old-0" };
  await assertRejects(swap, Error, "waits for the former lock");
});

Deno.test("a call does not count on a renewal that began before it", async () => {
  await using scene = moving();
  const lock = scene.lock();
  await Promise.all([...[1, 2, 3].map(() => lock.read("key", signal)), scene.run(200)]);
  assertEquals(scene.server.record.leaseTransitions, 2);
});

Deno.test("neither a hung renewal, a deleted lock nor a slow server costs the lead or brings a storm of requests", async () => {
  await using scene = moving();
  const { server } = scene;
  for (let count = 0; count < 3; count++) scene.join();
  await scene.run(10_000);
  scene.vacancy();
  server.delay = () => (server.delay = () => 5, 600_000);
  await scene.run(20_000);
  scene.registry.set("10.0.9.1:7000", true);
  server.object = undefined;
  await scene.run(20_000);
  Object.assign(server, { delay: () => 1500, requests: [] });
  await scene.run(60_000);
  assertEquals(scene.vacancy(), 0);
  assertLessOrEqual(server.requests.length, 120);
});

Deno.test("a member that may not lead is ready, and leaves a free lock to the old pods", async () => {
  await using scene = moving();
  scene.old().release();
  const lines = [];
  const member = scene.join({ eligible: false, logger: collecting(lines, ["info", "warn", "error"]) });
  await scene.run(30_000);
  assertEquals([member.isReady(), scene.server.record.holderIdentity], [true, ""]);
  void member.update({ eligible: true });
  await scene.until(scene.leader, 5000);
  await scene.run(2000);
  assertMatch(lines.join(), /only an eligible member takes.*The members hold the former lock/);
});

Deno.test("a waiting member with another secret than its peer is not ready", async () => {
  await using scene = moving();
  scene.old();
  const first = scene.join({ secret: "a".repeat(32) });
  await scene.run(5000);
  const second = scene.join({ secret: "b".repeat(32) });
  await scene.run(30_000);
  assertEquals([first.isReady(), second.isReady()], [true, false]);
});

Deno.test("a member that saw the old holder long ago waits for silent pods before it founds a record", async () => {
  await using scene = moving();
  const old = scene.old();
  scene.join();
  await scene.run(5000);
  scene.server.refuses = () => 503;
  old.release();
  await scene.run(20_000);
  scene.server.refuses = () => undefined;
  scene.vacancy();
  await scene.until(scene.leader);
  assertGreaterOrEqual(scene.vacancy(), scene.duration);
});

Deno.test("a schedule makes up no firing of the old pods, also after a rollback and once the setting is gone", async () => {
  await using scene = moving();
  const minutes = [];
  const declare = (member) =>
    schedule(member, "bill", "* * * * *", ({ at }) => void minutes.push(at.getUTCMinutes()), { catchUp: "all" });
  const until = (minute) => scene.run(minute * 60_000 - scene.network.now);
  for (const [releasesAt, closesAt] of [[2.1, 3.5], [6.1, 6.5]]) {
    const old = scene.old();
    await scene.until(old.leads);
    declare(scene.join());
    await until(releasesAt);
    old.release();
    await until(closesAt);
    await scene.close(scene.members());
  }
  declare(scene.start());
  await until(7.5);
  assertEquals(minutes, [3, 7]);
});

Deno.test("a member that cannot reach the lock leaves the schedules to those that know of the last takeover", async () => {
  await using scene = moving();
  const [minutes, names] = [[], [..."abcdef"]];
  const via = (send) => scene.network.now < 10_000 ? send() : Promise.reject(new Error("cut off"));
  for (const member of [scene.join({ via }), scene.join(), scene.join()]) {
    for (const name of names) schedule(member, name, "* * * * *", ({ at }) => void minutes.push(at.getUTCMinutes()));
  }
  await scene.run(10_000);
  const old = scene.old();
  scene.server.refuses = () => 503;
  await scene.run(60_000);
  scene.server.refuses = () => undefined;
  old.release();
  await scene.run(60_000);
  assertEquals(minutes, names.map(() => 2));
});

Deno.test("a late answer that shows the old holder does not hide the takeover", async () => {
  await using scene = moving();
  const delays = [5000];
  const lock = scene.lock((send) => send().finally(() => scene.network.sleep(delays.pop() ?? 0)));
  const old = scene.old();
  const calls = [1, 2].map(() => lock.read("key", signal));
  await scene.run(100);
  old.release();
  await Promise.all([...calls, scene.run(6000)]);
  assertEquals(lock.heldSince(), Date.parse(scene.server.record.acquireTime));
});
