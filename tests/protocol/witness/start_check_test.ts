/** A member with `peers` whose store is not theirs. The simulator's seeds with copies have the faults. */

import { assert, assertEquals, assertInstanceOf, assertLess, assertMatch } from "@std/assert";
import { WitnessError } from "../../../src/base/errors.ts";
import { quiet } from "../../../support/harness/members.ts";
import { CLUSTER, fleet, settled, TIMEOUT } from "./fleet.ts";

const secret = "the same secret in both environments";

async function copyOf(scene) {
  const copy = scene.network.witness();
  for (const key of [CLUSTER, ...Array.from({ length: 64 }, (_, index) => `${CLUSTER}-admission-${index}`)]) {
    const text = await scene.operate((witness) => witness.read(key));
    if (text !== undefined) await copy.swap(key, undefined, text);
  }
  return copy;
}

/** Starts a member outside the fleet. */
function stage(scene, witness, peers) {
  const options = { cluster: CLUSTER, source: "10.9.0.1:7000", logger: quiet, secret };
  const member = scene.network.join({ ...options, witness, peers });
  return member.on("error", (error) => member.failure = error);
}

Deno.test("staging with production's peers fails at once, and joins once it has their store, as the error says", async () => {
  await using scene = await settled(3, { secret });
  const [peers, { token }, start] = [scene.members().map(({ source }) => source), scene.leader(), scene.network.now];
  const staging = stage(scene, await copyOf(scene), peers);
  await scene.until(() => staging.failure);
  assertInstanceOf(staging.failure, WitnessError);
  assertLess(scene.network.now - start, TIMEOUT);
  assertMatch(staging.failure.message, /the peer 10\.0\.0\.\d:7000 writes to another store.*"witness" of that peer/u);
  assertEquals([scene.leader().token, Object.keys(scene.leader().nodes()).length, scene.warnings], [token, 3, []]);
  const cured = stage(scene, scene.witness, peers);
  await scene.network.until(() => cured.leader());
});

Deno.test("staging that lists only itself fails too, also where later processes have the voters' addresses", async () => {
  await using scene = await settled(3, { secret });
  const copy = await copyOf(scene);
  for (const old of scene.members()) {
    await scene.close([old]);
    scene.start({ source: old.source });
    await scene.run(3 * TIMEOUT);
  }
  const staging = stage(scene, copy, ["10.9.0.1:7000"]);
  await scene.run(TIMEOUT);
  assertInstanceOf(staging.failure, WitnessError);
});

Deno.test("peers that cannot write a nonce let a newcomer join at once, and do not warn that they cannot join", async () => {
  await using scene = fleet({ secret });
  const witness = scene.withoutNonces();
  scene.start({ witness });
  await scene.until(scene.leader);
  for (let round = 0; round < 4; round++) {
    const member = scene.start({ witness });
    await scene.run(TIMEOUT / 2);
    assert(member.leader() !== null);
    await scene.run(2 * TIMEOUT);
  }
  assertEquals(scene.warnings, []);
});

Deno.test("a copy that has the nonces of a start a moment ago fails too", async () => {
  await using scene = await settled(2, { secret });
  const peers = scene.members().map(({ source }) => source);
  scene.start();
  await scene.run(TIMEOUT);
  const staging = stage(scene, await copyOf(scene), peers);
  await scene.run(TIMEOUT);
  assertInstanceOf(staging.failure, WitnessError);
});

Deno.test("a peer whose store hangs delays a newcomer by about a timeout, and can hand over to it", async () => {
  await using scene = fleet({ secret, outage: 15 * TIMEOUT });
  let passes = true;
  const old = scene.start({ witness: scene.through(() => passes) });
  await scene.until(() => old.isLeader());
  passes = false;
  const fresh = scene.start();
  await scene.until(() => fresh.leader(), 1.5 * TIMEOUT);
  await scene.run(2 * TIMEOUT);
  await scene.close([old]);
  await scene.until(() => fresh.isLeader(), TIMEOUT);
});

Deno.test("members that start beside an unlisted copy with a quorum elect no second leader", async () => {
  await using scene = await settled(3, { secret });
  const peers = scene.members().map(({ source }) => source);
  await scene.close(scene.members());
  const staging = stage(scene, await copyOf(scene), peers);
  await scene.network.until(() => staging.isLeader());
  await scene.network.advance(20 * TIMEOUT);
  const members = [staging, ...peers.map((source) => scene.start({ source }))];
  for (let look = 0; look < 50; look++) {
    await scene.network.advance(100);
    assertLess(members.filter((member) => member.isLeader()).length, 2);
  }
});

Deno.test("a newcomer costs a lone leader nothing, however slow their store is", async () => {
  await using scene = await settled(1, { secret });
  const [leader, { token }] = [scene.leader(), scene.leader()];
  scene.witness.set({ delay: 750 });
  await scene.run(5 * TIMEOUT);
  const fresh = scene.start();
  await scene.run(12 * TIMEOUT);
  assertEquals([leader.token, fresh.leader()?.id], [token, leader.id]);
});
