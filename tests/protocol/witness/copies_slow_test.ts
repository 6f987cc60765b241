/** A member whose store is a copy of another cluster's, as staging on a dump of production. */

import { assert, assertEquals, assertGreater, assertLess, assertMatch, assertNotEquals } from "@std/assert";
import { logged } from "../../../support/harness/logged.ts";
import { CLUSTER, fleet, settled, TIMEOUT } from "./fleet.ts";

const OUTAGE = 6 * TIMEOUT;
const ALONE = { discovery: false, outage: OUTAGE };
const KEYS = [CLUSTER, ...Array.from({ length: 64 }, (_, index) => `${CLUSTER}-admission-${index}`)];

async function copyOf(scene) {
  const copy = scene.network.witness();
  for (const key of KEYS) {
    const text = await scene.operate((witness) => witness.read(key));
    if (text !== undefined) await copy.swap(key, undefined, text);
  }
  return copy;
}

/** Starts a member outside the fleet, which may therefore lead beside it. */
function stage(scene, witness, options) {
  const { warnings, logger } = logged();
  const own = { cluster: CLUSTER, source: "10.9.0.1:7000", outage: OUTAGE, weight: 9, witness, logger, ...options };
  return Object.assign(scene.network.join(own), { warnings });
}

for (const secret of [undefined, "the same secret in both environments"]) {
  Deno.test(`a member on a copy gets nothing from the original, ${secret ? "with" : "without"} a secret`, async () => {
    await using scene = await settled(2, { ...ALONE, secret });
    const [before, copy] = [await scene.record(), await copyOf(scene)];
    const staging = [1, 2].map((host) => stage(scene, copy, { secret, source: `10.9.0.${host}:7000` }));
    const heard = [];
    for (const member of [...scene.members(), ...staging]) member.on("note", () => heard.push(member.source));
    await scene.run(3 * TIMEOUT);
    scene.leader().send("note", 1);
    staging[0].send("note", 2);
    await scene.run(TIMEOUT);
    assertEquals(heard, [scene.followers()[0].source]);
    assertMatch(staging[0].warnings.at(-1), /database looks like a copy.*waits for \d s more/);
    assertEquals(JSON.parse(await copy.read(CLUSTER)).lineage, before.lineage);

    await scene.until(() => staging.some((member) => member.isLeader()));
    await scene.run(10 * OUTAGE);
    const parted = JSON.parse(await copy.read(CLUSTER));
    assertNotEquals(parted.lineage, before.lineage);
    assert(secret ? parted.key === undefined : parted.key.length === 64 && parted.key !== before.key);
    assertEquals(staging.map((member) => Object.keys(member.nodes()).length), [2, 2]);
    assertEquals([await scene.record(), scene.vacancy(), scene.warnings], [before, 0, []]);
    assertEquals(scene.members().map((member) => Object.keys(member.nodes()).length), [2, 2]);
  });
}

Deno.test("a member on a copy at the address of a dead voter does not disturb the original", async () => {
  await using scene = await settled(4, ALONE);
  const copy = await copyOf(scene);
  const dead = scene.followers().find((member) => member.quorum().voters[0].self);
  await scene.kill([dead]);
  scene.warnings.length = 0;
  const { lineage } = await scene.record();
  const staging = stage(scene, copy, { source: dead.source });
  await scene.run(3 * OUTAGE);
  assert(staging.isLeader());
  assert(scene.members().every((member) => member.nodes()[staging.id] === undefined));
  assertEquals([(await scene.record()).lineage, scene.vacancy()], [lineage, 0]);
  assertEquals(scene.warnings.filter((text) => /copy|lost|record that/.test(text)), []);
});

Deno.test("a copy whose voters have since been replaced at the same addresses is refused too", async () => {
  await using scene = await settled(2, ALONE);
  const copy = await copyOf(scene);
  for (const old of scene.members()) {
    await scene.close([old]);
    scene.start({ source: old.source });
    await scene.run(4 * TIMEOUT);
  }
  const staging = stage(scene, copy);
  await scene.run(3 * TIMEOUT);
  assertMatch(staging.quorum().why, /looks like a copy/);
});

Deno.test("an admission takes a few calls to the store, and the keys stay few and short", async () => {
  await using scene = await settled(3, ALONE);
  const keys = new Set();
  const witness = { ...scene.through(() => true) };
  witness.swap = (key, ...rest) => (keys.add(key), scene.witness.swap(key, ...rest));
  for (let round = 0; round < 3; round++) {
    const started = scene.network.now;
    const fresh = Array.from({ length: 6 }, () => scene.start({ witness }));
    await scene.until(() => fresh.every((member) => scene.leader().nodes()[member.id] !== undefined));
    assertLess(scene.network.now - started, TIMEOUT / 4);
    await scene.close(fresh);
  }
  assertEquals([...keys].filter((key) => !KEYS.includes(key)), []);
  assertGreater(keys.size, 1);
});

Deno.test("lost datagrams and a store that fails only delay an admission", async () => {
  await using scene = await settled(3, { ...ALONE, outage: 60_000 });
  let passes = false;
  const swap = (...call) => passes ? scene.witness.swap(...call) : Promise.reject(new Error("read-only"));
  const fresh = scene.start({ witness: { ...scene.through(() => true), swap } });
  await scene.run(50 * TIMEOUT);
  assertEquals([fresh.isReady(), scene.leader().nodes()[fresh.id]], [false, undefined]);
  scene.network.set({ loss: 0.3 });
  passes = true;
  await scene.until(() => fresh.leader() !== null, 6 * TIMEOUT);
  assertEquals(scene.warnings.filter((text) => text.includes("copy")), []);
});

Deno.test("an admission outlasts a partition while the store is away", async () => {
  await using scene = await settled(5, { ...ALONE, outage: 60_000 });
  const outsider = scene.followers().find((member) => !member.quorum().voters[0].self);
  scene.witness.set({ away: true });
  scene.network.partition([outsider]);
  await scene.until(() => scene.leader().nodes()[outsider.id] === undefined);
  await scene.run(5 * TIMEOUT);
  scene.network.heal();
  await scene.until(() => scene.leader().nodes()[outsider.id] !== undefined, 5 * TIMEOUT);
});

for (
  const [kind, wrap] of [
    ["ignores the key", (witness) => ({
      read: (_, signal) => witness.read(CLUSTER, signal),
      swap: (_, ...rest) => witness.swap(CLUSTER, ...rest),
    })],
    ["denies all other keys", (witness) => {
      const guarded = (call) => (key, ...rest) =>
        key === CLUSTER ? witness[call](key, ...rest) : Promise.reject(new Error("NOPERM"));
      return { read: guarded("read"), swap: guarded("swap") };
    }],
  ]
) {
  Deno.test(`members whose witness ${kind} still form a cluster, with a warning`, async () => {
    await using scene = fleet(ALONE);
    for (let count = 0; count < 3; count++) scene.start({ witness: wrap(scene.witness) });
    await scene.run(6 * TIMEOUT);
    assertEquals(await scene.sizes(), [3]);
    assert(scene.warnings.length > 0 && scene.warnings.every((text) => text.includes("does not serve the keys")));
    assert(scene.warnings.length <= 3, "each member warns at most once");
  });
}

Deno.test("a store whose nonces fail for a while admits no copy", async () => {
  await using scene = fleet(ALONE);
  let isFailing = false;
  const flaky = (call) => (key, ...rest) =>
    isFailing && key !== CLUSTER ? Promise.reject(new Error("CLUSTERDOWN")) : scene.witness[call](key, ...rest);
  const original = scene.start({ witness: { read: flaky("read"), swap: flaky("swap") } });
  await scene.until(scene.leader);
  isFailing = true;
  stage(scene, await copyOf(scene));
  await scene.run(3 * OUTAGE);
  assertEquals([Object.keys(original.nodes()), scene.warnings], [[original.id], []]);
});

Deno.test("a nonce that gets lost costs a moment, and no warning about a copy", async () => {
  await using scene = await settled(3, ALONE);
  let losses = 1;
  const swap = (key, ...rest) =>
    key !== CLUSTER && losses-- > 0 ? Promise.resolve(true) : scene.witness.swap(key, ...rest);
  const fresh = scene.start({ witness: { ...scene.through(() => true), swap } });
  await scene.until(() => fresh.leader() !== null, TIMEOUT);
  await scene.run(3 * TIMEOUT);
  assertEquals([losses < 0, scene.warnings], [true, []]);
});

Deno.test("a member on a read-only copy costs the original no further reads", async () => {
  await using scene = await settled(3, { ...ALONE, outage: 120_000 });
  const copy = await copyOf(scene);
  stage(scene, { read: (key) => copy.read(key), swap: () => Promise.reject(new Error("read-only")) });
  await scene.run(130_000);
  const { reads } = scene.witness;
  await scene.run(120_000);
  assertLess(scene.witness.reads - reads, 15);
});

Deno.test("twenty newcomers at once are admitted within half a second, by a store that takes 40 ms", async () => {
  await using scene = await settled(3, ALONE);
  scene.witness.set({ delay: 20 });
  const fresh = scene.add(20);
  await scene.until(() => fresh.every((member) => Object.keys(member.nodes()).length > 1), TIMEOUT / 2);
});

Deno.test("members with a list of peers that start together write no nonce", async () => {
  await using scene = await settled(3);
  for (const key of KEYS.slice(1)) assertEquals(await scene.operate((witness) => witness.read(key)), undefined);
});
