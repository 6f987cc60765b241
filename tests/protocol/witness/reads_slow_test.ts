/** One member reads for the cluster, and the others rely on its answers. */

import { assert, assertEquals, assertLess, assertLessOrEqual } from "@std/assert";
import { fleet, settled, TIMEOUT } from "./fleet.ts";

const OUTAGE = 15_000;
const PERIOD = OUTAGE / 6;
const SPAN = 20 * PERIOD;

async function readsOf(scene) {
  const before = scene.witness.reads;
  await scene.run(SPAN);
  return scene.witness.reads - before;
}

for (const [size, eligible] of [[1, true], [3, true], [7, true], [14, true], [3, false]]) {
  Deno.test(`${size} members, ${eligible ? "one of which leads" : "none eligible"}, read six times an outage`, async () => {
    await using scene = fleet({ outage: OUTAGE, eligible });
    scene.witness.set({ delay: 100 });
    scene.add(size);
    await scene.run(10 * TIMEOUT);
    assertLessOrEqual(await readsOf(scene), SPAN / PERIOD);
  });
}

Deno.test("a store that takes most of a timeout to answer gets no more reads for it", async () => {
  await using scene = await settled(7, { outage: OUTAGE });
  scene.witness.set({ delay: 0.49 * TIMEOUT });
  assertLessOrEqual(await readsOf(scene), SPAN / PERIOD);
});

Deno.test("a voter has the reader's confirmation, and takes over with it while the witness is away", async () => {
  for (const size of [3, 14]) {
    await using scene = await settled(size, { outage: OUTAGE });
    await scene.run(2 * OUTAGE);
    scene.witness.set({ away: true });
    await scene.kill([scene.leader()]);
    await scene.run(OUTAGE / 2);
    assert(scene.leader());
    assertLess(scene.vacancy(), 2 * TIMEOUT);
  }
});

Deno.test("the voters read for themselves when the leader cannot", async () => {
  await using scene = fleet({ outage: OUTAGE });
  let isConnected = true;
  const leader = scene.start({ witness: scene.through(() => isConnected), weight: 2 });
  scene.add(2);
  await scene.run(5 * TIMEOUT);
  scene.vacancy();
  isConnected = false;
  await scene.run(3 * OUTAGE);
  assertEquals([scene.leader(), scene.vacancy()], [leader, 0]);
});

Deno.test("every member reports a witness that is away, not only the reader", async () => {
  await using scene = await settled(5, { outage: OUTAGE });
  scene.witness.set({ away: true });
  await scene.run(2 * PERIOD + 3 * TIMEOUT);
  assertEquals(scene.members().map((member) => member.quorum().witness.isAway), Array(5).fill(true));
});
