import { assert, assertEquals, assertGreaterOrEqual, assertLessOrEqual, assertStringIncludes } from "@std/assert";
import { runOnce } from "../../src/jobs/mod.ts";
import { moving } from "./old_pods.ts";

const { signal } = new AbortController();

for (const kind of ["lease", "endpoints"]) {
  Deno.test(`members wait for the holder of ${kind}/old, are ready meanwhile, and keep old pods out afterwards`, async () => {
    await using scene = moving(kind);
    const old = scene.old();
    const members = [scene.join(), scene.join()];
    await scene.run(2 * scene.duration);
    assertEquals([old.leads(), scene.leader(), members.map((each) => each.isReady())], [true, undefined, [true, true]]);
    assertStringIncludes(members[0].quorum().why, `"old-0" holds the former lock ${kind}/old`);
    old.release();
    // The old pod is still listed, and silent.
    await scene.until(() => (assert(members[0].isReady()), scene.leader()), 5000);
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
  Deno.test(`a member waits the whole duration for a holder that ${how}`, async () => {
    await using scene = moving();
    const old = scene.old("old-0", seconds);
    scene.join();
    await scene.run(20_000);
    old.kill();
    act(scene.server);
    scene.vacancy();
    await scene.until(scene.leader, seconds * 1000 + 7000);
    assertGreaterOrEqual(scene.vacancy(), seconds * 1000);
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
  await scene.until(scene.leader, 30_000);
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
  scene.registry.set("10.0.9.1:7000", true);
  const [member] = [scene.join(), scene.join()];
  await scene.run(30_000);
  assertEquals([member.isReady(), scene.server.object], [false, undefined]);
  assertStringIncludes(member.quorum().why, "does not exist");
  scene.registry.set("10.0.9.1:7000", false);
  await scene.until(scene.leader, 5000);
});

Deno.test("members that call at once share one renewal, and a lone renewal is one request", async () => {
  await using scene = moving();
  const locks = Array.from({ length: 20 }, scene.lock);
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
