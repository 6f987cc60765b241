/** Which voters a cluster with `adaptiveOutage` chooses, and which outage it gives them. */

import { assert, assertEquals, assertGreater, assertLess, assertLessOrEqual, assertMatch } from "@std/assert";
import { fleet, TIMEOUT } from "./fleet.ts";

const SHORT = 15_000;
const LONG = 120_000;
/** The longest time without a leader that the short outage may cause. */
const RECOVERY = 20_000;

/** A fleet in which each member names its machine. `undefined` leaves that to the host of its address. */
async function on(machines, options) {
  const scene = fleet({ discovery: false, adaptiveOutage: true, ...options });
  const names = new Map();
  const startOn = (machine, own) => {
    const member = scene.start({ witness: { ...scene.through(() => true), machine }, ...own });
    names.set(member.source, machine);
    return member;
  };
  const current = async () => (await scene.record()).sets.at(-1);
  const outages = [];
  const helpers = {
    startOn,
    outage: async () => (await current()).outage,
    voting: async () => (await current()).voters.map(({ address }) => names.get(address)).sort().join(""),
    membersOn: (machine) => scene.members().filter(({ source }) => names.get(source) === machine),
    /** Runs, and returns each outage that the record has had during all such runs. */
    async watch(ms) {
      for (let left = ms; left > 0; left -= TIMEOUT) {
        await scene.run(TIMEOUT);
        const { outage } = await current();
        if (outage !== outages.at(-1)) outages.push(outage);
      }
      return outages;
    },
  };
  for (const machine of machines) startOn(machine);
  await scene.until(scene.leader);
  await scene.run(4 * TIMEOUT);
  scene.vacancy();
  return Object.assign(scene, helpers);
}

Deno.test("a fleet on several machines gets the long outage once it has run for that long", async () => {
  await using scene = await on("abc");
  const expectAll = (outage, reason) => {
    for (const { witness } of scene.members().map((member) => member.quorum())) {
      assertEquals(witness.outage, outage);
      assertMatch(witness.outageReason, reason);
    }
  };
  assertEquals(await scene.watch(LONG - 10 * TIMEOUT), [SHORT]);
  expectAll(SHORT, /at least 10 s. "outage" is 15 s, because .* members have run for less than 120 s$/);
  assertEquals(await scene.watch(10 * TIMEOUT), [SHORT, LONG]);
  expectAll(LONG, /at least 81 s. "outage" is 120 s, because most members have run for 120 s/);
  // The record cannot change now, so the present members no longer explain it.
  scene.witness.set({ away: true });
  await scene.kill(scene.followers().slice(0, 1));
  await scene.run(3 * TIMEOUT);
  assertMatch(scene.leader().quorum().witness.outageReason, /is 120 s in the last record/);
});

for (
  const [what, members, outage] of [
    ["one host", [[undefined, "10.0.0.1:1"], [undefined, "10.0.0.1:2"]], SHORT],
    ["one host, where only one knows its machine", [["a", "10.0.0.1:1"], [undefined, "10.0.0.1:2"]], SHORT],
    ["two hosts", [[undefined, "10.0.0.1:1"], [undefined, "10.0.0.2:1"]], LONG],
    ["one host that stands for two machines", [["a", "10.0.0.1:1"], ["b", "10.0.0.1:2"]], LONG],
  ]
) {
  Deno.test(`members on ${what} get an outage of ${outage} ms`, async () => {
    await using scene = await on("z");
    await scene.close(scene.members());
    for (const [machine, source] of members) scene.startOn(machine, { source });
    await scene.run(LONG + 10 * TIMEOUT);
    assertEquals(await scene.outage(), outage);
  });
}

Deno.test("a new member that takes the lead of a settled fleet keeps the long outage", async () => {
  await using scene = await on("abc");
  await scene.run(LONG + 5 * TIMEOUT);
  const fresh = scene.startOn("d");
  await scene.run(2 * TIMEOUT);
  void scene.leader().resign({ to: fresh.id });
  assertEquals(await scene.watch(20 * TIMEOUT), [LONG]);
  assert(fresh.isLeader());
});

Deno.test("an autoscaler does not make the outage flap, and the long one returns when it rests", async () => {
  await using scene = await on("ab", { interval: 330 });
  await scene.watch(LONG + 5 * TIMEOUT);
  for (let burst = 0; burst < 4; burst++) {
    const extra = [..."cd"].map((machine) => scene.startOn(machine));
    await scene.watch(30_000);
    await scene.close(extra);
    await scene.watch(LONG / 2);
  }
  assertEquals(await scene.watch(LONG), [SHORT, LONG, SHORT, LONG, SHORT]);
  assertEquals((await scene.watch(LONG)).slice(5), [LONG]);
  assertLess(scene.vacancy(), TIMEOUT);
});

for (const [machines, outage] of [["a", SHORT], ["aa", SHORT], ["ac", LONG], ["aaa", SHORT]]) {
  Deno.test(`beside members on ${machines}, one in a crash loop on b leaves the outage at ${outage} ms`, async () => {
    await using scene = await on(machines);
    await scene.run(LONG + 5 * TIMEOUT);
    const { version } = await scene.record();
    for (let loop = 0; loop < 4; loop++) {
      const failing = scene.startOn("b", { weight: -1 });
      await scene.watch(6 * TIMEOUT);
      await scene.kill([failing]);
      assertEquals(await scene.watch(5 * TIMEOUT), [outage]);
    }
    // It only fills a vacancy.
    assertEquals((await scene.record()).version === version, machines.length === 3);
  });
}

Deno.test("a member that crashes again and again after its probation displaces a voter only once", async () => {
  await using scene = await on("aaa");
  const seen = [];
  for (let loop = 0; loop < 3; loop++) {
    const failing = scene.startOn("b", { weight: -1 });
    await scene.run(20 * TIMEOUT);
    seen.push(await scene.voting());
    await scene.kill([failing]);
    await scene.run(5 * TIMEOUT);
  }
  assertEquals(seen, ["aab", "aaa", "aaa"]);
});

Deno.test("members with and without adaptiveOutage come to rest although none leads the default election", async () => {
  await using scene = fleet({ discovery: false, eligible: false });
  [..."aabb"].forEach((machine, index) => {
    const witness = { ...scene.through(() => true), machine };
    scene.start({ witness, source: `10.0.0.${machine === "a" ? 1 : 2}:${index + 1}`, adaptiveOutage: index % 2 === 0 });
  });
  await scene.run(30 * TIMEOUT);
  const { version } = await scene.record();
  await scene.run(15 * TIMEOUT);
  assertEquals((await scene.record()).version, version);
});

Deno.test("a newcomer that is patient only by its option waits for the long outage that the others may hold", async () => {
  await using scene = await on("ab");
  await scene.run(LONG + 5 * TIMEOUT);
  scene.witness.set({ away: true });
  const emptied = scene.network.witness();
  const newcomer = scene.start({ witness: emptied, patient: true });
  await scene.until(() => newcomer.isLeader());
});

Deno.test("a property of a user's witness that is called machine means nothing without adaptiveOutage", async () => {
  await using scene = await on([{ state: "idle" }], { adaptiveOutage: undefined });
  assert(scene.leader());
});

Deno.test("the voters move to machines that join later, so that the loss of any one costs no outage", async () => {
  await using scene = await on("aaa");
  for (const machine of "bbc") scene.startOn(machine);
  await scene.run(20 * TIMEOUT);
  assertEquals(await scene.voting(), "abc");
  await scene.kill(scene.membersOn("a"));
  await scene.run(5 * TIMEOUT);
  assertLess(scene.vacancy(), 2 * TIMEOUT);
});

for (const machines of ["aabb", "aaaaabbb"]) {
  for (const lost of "ab") {
    Deno.test(`members on ${machines} have two voters on each, and outlive the loss of ${lost}`, async () => {
      await using scene = await on(machines);
      await scene.run(20 * TIMEOUT);
      assertEquals(await scene.voting(), "aabb");
      await scene.kill(scene.membersOn(lost));
      await scene.run(6 * TIMEOUT);
      assertLess(scene.vacancy(), 3 * TIMEOUT);
    });
  }
}

/** Fewer heartbeats make the two minutes cheaper. */
async function settledOn(machines, options) {
  const scene = await on(machines, { interval: 330, ...options });
  await scene.run(LONG + 5 * TIMEOUT);
  return scene;
}

for (
  const [machines, young, voting] of [["aab", "aab", "ab"], ["aaaaaab", "aaaab", "ab"], ["aaaaabc", "aaabc", "aabc"]]
) {
  for (const lost of "ab") {
    Deno.test(`settled members on ${machines} vote on ${voting}, and outlive the loss of ${lost}`, async () => {
      await using scene = await on(machines, { outage: 25_000 });
      await scene.run(16 * TIMEOUT);
      assertEquals(await scene.voting(), young);
      await scene.run(10 * TIMEOUT);
      assertEquals([await scene.voting(), scene.vacancy()], [voting, 0]);
      await scene.kill(scene.membersOn(lost));
      await scene.run(6 * TIMEOUT);
      assertLess(scene.vacancy(), 3 * TIMEOUT);
    });
  }
}

Deno.test("a trimmed pair has the long outage, and a newcomer is ready without a vote", async () => {
  await using scene = await settledOn("aab");
  for (const machine of "abc") {
    const fresh = scene.startOn(machine);
    await scene.until(() => fresh.isReady(), 2 * TIMEOUT);
    assertEquals([await scene.voting(), await scene.outage()], ["ab", LONG]);
    await scene.close([fresh]);
  }
});

Deno.test("beside a trimmed pair, thousands of elections do not wait for a newcomer to vote", async () => {
  await using scene = await on("aab", { outage: 6000 });
  await scene.run(5 * TIMEOUT);
  scene.startOn("a");
  await scene.run(TIMEOUT);
  const elections = Array.from({ length: 1100 }, (_, index) => scene.leader().election(`e${index}`));
  await scene.run(3 * TIMEOUT);
  assertEquals([await scene.voting(), elections.every((election) => election.isLeader())], ["ab", true]);
});

for (const [what, start] of [["young", () => on("ab")], ["on one machine", () => settledOn("aa")]]) {
  Deno.test(`beside a pair that is ${what}, a newcomer is ready only with a vote`, async () => {
    await using scene = await start();
    const fresh = scene.startOn("a");
    await scene.until(() => fresh.isReady(), 5 * TIMEOUT);
    assertEquals((await scene.voting()).length, 3);
  });
}

Deno.test("a member without adaptiveOutage keeps three voters on two machines, which get the short outage", async () => {
  await using scene = await on([undefined], { interval: 330 });
  scene.startOn(undefined);
  scene.startOn(undefined, { source: "10.0.0.1:2", adaptiveOutage: false });
  assertEquals([await scene.watch(LONG + 5 * TIMEOUT), await scene.sizes()], [[SHORT], [3]]);
});

Deno.test("members that differ on whether they are settled come to rest although none leads", async () => {
  for (const outages of [[6000, 600_000, 600_000], [600_000, 6000, 6000]]) {
    await using scene = fleet({ eligible: false, adaptiveOutage: true });
    outages.forEach((outage, index) => scene.start({ outage, source: `10.0.0.${index % 2 + 1}:${index + 1}` }));
    await scene.run(15 * TIMEOUT);
    const { version } = await scene.record();
    await scene.run(10 * TIMEOUT);
    assertEquals((await scene.record()).version, version);
  }
});

Deno.test("the outage is short while a member cannot reach the voters, so that it takes over soon", async () => {
  await using scene = await settledOn("ab");
  const [voters, outsider] = [scene.members(), scene.startOn("c")];
  scene.network.partition([outsider]);
  assertEquals(await scene.watch(LONG + 30_000), [LONG, SHORT]);
  assertMatch(scene.leader().quorum().witness.outageReason, /at least 10 s.* 15 s, because .* unable to reach/);
  scene.network.heal();
  assertEquals(await scene.watch(15 * TIMEOUT), [LONG, SHORT, LONG]);
  // Its last notice must be long enough ago for it to write the next one at once.
  await scene.run(LONG / 3);
  scene.network.partition([outsider]);
  await scene.run(30_000);
  assertEquals(scene.vacancy(), 0);
  await scene.kill(voters);
  await scene.until(scene.leader, RECOVERY);
});

Deno.test("brief cuts leave the outage long, and longer ones shorten it only while they last", async () => {
  await using scene = await settledOn("abc");
  const cutOff = async (ms) => {
    scene.network.partition(scene.followers().slice(0, 1));
    await scene.watch(ms);
    scene.network.heal();
    return await scene.watch(15 * TIMEOUT);
  };
  for (let round = 0; round < 3; round++) assertEquals(await cutOff(3 * TIMEOUT), [LONG]);
  assertEquals(await cutOff(60 * TIMEOUT), [LONG, SHORT, LONG]);
  assertEquals(await cutOff(60 * TIMEOUT), [LONG, SHORT, LONG, SHORT, LONG]);
});

Deno.test("terminating members shorten the outage only if some of them must vote", async () => {
  await using scene = await settledOn("abcde", { discovery: true });
  const sources = scene.members().map(({ source }) => source);
  for (const [count, outage] of [[1, LONG], [2, LONG], [3, SHORT], [5, SHORT], [0, LONG]]) {
    scene.registry.tell({ terminating: sources.slice(0, count) });
    await scene.run(4 * TIMEOUT);
    assertEquals(await scene.outage(), outage);
  }
});

Deno.test("an explicit outage holds for every set", async () => {
  await using scene = await on("a", { outage: 40_000 });
  for (const machine of "bc") scene.startOn(machine);
  assertEquals(await scene.watch(50_000), [40_000]);
  assertMatch(scene.leader().quorum().witness.outageReason, /is 40 s, because the option is set/);
});

Deno.test("without adaptiveOutage, any two voters get the long outage at once", async () => {
  for (const adaptiveOutage of [false, undefined]) {
    await using scene = await on("aa", { adaptiveOutage });
    assertEquals(await scene.outage(), LONG);
  }
});

Deno.test("a patient witness has only the short outage, at its first start and after it has lost the record", async () => {
  await using scene = fleet({ discovery: false });
  const witness = { ...scene.through(() => true), patient: true, adaptiveOutage: true };
  for (let count = 0; count < 3; count++) scene.start({ witness });
  await scene.until(scene.leader);
  assertLessOrEqual(scene.vacancy(), RECOVERY);
  assertMatch(scene.warnings[0], /normal at a first start.*"patient": false skips/);
  await scene.run(LONG + 10 * TIMEOUT);
  assertEquals((await scene.record()).outage, SHORT);
  assertMatch(scene.leader().quorum().witness.outageReason, /store can lose its record/);
  scene.warnings.length = 0;
  scene.witness.clear();
  await scene.run(RECOVERY);
  assert(scene.leader());
  assertEquals(
    scene.warnings.filter((text) => !/record was (lost.*keep the store from losing|deleted or replaced)/.test(text)),
    [],
  );
});

Deno.test("a blank stands for the long outage, although the lost set had the short one", async () => {
  await using scene = await on("a");
  scene.witness.clear();
  await scene.run(LONG - 5 * TIMEOUT);
  assertEquals(scene.members()[0].quorum().witness.waitsFor, "blank");
  await scene.until(scene.leader, 10 * TIMEOUT);
});

Deno.test("a member that knows of a longer outage than a blank's writer waits for that one", async () => {
  await using scene = await on("ab", { adaptiveOutage: false });
  const old = scene.members();
  const upgraded = scene.startOn("c", {
    witness: { ...scene.through(() => true), patient: true },
    adaptiveOutage: true,
    weight: -1,
  });
  await scene.run(5 * TIMEOUT);
  await scene.kill(old);
  const record = await scene.record();
  const blank = { lineage: "00000000000000b1", version: 1, notice: true, outage: SHORT, sets: [], ended: [] };
  await scene.store(JSON.stringify({ ...record, ...blank }));
  await scene.until(() => upgraded.isLeader());
  assertGreater(scene.vacancy(), LONG);
});

Deno.test("with an outage of ten minutes, no machine holds most voters after two", async () => {
  await using scene = await settledOn("aab", { outage: 600_000 });
  const fresh = scene.startOn("a");
  await scene.until(() => fresh.isReady(), 2 * TIMEOUT);
  await scene.kill(scene.membersOn("a"));
  await scene.run(6 * TIMEOUT);
  assertLess(scene.vacancy(), 3 * TIMEOUT);
});
