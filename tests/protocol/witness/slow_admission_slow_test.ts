/** Newcomers, whom the voters do not answer before the store has served their nonces. */

import { assertEquals, assertLessOrEqual } from "@std/assert";
import { CLUSTER, fleet, settled, TIMEOUT } from "./fleet.ts";

async function double(seed) {
  await using scene = await settled(4, { seed, discovery: false, interval: 100, timeout: 600, outage: 600_000 });
  const swap = scene.witness.swap.bind(scene.witness);
  let [queue, notices] = [Promise.resolve(), 0];
  scene.witness.swap = async (key, expected, next, signal) => {
    if (JSON.parse(next).notice) notices++;
    await (queue = queue.then(() => scene.network.sleep(1000)));
    return swap(key, expected, next, signal);
  };
  scene.add(4);
  const isWhole = (member) => member.isReady() && member.quorum().voters.length === 5;
  await scene.until(() => scene.members().every(isWhole), 20_000);
  assertEquals([notices, scene.vacancy()], [0, 0]);
}

Deno.test("a fleet doubles on a store that takes a second for one write after another", async () => {
  // Each seed plays another order of writes.
  for (const seed of [1, 2, 3]) await double(seed);
});

for (const call of ["read", "swap"]) {
  Deno.test(`an admission repeats a ${call} once before its deadline`, async () => {
    await using scene = fleet({ discovery: false });
    let calls = 0;
    const witness = scene.through(() => true);
    witness[call] = (key, ...rest) => key === CLUSTER ? scene.witness[call](key, ...rest) : new Promise(() => calls++);
    scene.start(call === "read" ? { witness } : {});
    await scene.until(scene.leader);
    scene.start(call === "swap" ? { witness } : {});
    await scene.run(9.5 * TIMEOUT);
    assertEquals(calls, 2);
  });
}

Deno.test("a newcomer replaces a voter that has lost the store, although that keeps asking for its nonce", async () => {
  await using scene = fleet({ discovery: false, outage: 15 * TIMEOUT });
  let isCut = false;
  scene.start({ witness: scene.through(() => !isCut) });
  await scene.until(scene.leader);
  isCut = true;
  const newcomer = scene.start();
  await scene.until(() => newcomer.isLeader());
  assertLessOrEqual(scene.vacancy(), 16 * TIMEOUT);
});
