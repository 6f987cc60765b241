/** The wait for silent voters, while the members that wait restart. */

import { assert, assertEquals, assertGreater, assertLess, assertLessOrEqual } from "@std/assert";
import { CLUSTER, settled, TIMEOUT } from "./fleet.ts";

const OUTAGE = 120 * TIMEOUT;
/** A member watches the last fifth of an outage itself. */
const LATEST = 1.25 * OUTAGE;

/** Three successors wait for three voters that are lost. */
async function afterLoss(options) {
  const scene = await settled(3, { outage: OUTAGE, ...options });
  await scene.kill(scene.members());
  scene.add(3);
  return scene;
}

/** Calls `act` after each pause, until somebody leads. Returns the ms without a leader. */
async function waitWith(scene, pause, act) {
  while (scene.network.now < 3 * OUTAGE) {
    const end = scene.network.now + pause;
    await scene.until(() => scene.leader() || scene.network.now >= end);
    if (scene.leader()) break;
    await act();
  }
  return scene.vacancy();
}

/** Returns a witness that adds each record that it stores to `stored`. */
function recording(scene, stored) {
  return {
    read: (key) => scene.witness.read(key),
    async swap(key, old, text) {
      const isStored = await scene.witness.swap(key, old, text);
      if (isStored && key === CLUSTER) stored.push(JSON.parse(text));
      return isStored;
    },
  };
}

async function rollOut(scene) {
  for (const old of scene.members()) {
    scene.start();
    await scene.run(2 * TIMEOUT);
    await scene.close([old]);
  }
}

async function killAll(scene) {
  await scene.kill(scene.members());
  scene.add(3);
}

for (const [what, pause, act] of [["roll out", 55, rollOut], ["roll out", 90, rollOut], ["crash", 100, killAll]]) {
  Deno.test(`the wait for lost voters ends although their successors ${what} every ${pause} s`, async () => {
    await using scene = await afterLoss();
    const vacant = await waitWith(scene, pause * TIMEOUT, () => act(scene));
    assertGreater(vacant, OUTAGE);
    assertLess(vacant, LATEST);
    assertEquals((await scene.record()).stood, undefined);
  });
}

Deno.test("the wait goes on after the last voter has recorded its end", async () => {
  await using scene = await settled(3, { outage: OUTAGE });
  const [survivor] = scene.followers();
  await scene.kill(scene.members().filter((member) => member !== survivor));
  scene.add(2);
  await scene.run(100 * TIMEOUT);
  await scene.close([survivor]);
  assertEquals((await scene.record()).ended.length, 1);
  await scene.until(scene.leader);
  assertLess(scene.vacancy(), LATEST);
});

Deno.test("the wait for a lost record goes on after a restart", async () => {
  await using scene = await settled(3, { outage: OUTAGE });
  await scene.kill(scene.members());
  scene.witness.clear();
  scene.start({ patient: true });
  await scene.run(90 * TIMEOUT);
  await scene.kill(scene.members());
  scene.start({ patient: true });
  await scene.until(scene.leader);
  const vacant = scene.vacancy();
  assertGreater(vacant, OUTAGE);
  assertLess(vacant, LATEST);
});

for (const [outage, timeout, most] of [[15_000, 1000, 0], [OUTAGE, 1000, 10], [OUTAGE, 200, 10]]) {
  Deno.test(`a wait of ${outage} ms with a timeout of ${timeout} ms costs at most ${most} more writes`, async () => {
    await using scene = await settled(3, { outage, timeout, interval: timeout / 4 });
    await scene.kill(scene.members());
    const stored = [];
    for (let count = 0; count < 3; count++) scene.start({ witness: recording(scene, stored) });
    await scene.until(scene.leader);
    const progress = stored.filter(({ stood }) => stood !== undefined);
    assertEquals(progress.length > 0, most > 0);
    assertLessOrEqual(progress.length, most);
    // An earlier release would begin its wait again with each new version.
    assertEquals(new Set(stored.filter(({ notice }) => notice).map(({ version }) => version)).size, 1);
    assertEquals(scene.warnings.filter((text) => /Cannot|does not take/.test(text)), []);
  });
}

Deno.test("a leader with a slow store removes each notice of a member that is cut off", async () => {
  await using scene = await settled(3, { outage: OUTAGE });
  const leader = scene.leader();
  const stored = [];
  await scene.close(scene.followers());
  await scene.run(5 * TIMEOUT);
  const newcomer = scene.start({ witness: recording(scene, stored) });
  scene.network.partition([newcomer]);
  scene.witness.set({ delay: 2 * TIMEOUT });
  scene.vacancy();
  await scene.run(4 * OUTAGE);
  assert(stored.some(({ stood }) => stood !== undefined));
  assertEquals([scene.leader(), scene.vacancy()], [leader, 0]);
});

for (const later of [30, 36, 42]) {
  Deno.test(`a backup from a wait's end, restored ${later} s later, gives a newcomer no lead beside the voters`, async () => {
    await using scene = await afterLoss();
    await scene.run(115 * TIMEOUT);
    const backup = await scene.text();
    await scene.run(later * TIMEOUT);
    assert(scene.leader());
    // The worst case: by this record, the wait is already over.
    await scene.store(JSON.stringify({ ...JSON.parse(backup), stood: OUTAGE }));
    scene.network.partition([scene.start()]);
    // The fleet fails on two leaders.
    await scene.run(2 * OUTAGE);
    assert(scene.leader());
  });
}
