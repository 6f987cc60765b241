/** Whole members with more elections than a window holds, or with answers that come too late. */

import { assert, assertEquals, assertLess, assertMatch } from "@std/assert";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { collecting } from "../../../support/harness/logged.ts";
import { aborted, TIMEOUT } from "./kinds.ts";

function enter(member, count) {
  return Array.from({ length: count }, (_, index) => member.election(`${index}`.padStart(60, "e")));
}

function endsOf(elections) {
  const ends = [];
  for (const election of elections) election.on("resigned", ({ reason }) => ends.push(reason));
  return ends;
}

function joiner(network, options) {
  const witness = network.witness();
  return (host, own) => network.join({ cluster: "c", source: `10.0.0.${host}:7000`, witness, ...options, ...own });
}

for (const conditions of [{ delay: 1 }, { delay: [1, 8], loss: 0.02 }, { delay: 80 }]) {
  Deno.test(`a lone member keeps thousands of leads when replicas join, at ${JSON.stringify(conditions)}`, async () => {
    await using network = memoryNetwork(conditions);
    const join = joiner(network);
    const elections = enter(join(1), 2500);
    await network.until(() => elections.every((each) => each.isLeader()));
    const ends = endsOf(elections);
    const joined = [2, 3].map(join);
    await network.advance(10 * TIMEOUT);
    assertEquals([ends.length, joined[0].quorum().voters.length], [0, 3]);
  });
}

Deno.test("many elections come to rest although two members cannot hear each other", async () => {
  await using network = memoryNetwork();
  const [left, right, common] = [..."lrc"].map((letter) => letter.repeat(32));
  const secrets = [[left, common], [right, common], [common, left, right]];
  const elections = network.cluster(3, (index) => ({ secret: secrets[index] })).flatMap((each) => enter(each, 1500));
  await network.advance(15 * TIMEOUT);
  const ends = endsOf(elections);
  await network.advance(10 * TIMEOUT);
  assertEquals([ends.length, elections.filter((each) => each.isLeader()).length], [0, 1500]);
});

for (const hasWitness of [true, false]) {
  for (const delay of [400, 450, 900]) {
    Deno.test(`a delay of ${delay} ms is named once as the cause, ${hasWitness ? "with" : "without"} a witness`, async () => {
      await using network = memoryNetwork();
      const warnings = [];
      const options = { logger: collecting(warnings) };
      const members = hasWitness ? [1, 2, 3].map(joiner(network, options)) : network.cluster(3, options);
      await network.advance(10 * TIMEOUT);
      network.set({ delay });
      await network.advance(25 * TIMEOUT);
      const causes = warnings.filter((text) => !text.includes("refuted"));
      assert(causes.length > 0 && causes.length <= members.length, causes.join("\n"));
      for (const text of causes) assertMatch(text, /answers come too late.*short of CPU/u);
      network.set({ delay: 1 });
      await network.until(() => members.some((member) => member.isLeader()), { within: 10 * TIMEOUT });
    });
  }
}

Deno.test("answers that take several timeouts are named as late too", async () => {
  await using network = memoryNetwork();
  const warnings = [];
  network.cluster(3, { logger: collecting(warnings) });
  await network.advance(10 * TIMEOUT);
  network.set({ delay: 3 * TIMEOUT });
  await network.advance(25 * TIMEOUT);
  assertEquals(warnings.filter((text) => text.includes("too late")).length, 3);
});

Deno.test("a learner with a shorter timeout becomes a voter without delay", async () => {
  await using network = memoryNetwork();
  const join = joiner(network);
  const first = join(1);
  const elections = enter(first, 200);
  await network.until(() => elections.every((each) => each.isLeader()));
  join(2, { timeout: 0.8 * TIMEOUT });
  await network.until(() => first.quorum().voters.length === 2, { within: 3 * TIMEOUT });
});

Deno.test("a learner that cannot be recorded delays no failover", async () => {
  await using network = memoryNetwork();
  const witness = network.witness();
  const join = joiner(network, { witness, outage: 60_000 });
  const elections = enter(join(1), 400);
  await network.advance(3 * TIMEOUT);
  const [voter] = [join(2), join(3)];
  enter(voter, 400);
  await network.advance(3 * TIMEOUT);
  join(4);
  await network.advance(10 * TIMEOUT);
  witness.set({ away: true });
  await network.crash(voter);
  await network.until(() => elections.every((each) => each.isLeader()), { within: 1.5 * TIMEOUT });
});

Deno.test("a dropped voter is not asked for the votes that it owed", async () => {
  await using network = memoryNetwork();
  const sources = [1, 2, 3, 4].map((host) => `10.0.0.${host}:7000`);
  const peers = {
    async *watch({ signal }) {
      yield { peers: sources, voters: sources };
      await network.sleep(8 * TIMEOUT);
      yield { peers: sources, voters: sources.slice(0, 3) };
      await aborted(signal);
    },
  };
  const [holder, , , dropped] = sources.map((source) => network.join({ source, peers, clusterSize: 3 }));
  await network.advance(4 * TIMEOUT);
  network.partition([dropped]);
  enter(holder, 200);
  await network.advance(10 * TIMEOUT);
  network.heal();
  await network.advance(10 * TIMEOUT);
  const { sent } = holder.stats();
  await network.advance(TIMEOUT);
  assertLess(holder.stats().sent - sent, 20);
});
