/** Instances that reach the witness but not each other, as on Cloud Run or behind a closed port. */

import { assert, assertEquals, assertLess, assertLessOrEqual, assertMatch } from "@std/assert";
import { CLUSTER, fleet, settled } from "./fleet.ts";

const INSTANCES = 20;

/** The instances start one after another, so that they read at different moments. */
async function apart(size, seed, options) {
  const scene = fleet({ seed, discovery: false, loss: 1, ...options });
  const swaps = { count: 0 };
  const witness = scene.through((call) => (swaps.count += call === "swap", true));
  for (let started = 0; started < size; started++) {
    scene.start({ witness });
    await scene.run(137 * seed % 900);
  }
  await scene.until(scene.leader);
  await scene.run(30_000 + 1900 * seed);
  scene.vacancy();
  return Object.assign(scene, { swaps });
}

Deno.test(`one of ${INSTANCES} instances that cannot reach each other leads, with less than a write a second`, async () => {
  await using scene = await apart(INSTANCES, 1);
  const leader = scene.leader();
  scene.swaps.count = 0;
  await scene.run(120_000);
  assertEquals([scene.vacancy(), scene.leader()], [0, leader]);
  assertLess(scene.swaps.count, 120);
});

for (const [size, seeds] of [[2, 8], [INSTANCES, 2]]) {
  for (const [how, bound] of [["kill", 20_000], ["close", 5000]]) {
    Deno.test(`after a ${how}, another of ${size} that cannot reach each other leads within ${bound} ms`, async () => {
      for (let seed = 1; seed <= seeds; seed++) {
        await using scene = await apart(size, seed);
        await scene[how]([scene.leader()]);
        await scene.until(scene.leader);
        assertLessOrEqual(scene.vacancy(), bound, `seed ${seed}`);
      }
    });
  }
}

Deno.test(`${INSTANCES} such instances that start at once try less than a write a second`, async () => {
  await using scene = fleet({ discovery: false, loss: 1 });
  scene.add(INSTANCES);
  await scene.run(10_000);
  const { writes } = scene.witness;
  await scene.run(60_000);
  assertLess(scene.witness.writes - writes, 60);
});

Deno.test("an instance that cannot reach the leader says so once, is ready, and joins when the port opens", async () => {
  await using scene = await apart(2, 1);
  const [leader, [other]] = [scene.leader(), scene.followers()];
  const { length } = scene.warnings;
  for (let second = 0; second < 60; second++) {
    await scene.run(1000);
    assertEquals(other.quorum().witness.waitsFor, "unreachable");
  }
  assertEquals(scene.warnings.length, length);
  assertMatch(scene.warnings.at(-1), new RegExp(`cannot reach the voters.*${leader.source}.*Open the members' UDP`));
  assert(other.isReady());
  scene.network.set({ loss: 0 });
  await scene.run(5000);
  assertEquals([other.leader().id, other.quorum().witness.waitsFor, await scene.sizes()], [leader.id, null, [2]]);
});

Deno.test("an instance on loopback names its late network as the cause, and not a closed port", async () => {
  await using scene = await apart(1, 1);
  scene.start({ source: "127.0.0.1:12345" });
  await scene.run(30_000);
  assertMatch(
    scene.warnings.at(-1),
    /This member is on loopback, at 127\.0\.0\.1:12345\. Restart it if .* before its network/u,
  );
});

Deno.test("when the leader that it could not reach dies, an instance says how long it waits", async () => {
  await using scene = await apart(2, 1);
  const [other] = scene.followers();
  await scene.kill([scene.leader()]);
  await scene.until(() => other.quorum().witness.waitsFor === "notice", 25_000);
});

Deno.test("a rollout of listed members that cannot reach each other finishes, with a warning", async () => {
  await using scene = await settled(1, { loss: 1 });
  for (let rollout = 0; rollout < 2; rollout++) {
    const [old, fresh] = [scene.leader(), scene.start()];
    await scene.until(() => fresh.isReady(), 10_000);
    await scene.until(() => fresh.quorum().witness.waitsFor === "unreachable", 5000);
    await scene.run(1000);
    assertMatch(scene.warnings.at(-1), new RegExp(`cannot reach the voters.*${old.source}`));
    await scene.close([old]);
    await scene.until(scene.leader, 5000);
  }
});

const SECRET = "sixteen bytes or more";
for (
  const [what, own] of Object.entries({
    "another secret": { secret: `other ${SECRET}` },
    "no secret": { secret: undefined },
  })
) {
  Deno.test(`a listed member with ${what} is never ready, so that a rollout stops`, async () => {
    await using scene = await settled(1, { secret: SECRET });
    const fresh = scene.start(own);
    await scene.run(70_000);
    assertEquals([fresh.quorum().witness.waitsFor, fresh.isReady()], ["unreachable", false]);
  });
}

Deno.test("an unchecked member with the record of another running service is never ready", async () => {
  await using scene = fleet({});
  scene.start({ witness: scene.withoutNonces() });
  await scene.until(scene.leader);
  const witness = scene.network.witness();
  const [stranger] = [1, 2].map((host) => {
    return scene.network.join({ cluster: CLUSTER, source: `10.9.0.${host}:1`, peers: [], witness });
  });
  // The notices of that service come and go, which shows that its voters run.
  scene.network.partition([stranger]);
  await scene.run(5000);
  const fresh = scene.start({ witness });
  scene.network.partition([stranger], scene.members());
  await scene.run(70_000);
  assertEquals([stranger.isReady(), fresh.quorum().witness.waitsFor, fresh.isReady()], [true, "other-record", false]);
});

Deno.test("workers that reach only those of their own instance fail over within 20 s", async () => {
  for (const [wait, adaptiveOutage] of [[0, true], [200_000, true], [30_000, false], [200_000, false]]) {
    await using scene = fleet({ discovery: false, adaptiveOutage });
    const instance = (host) => [1, 2].map((port) => scene.start({ source: `${host}:${port}` }));
    const first = instance("10.1.0.1");
    await scene.until(scene.leader);
    await scene.run(5000);
    scene.network.partition(first, instance("10.1.0.2"));
    scene.vacancy();
    await scene.run(wait);
    assertEquals(scene.vacancy(), 0);
    await scene.kill(first);
    await scene.until(scene.leader);
    assertLessOrEqual(scene.vacancy(), 20_000);
  }
});

Deno.test("a survivor's own write does not make it believe that dead voters run", async () => {
  for (const delay of [20, 220, 520, 820]) {
    await using scene = await settled(2, { discovery: false, outage: 20_000 });
    const [old, survivor] = [scene.members(), scene.start()];
    await scene.until(() => old[0].quorum().voters.length === 3);
    await scene.run(delay);
    await scene.kill(old);
    await scene.until(() => scene.leader() || survivor.quorum().witness.waitsFor === "unreachable");
    assert(survivor.isLeader());
    assertLess(scene.vacancy(), 25_000);
  }
});
