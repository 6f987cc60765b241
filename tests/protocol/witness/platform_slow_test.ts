/** How the voters follow what discovery tells: the members' zones, and which members are terminating. */

import { assert, assertEquals, assertLess, assertMatch } from "@std/assert";
import { fleet, Registry, TIMEOUT } from "./fleet.ts";

/** Fewer heartbeats make the minutes of virtual time cheaper. */
const PACE = { interval: 330 };
const SETTLING = 125_000;

/** A place such as "a1" is machine 1, in zone a. Discovery tells no zone of "-1". */
async function inZones(places, options) {
  const scene = fleet({ adaptiveOutage: true, ...PACE, ...options });
  const placeOf = new Map(places.map((place, index) => [`10.0.0.${index + 1}:7000`, place]));
  const known = [...placeOf].filter(([, [zone]]) => zone !== "-");
  const zones = Object.fromEntries(known.map(([address, [zone]]) => [address, zone]));
  scene.registry.tell({ zones });
  for (const [source, machine] of placeOf) {
    scene.start({ source, witness: { ...scene.through(() => true), machine } });
    await scene.run(TIMEOUT);
  }
  await scene.run(SETTLING);
  scene.vacancy();
  return Object.assign(scene, {
    zones,
    voting: async () => (await scene.record()).sets.at(-1).voters.map(({ address }) => placeOf.get(address)).sort(),
    inZone: (zone) => scene.members().filter(({ source }) => placeOf.get(source)[0] === zone),
  });
}

for (
  const [places, voting, reason] of [
    ["a1 a2 b3", "a1 b3", /vote in several zones/],
    ["a1 a1 a2 b3 b4", "a1 a2 b3 b4", /vote in several zones/],
    ["a1 a2 b3 b4 c5", "a1 b3 c5", /vote in several zones/],
    ["a1 a2 a3", "a1 a2 a3", /vote on several machines/],
    ["a1 a2 -3", "-3 a1 a2", /vote on several machines/],
  ]
) {
  Deno.test(`of members at ${places}, those at ${voting} vote, with the long outage`, async () => {
    await using scene = await inZones(places.split(" "));
    assertEquals(await scene.voting(), voting.split(" "));
    for (const { witness } of scene.members().map((member) => member.quorum())) {
      assertEquals(witness.outage, 120_000);
      assertMatch(witness.outageReason, reason);
    }
    if (scene.inZone("b").length === 0) return;
    await scene.kill(scene.inZone("a"), { staysListed: true });
    await scene.run(5 * TIMEOUT);
    assert(scene.leader());
    assertLess(scene.vacancy(), 2 * TIMEOUT);
  });
}

Deno.test("a first member in another zone leaves a settled cluster its long outage, and votes once it is settled", async () => {
  await using scene = await inZones(["a1", "a2", "a3"]);
  const source = "10.0.0.4:7000";
  scene.registry.tell({ zones: { ...scene.zones, [source]: "b" } });
  const text = await scene.text();
  const member = scene.start({ source });
  await scene.run(100_000);
  assertEquals(await scene.text(), text);
  await scene.run(25_000);
  await scene.kill(scene.members().filter((each) => each !== member), { staysListed: true });
  await scene.until(scene.leader, 2 * TIMEOUT);
});

Deno.test("while the only member of a zone is new, the loss of the other zone costs only the short outage", async () => {
  await using scene = await inZones(["a1", "a2", "b3"]);
  const [old] = scene.inZone("b");
  await scene.close([old]);
  scene.start({ source: old.source });
  await scene.run(6 * TIMEOUT);
  await scene.kill(scene.inZone("a"), { staysListed: true });
  await scene.until(scene.leader, 20 * TIMEOUT);
});

Deno.test("members without a leader replace a dead voter although the first in turn has lost the witness", async () => {
  await using scene = fleet({ eligible: false });
  scene.registry.tell({ zones: { "10.0.0.1:7000": "a" } });
  let passes = true;
  scene.start({ witness: scene.through(() => passes) });
  scene.add(3);
  await scene.run(5 * TIMEOUT);
  passes = false;
  const dead = scene.members().findLast((member) => member.quorum().voters.some(({ self }) => self));
  await scene.kill([dead], { staysListed: true });
  await scene.run(10 * TIMEOUT);
  const voting = (await scene.record()).sets.at(-1).voters.map(({ address }) => address);
  assertEquals(voting.sort(), scene.members().map(({ source }) => source));
});

Deno.test("members without a leader do not overwrite each other if one has an outdated list", async () => {
  await using scene = fleet({ eligible: false });
  const sources = [1, 2, 3, 4].map((host) => `10.0.0.${host}:7000`);
  const zones = Object.fromEntries(sources.map((source) => [source, "a"]));
  const outdated = new Registry();
  for (const source of sources) outdated.set(source, true);
  outdated.tell({ zones, terminating: [sources[3]] });
  scene.registry.tell({ zones, terminating: [sources[2]] });
  for (const source of sources) scene.start({ source, ...source === sources[1] && { peers: outdated } });
  await scene.run(10 * TIMEOUT);
  const { writes } = scene.witness;
  await scene.run(20 * TIMEOUT);
  assertEquals([await scene.sizes(), scene.witness.writes], [[3], writes]);
});

Deno.test("members without a leader do not overwrite each other if only some of them know the zones", async () => {
  await using scene = await inZones(["a1", "a2", "b3"], { eligible: false });
  assertEquals(await scene.voting(), ["a1", "b3"]);
  const [, replaced] = scene.inZone("a");
  await scene.close([replaced]);
  scene.start({ source: replaced.source, peers: scene.members().map(({ source }) => source) });
  await scene.run(10 * TIMEOUT);
  const { writes } = scene.witness;
  await scene.run(20 * TIMEOUT);
  assertEquals([await scene.sizes(), scene.witness.writes], [[3], writes]);
});

async function terminating(size, count) {
  const scene = fleet({ adaptiveOutage: true });
  const members = scene.add(size);
  await scene.until(scene.leader);
  await scene.run(4 * TIMEOUT);
  const going = [...scene.followers(), scene.leader()].slice(0, count);
  scene.registry.tell({ terminating: going.map(({ source }) => source) });
  await scene.run(4 * TIMEOUT);
  scene.vacancy();
  const votes = (member) => member.quorum().voters.some(({ self }) => self);
  const voters = [members.filter((member) => !going.includes(member)), going].map((some) => some.filter(votes).length);
  return Object.assign(scene, { going, voters });
}

for (const [size, count, voters] of [[5, 2, [3, 0]], [5, 3, [2, 1]], [3, 2, [1, 1]]]) {
  Deno.test(`if ${count} of ${size} members are terminating, their kill costs the leader nothing`, async () => {
    await using scene = await terminating(size, count);
    assertEquals(scene.voters, voters);
    await scene.kill(scene.going);
    await scene.run(5 * TIMEOUT);
    assertEquals(scene.vacancy(), 0);
  });
}

Deno.test("members that are all terminating go on voting", async () => {
  await using scene = await terminating(3, 3);
  assertEquals([scene.voters, scene.leader() !== undefined], [[0, 3], true]);
});

Deno.test("terminating members go on electing if the only new one crashes", async () => {
  await using scene = await terminating(2, 2);
  const fresh = scene.start();
  await scene.run(6 * TIMEOUT);
  assertEquals(await scene.sizes(), [2]);
  await scene.kill([fresh], { staysListed: true });
  await scene.run(5 * TIMEOUT);
  assertLess(scene.vacancy(), 2 * TIMEOUT);
});
