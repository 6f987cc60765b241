/** A member keeps its named elections and shards when the default election's leader cannot tend the voters for it. */

import { assert, assertEquals, assertLess, assertLessOrEqual } from "@std/assert";
import { CLUSTER, fleet, settled, TIMEOUT } from "./fleet.ts";

/** Longer than a closing voter stays, and than the leases that it has granted. */
const ENDING = 5 * TIMEOUT;

const hostOf = ({ source }) => source.split(":")[0];

/** Starts members on two machines, and counts their writes. */
async function start(size, options) {
  const scene = Object.assign(fleet({ patience: 3 * ENDING, ...options }), { writes: 0, lapsed: [] });
  const witness = scene.through((call) => (scene.writes += Number(call === "swap"), true));
  for (let index = 0; index < size; index++) {
    scene.start({ witness, source: `10.0.0.${index % 2 + 1}:${7000 + index}` });
  }
  await scene.until(scene.leader);
  await scene.run(3 * TIMEOUT);
  return scene;
}

/** Gives each of these members an election of its own, whose work takes `ENDING` ms longer to end than the one before. */
async function hold(scene, members) {
  const elections = members.map((member, index) => {
    const election = member.election(`own-${index}`);
    election.on("resigned", ({ reason }) => reason === "lease-expired" && scene.lapsed.push(member.source));
    election.whileLeading(async ({ signal }) => {
      await new Promise((resolve) => signal.addEventListener("abort", resolve));
      await scene.network.sleep((index + 1) * ENDING);
    }).catch(() => {});
    return election;
  });
  await scene.until(() => elections.every((election) => election.isLeader()));
  await scene.run(TIMEOUT);
  scene.writes = 0;
}

/** From now on, whoever wins the default election stands aside. */
async function vacate(scene) {
  for (const member of scene.members()) member.on("elected", () => void member.resign());
  void scene.leader().resign();
  await scene.run(TIMEOUT / 2);
  assertEquals(scene.leader(), undefined);
}

for (const isVacant of [false, true]) {
  const how = isVacant ? "without a leader of the default election" : "beside a leader of the default election";

  for (const [size, adaptiveOutage] of [[2, false], [2, true], [4, true], [5, true]]) {
    Deno.test(`${how}, named leases outlive half of the voters of ${size}, adaptive: ${adaptiveOutage}`, async () => {
      await using scene = await start(size, { adaptiveOutage });
      // A fourth voter is chosen after its probation.
      if (size > 2) await scene.run(15 * TIMEOUT);
      const failing = hostOf(scene.leader());
      await hold(scene, scene.members().filter((member) => hostOf(member) !== failing).slice(0, 2));
      assertEquals(await scene.sizes(), [size === 2 ? 2 : 4]);
      if (isVacant) await vacate(scene);
      await scene.kill(scene.members().filter((member) => hostOf(member) === failing));
      await scene.run(3 * TIMEOUT);
      assertEquals(scene.lapsed, []);
      assertEquals(await scene.sizes(), [scene.members().length]);
    });
  }

  for (const [size, holders] of [[2, 1], [3, 2], [4, 1], [5, 2]]) {
    Deno.test(`${how}, ${size} close at once, and ${holders} keep their leases until their work ends`, async () => {
      await using scene = await start(size, { adaptiveOutage: isVacant });
      await hold(scene, scene.followers().slice(-holders));
      if (isVacant) await vacate(scene);
      const closed = scene.members().map((member) => member.close());
      await scene.run(ENDING - TIMEOUT);
      const { sets } = await scene.record();
      assertEquals(sets.map(({ voters, outage }) => [voters.length, outage]), [[holders, 15 * TIMEOUT]]);
      await scene.close(scene.members());
      await Promise.all(closed);
      assertEquals(scene.lapsed, []);
      // A change takes two writes. The first may precede the news that all close, and any member may record its end.
      assertLessOrEqual(scene.writes, 2 * (holders + 1) + size);
      scene.start();
      await scene.until(scene.leader, 3 * TIMEOUT);
    });
  }
}

Deno.test("of two, the one that is left keeps its shards when the default election's leader dies", async () => {
  await using scene = await start(2);
  const stopped = [];
  const [survivor] = scene.followers();
  const running = new Set();
  for (const member of scene.members()) {
    member.spread(["a", "b", "c", "d"], {
      start: ({ name }) => void (member === survivor && running.add(name)),
      stop: ({ name }) => void (member === survivor && (running.delete(name), stopped.push(name))),
    });
  }
  await scene.run(4 * TIMEOUT);
  assertEquals(running.size, 2);
  stopped.length = 0;
  await scene.kill([scene.leader()]);
  await scene.until(() => running.size === 4, 4 * TIMEOUT);
  assertEquals(stopped, []);
});

Deno.test("of two with leases that are cut off from each other, the default election's leader goes on", async () => {
  await using scene = await start(2);
  const [leader, [follower]] = [scene.leader(), scene.followers()];
  await hold(scene, [leader, follower]);
  scene.vacancy();
  scene.network.partition([leader], [follower]);
  await scene.run(3 * TIMEOUT);
  assertEquals(scene.lapsed, [follower.source]);
  assertEquals(scene.vacancy(), 0);
});

Deno.test("of two, the one that is left keeps its lease with a witness that takes 100 ms, the leader with 300", async () => {
  for (const [leads, roundTrip] of [[false, 100], [true, 300]]) {
    for (const phase of [0, 50, 100, 150]) {
      await using scene = await start(2);
      const [survivor, other] = leads ? [scene.leader(), ...scene.followers()] : [...scene.followers(), scene.leader()];
      await hold(scene, [survivor]);
      scene.witness.set({ delay: roundTrip / 2 });
      await scene.run(phase);
      await scene.kill([other]);
      await scene.run(2 * TIMEOUT);
      assertEquals(scene.lapsed, [], `${roundTrip} ms, at ${phase}`);
    }
  }
});

Deno.test("a lease outlives members that close while they are being chosen as voters", async () => {
  // They close before or after they have heard from all closing voters, each of which sends them one datagram.
  for (const [later, hasHeard, seeds] of [[1, false, [16, 31, 35]], [4, true, [1]]]) {
    for (const seed of seeds) {
      await using scene = await start(5, { seed });
      const [{ voters }] = (await scene.record()).sets;
      const voting = scene.members().filter(({ source }) => voters.some(({ address }) => address === source));
      await hold(scene, voting.slice(1));
      await vacate(scene);
      scene.witness.set({ delay: 50 });
      let chosen = [];
      const swap = scene.witness.swap.bind(scene.witness);
      scene.witness.swap = (key, expected, next, ...rest) => {
        chosen = JSON.parse(next).sets.at(-1).voters.map(({ address }) => address);
        return swap(key, expected, next, ...rest);
      };
      const idle = scene.members().filter((member) => !voting.includes(member));
      const before = idle.map((member) => member.stats().received);
      for (const member of voting) void member.close();
      await scene.run(later);
      const where = `${later} ms after the voters, with seed ${seed}`;
      const reached = idle.map((member, index) => ({
        hasHeard: member.stats().received - before[index] >= voting.length,
        isBeingChosen: chosen.includes(member.source) && !member.quorum().voters.some(({ self }) => self),
      }));
      const race = { hasHeard, isBeingChosen: true };
      assertEquals(reached, [race, race], `${where}, the scene misses its race, so choose another seed`);
      await scene.close(scene.members());
      assertEquals(scene.lapsed, [], where);
    }
  }
});

Deno.test("a member that does not vote closes within an interval while the voters stay", async () => {
  await using scene = await start(4);
  const [{ voters }] = (await scene.record()).sets;
  const idle = scene.members().find(({ source }) => !voters.some(({ address }) => address === source));
  assert(idle !== undefined);
  const from = scene.network.now;
  await scene.close([idle]);
  assertLess(scene.network.now - from, TIMEOUT / 5);
});

Deno.test("a lone leader stays if two newcomers close while the write that chooses them is held up", async () => {
  await using scene = await settled(1);
  const swap = scene.witness.swap.bind(scene.witness);
  let landing;
  scene.witness.swap = async (key, ...rest) => {
    if (key === CLUSTER) await (landing ??= scene.network.sleep(1.5 * TIMEOUT));
    return swap(key, ...rest);
  };
  const newcomers = scene.add(2);
  await scene.until(() => landing !== undefined);
  await scene.close(newcomers);
  await scene.run(5 * TIMEOUT);
  assertEquals([scene.vacancy(), await scene.sizes()], [0, [1]]);
});

for (const how of ["close", "kill"]) {
  Deno.test(`after a ${how} of one of two voters, the member that replaces it keeps its named lease`, async () => {
    await using scene = await start(3, { adaptiveOutage: true });
    await scene.run(120 * TIMEOUT);
    const holder = scene.members().find((member) => !member.quorum().voters[0].self);
    // The leader writes the new set, so the holder learns of it before the witness has confirmed it.
    const neighbour = scene.members().find((member) => member !== holder && hostOf(member) === hostOf(holder));
    if (!neighbour.isLeader()) void scene.leader().resign({ to: neighbour.id });
    await hold(scene, [holder]);
    assertEquals([await scene.sizes(), scene.leader()], [[2], neighbour]);
    // The two that are left get the short outage, for which this confirmation is too old.
    const { lastContact } = neighbour.quorum().witness;
    await scene.until(() => neighbour.quorum().witness.lastContact > lastContact + TIMEOUT);
    await scene.run(15 * TIMEOUT);
    await scene[how](scene.members().filter((member) => hostOf(member) !== hostOf(holder)));
    await scene.run(3 * TIMEOUT);
    assertEquals([holder.quorum().voters[0].self, scene.lapsed], [true, []]);
  });
}
