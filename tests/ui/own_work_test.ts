/** The top line's summary of a member's elections and shards, with real members in virtual time. */

import { assertEquals } from "@std/assert";
import { sleep } from "../../src/base/waits.ts";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { onLeader } from "../../src/http/mod.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { Board } from "../../src/ui/board.ts";
import { verdictOf } from "../../src/ui/page/verdict.ts";
import { quiet } from "../../support/harness/members.ts";
import { LoggedStore } from "./troubled_cluster.ts";

const SHARDS = ["a", "b", "c", "d", "e", "f"];

/** Returns the top line of a page that has just been opened. The default election is taken to be led by "m". */
async function topLineOf(member) {
  const overview = await new Board(member).overview("", 0);
  const leaders = [{ track: { id: "m" } }];
  const scene = { leaders, members: leaders };
  const { tone, title } = verdictOf({ overview: { ...overview, absent: [] }, isLost: false, scene });
  return `${tone}: ${title}`;
}

function clusterOf(size) {
  const network = memoryNetwork();
  const members = network.cluster(size, { logger: quiet });
  /** Returns all that the top lines of `watched` say in the next `seconds`. */
  async function watch(watched, seconds) {
    const lines = new Set();
    for (let step = 0; step < 2 * seconds; step++) {
      await network.advance(500);
      for (const member of watched) lines.add(await topLineOf(member));
    }
    return [...lines];
  }
  return { network, members, watch, [Symbol.asyncDispose]: () => network.close() };
}

Deno.test("shards that fail everywhere are counted through their retries, until they run again", async () => {
  await using cluster = clusterOf(2);
  const { network, members, watch } = cluster;
  let isBroken = true;
  for (const member of members) member.spread(SHARDS, { start: () => isBroken && Promise.reject(new Error("no")) });
  await network.advance(5000);
  assertEquals(await watch(members, 10), ["plain: 6 elections without a leader"]);
  assertEquals((await new Board(members[0]).overview("", 0)).vacant, { count: 6, names: ["a", "b", "c"] });
  isBroken = false;
  await network.advance(30_000);
  assertEquals(await watch(members, 1), ["plain: Work has failed repeatedly"]);
  await network.advance(60_000);
  assertEquals(await watch(members, 1), ["good: All is well"]);
});

Deno.test("shards that take a while to fail are not well, although they have a leader", async () => {
  await using cluster = clusterOf(1);
  const { network, members, watch } = cluster;
  members[0].spread(SHARDS, { start: () => network.sleep(10_000).then(() => Promise.reject(new Error("no"))) });
  await network.advance(30_000);
  assertEquals((await watch(members, 15)).filter((line) => !line.includes("without")), [
    "plain: Work has failed repeatedly",
  ]);
});

Deno.test("a slow hand-over and a crash leave the top line alone", async () => {
  await using cluster = clusterOf(3);
  const { network, members, watch } = cluster;
  const [first, ...others] = members;
  const shards = members.map((member) => {
    const stop = () => member === first && sleep(6000, [], jobHostOf(member).clock);
    return member.spread(SHARDS, { start() {}, stop }, { patience: 10_000 });
  });
  await network.advance(20_000);
  assertEquals(shards[0].owned().length, 2);
  void first.update({ eligible: false });
  assertEquals(await watch(members, 8), ["plain: m leads", "good: All is well"]);
  await first.update({ eligible: true });
  await network.advance(20_000);
  await network.crash(first);
  assertEquals(await watch(others, 5), ["good: All is well"]);
});

Deno.test("the election of a cordoned member counts until it withdraws, and that of a job never", async () => {
  await using cluster = clusterOf(1);
  const { network, members: [member], watch } = cluster;
  schedule(member, "yearly", "0 3 29 2 *", () => {}, { store: new LoggedStore() });
  const feed = member.election("feed");
  assertEquals(await watch([member], 5), ["good: All is well"]);
  void member.update({ eligible: false });
  assertEquals(await watch([member], 5), ["plain: m leads", "plain: 1 election without a leader"]);
  await Promise.all([feed.withdraw(), network.advance(100)]);
  assertEquals(await topLineOf(member), "plain: m leads");
});

const WORK = {
  "a loop": (member) => void member.whileLeading(() => {}).catch(() => {}),
  "a task": (member) => void member.lead(() => {}).catch(() => {}),
  "a route": (member) => onLeader(member, () => new Response()),
  "an election": (member) => member.election("feed"),
  "a shard": (member) => member.spread(["a"], { start() {} }),
  "a schedule": (member) => schedule(member, "yearly", "0 3 29 2 *", () => {}),
};

for (const [name, declare] of Object.entries(WORK)) {
  Deno.test(`a member says only who leads, unless it has ${name} and is eligible`, async () => {
    await using fake = new FakeDemocracy({ logger: quiet });
    const lines = [await topLineOf(fake)];
    declare(fake);
    lines.push(await topLineOf(fake));
    await fake.update({ eligible: false });
    lines.push(await topLineOf(fake));
    assertEquals(lines, ["plain: m leads", "good: All is well", "plain: m leads"]);
  });
}
