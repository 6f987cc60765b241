/** What `options.md` says about pauses, and about changing `timeout`. */

import { assert, assertEquals, assertGreater, assertLess, assertMatch, assertRejects } from "@std/assert";
import { clusterOf, today } from "../virtual_cluster.ts";
import { fleet } from "../witness/fleet.ts";
import { collecting } from "../../../support/harness/logged.ts";

Deno.test("a lone member says once in ten minutes that a pause has cost its leads", async () => {
  await using cluster = clusterOf();
  const warnings = [];
  const member = cluster.join(today, 0, { peers: [], logger: collecting(warnings) });
  member.election("named");
  await cluster.advance(3000);
  warnings.length = 0;
  for (const [pause, rest, count] of [[500, 3000, 0], [2000, 3000, 1], [2000, 600_000, 1], [20_000, 3000, 2]]) {
    await cluster.pause([member], pause);
    await cluster.advance(rest);
    assertEquals(warnings.length, count);
  }
  assertMatch(
    warnings[0],
    /paused, blocked or without CPU for at least (1[789]\d\d|2000) ms.*"timeout", which is 1000 ms$/u,
  );
});

Deno.test("a leader whose voters are paused blames no pause of its own, and neither do they", async () => {
  await using cluster = clusterOf();
  const warnings = [];
  const [leader, ...followers] = [0, 1, 2].map((index) => cluster.join(today, index, { logger: collecting(warnings) }));
  await cluster.advance(3000);
  const { token } = leader;
  await cluster.pause(followers, 2000);
  await cluster.advance(3000);
  assertGreater(leader.leader().token, token);
  assertEquals(warnings.filter((text) => /paused/u.test(text)), []);
});

Deno.test("a timeout of 5000 survives every pause of 2 s, and most of 4 s", async () => {
  for (const [ms, least] of [[2000, 20], [4000, 11]]) {
    await using cluster = clusterOf();
    const members = [0, 1, 2].map((index) => cluster.join(today, index, { timeout: 5000 }));
    let survived = 0;
    for (let round = 0; round < 20; round++) {
      await cluster.advance(6000 + 10 * round);
      const leader = members.find((member) => member.isLeader());
      const { token } = leader;
      await cluster.pause([leader], ms);
      await cluster.advance(500);
      if (leader.token === token) survived += 1;
    }
    assert(survived >= least, `${survived} of 20 pauses of ${ms} ms`);
  }
});

const LONG = { timeout: 5000 };
const SLOW = { timeout: 5000, interval: 1000 };
const PEERS = [1, 2, 3].map((host) => `10.0.0.${host}:7000`);

/** Restarts three members one at a time for each of the `deploys`. Returns the longest vacancy of a deploy, in ms. */
async function rollOut(hasWitness, seed, [first, ...deploys]) {
  await using scene = fleet({ seed, discovery: false, ...!hasWitness && { witness: undefined, peers: PEERS } });
  for (const source of PEERS) scene.start({ source, ...first });
  await scene.until(scene.leader);
  await scene.run(10_000);
  scene.vacancy();
  let longest = 0;
  for (const options of deploys) {
    for (const old of scene.members()) {
      await scene.close([old], { graceful: true });
      const member = scene.start({ source: old.source, ...options });
      await scene.until(() => member.isReady());
      await scene.run(6000);
    }
    longest = Math.max(longest, scene.vacancy());
  }
  return longest;
}

for (const hasWitness of [false, true]) {
  Deno.test(`${hasWitness ? "a witness" : "fixed voters"}: timeout and interval change in two deploys without a gap`, async () => {
    const lowered = hasWitness ? {} : { quarantine: 5000 };
    for (let seed = 1; seed <= 2; seed++) {
      assertLess(await rollOut(hasWitness, seed, [{}, LONG, SLOW, LONG, lowered]), 100);
    }
  });
}

Deno.test("changing both in one deploy can leave seconds without a leader", async () => {
  assertGreater(Math.max(await rollOut(false, 1, [{}, SLOW]), await rollOut(false, 2, [{}, SLOW])), 1000);
});

/** A store like Redis loses its record. A leader with the new options is cut off, and a member with the old ones starts. */
async function loseRecord(options) {
  await using scene = fleet({ discovery: false });
  const like = (passes) => ({ ...scene.through(passes), patient: true, adaptiveOutage: true });
  let isCutOff = false;
  const leader = scene.start({ ...options, witness: like(() => !isCutOff) });
  await scene.until(scene.leader);
  isCutOff = true;
  scene.witness = scene.network.witness();
  const old = scene.start({ witness: like(() => true) });
  scene.network.partition([leader]);
  await scene.until(() => old.isLeader());
}

Deno.test("with Redis, a rollout of timeout 5000 survives a lost record only if it keeps the outage", async () => {
  await loseRecord({ ...LONG, outage: 15_000 });
  await assertRejects(() => loseRecord(LONG), Error, "two leaders");
});
