/** The wait for silent voters, while the members that wait restart. */

import { assert, assertEquals, assertGreater, assertLess, assertLessOrEqual, assertNotEquals } from "@std/assert";
import { CLUSTER, fleet, settled, TIMEOUT } from "./fleet.ts";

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

for (const [outage, isRunning] of [[OUTAGE, false], [OUTAGE, true], [OUTAGE / 8, true]]) {
  const who = `${isRunning ? "running" : "new"} members with an outage of ${outage} ms`;
  Deno.test(`the wait for a lost record, which ${who} begin, goes on after a restart`, async () => {
    await using scene = await settled(3, { outage });
    const startAll = () => [1, 2, 3].forEach(() => scene.start({ outage: OUTAGE, patient: true }));
    scene.witness.clear();
    if (isRunning) await scene.run(outage / 5);
    if (outage !== OUTAGE || !isRunning) await scene.kill(scene.members()).then(startAll);
    await scene.run(90 * TIMEOUT);
    await scene.kill(scene.members());
    startAll();
    await scene.until(scene.leader, OUTAGE / 2);
  });
}

Deno.test("the wait goes on across restarts although the first member in turn cannot write", async () => {
  await using scene = await settled(3, { outage: OUTAGE });
  async function restart() {
    await scene.kill(scene.members());
    scene.start({ source: "10.0.0.0:7000", witness: scene.through((call) => call === "read") });
    scene.add(2);
  }
  await restart();
  assertLess(await waitWith(scene, 100 * TIMEOUT, restart), 1.5 * OUTAGE);
});

Deno.test("a store that refuses the wait's progress does not hide what the members wait for", async () => {
  await using scene = await settled(1, { outage: OUTAGE });
  await scene.kill(scene.members());
  let isWritable = true;
  const member = scene.start({ witness: scene.through((call) => isWritable || call === "read") });
  await scene.run(5 * TIMEOUT);
  const { waitsFor, waitsUntil } = member.quorum().witness;
  isWritable = false;
  await scene.run(80 * TIMEOUT);
  assertEquals(member.quorum().witness.waitsFor, waitsFor);
  assertLess(Math.abs(member.quorum().witness.waitsUntil - waitsUntil), TIMEOUT);
});

for (const [outage, timeout, most] of [[15_000, 1000, 0], [OUTAGE, 1000, 5], [OUTAGE, 200, 5]]) {
  Deno.test(`a wait of ${outage} ms with a timeout of ${timeout} ms costs at most ${most} more writes`, async () => {
    await using scene = await settled(3, { outage, timeout, interval: timeout / 4 });
    await scene.kill(scene.members());
    const stored = [];
    for (let count = 0; count < 3; count++) scene.start({ witness: recording(scene, stored) });
    await scene.until(scene.leader);
    const progress = stored.filter(({ stood }) => stood !== undefined);
    assertEquals(progress.length > 0, most > 0);
    assertLessOrEqual(progress.length, most);
    // A peer would begin its wait again with each new version.
    assertEquals(new Set(stored.filter(({ notice }) => notice).map(({ version }) => version)).size, 1);
    assertEquals(scene.warnings.filter((text) => /Cannot|does not take/.test(text)), []);
  });
}

for (const call of [5000, 8000]) {
  Deno.test(`a leader whose calls take ${call} ms removes each notice of a member that is cut off`, async () => {
    const stored = [];
    for (const phase of [0, 4000, 8000, 12_000, 16_000]) {
      await using scene = fleet({ outage: OUTAGE });
      let way = 0;
      const slow = (name) => async (...args) => {
        await scene.network.sleep(way);
        const answer = await scene.witness[name](...args);
        await scene.network.sleep(way);
        return answer;
      };
      const leader = scene.start({ witness: { read: slow("read"), swap: slow("swap") } });
      await scene.until(scene.leader);
      way = call / 2;
      await scene.run(30 * TIMEOUT + phase);
      scene.network.partition([scene.start({ witness: recording(scene, stored) })]);
      scene.vacancy();
      await scene.run(1.5 * OUTAGE);
      assertEquals([scene.leader() === leader, scene.vacancy()], [true, 0]);
    }
    assert(stored.some(({ stood }) => stood !== undefined));
  });
}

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

for (const [stood, isOlder] of [[OUTAGE / 6, false], [OUTAGE, false], [OUTAGE, true]]) {
  const what = `${isOlder ? "an older" : "their own"} blank that has stood for ${stood} ms`;
  Deno.test(`running voters replace a backup of ${what}, and a newcomer does not lead beside them`, async () => {
    await using scene = fleet({ outage: OUTAGE, patient: true });
    scene.start();
    await scene.run(5 * TIMEOUT);
    const blank = { ...await scene.record(), stood, ...isOlder && { lineage: "00000000000000aa" } };
    await scene.until(scene.leader);
    await scene.run(5 * TIMEOUT);
    // Just after a read, the leader learns of the backup as late as it can.
    const { reads } = scene.witness;
    await scene.until(() => scene.witness.reads > reads);
    await scene.run(TIMEOUT / 10);
    await scene.store(JSON.stringify(blank));
    scene.network.partition([scene.start()]);
    await scene.run(OUTAGE / 5);
    assertNotEquals((await scene.record()).lineage, blank.lineage);
    await scene.run(2 * OUTAGE);
    assert(scene.leader());
  });
}
