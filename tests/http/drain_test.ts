/** What `drain` does with the leads, and when it closes the servers, in virtual time. */

import { assert, assertAlmostEquals, assertEquals, assertMatch, assertStrictEquals, assertThrows } from "@std/assert";
import { EventEmitter } from "node:events";
import { drain, leadOf, onLeader } from "../../src/http/mod.ts";
import { schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { collecting } from "../../support/harness/logged.ts";
import { leaders } from "../../support/harness/members.ts";
import { timeToClose } from "./time_to_close.ts";

/** Returns members that have elected, the leader first. */
async function elected(network, count, options, prepare = () => {}) {
  const members = network.cluster(count, options);
  members.forEach(prepare);
  await network.advance(6000);
  return members.toSorted((one, other) => other.isLeader() - one.isLeader());
}

/** Runs a request of `ms` on the leader. Resolves to whether it has kept its lead. */
async function serve(network, leader, ms) {
  const handler = onLeader(leader, async (request) => {
    await network.sleep(ms);
    return new Response(null, { status: leadOf(request).signal.aborted ? 500 : 200 });
  });
  return (await handler(new Request("http://shop.test/"))).ok;
}

Deno.test("a lone replica is unready at once, and leads until it closes after the delay", async () => {
  await using network = memoryNetwork();
  const [member] = await elected(network, 1);
  assert(member.isReady());
  const [served, time] = [serve(network, member, 2900), timeToClose(network, member)];
  assert(!member.isReady());
  assertEquals([await time, await served, member.isLeader()], [3000, true, false]);
});

Deno.test("the delay counts from the end of a slow hand-over, within half of the time that is left", async () => {
  for (const [options, expected] of [[{}, 6500], [{ delay: 500 }, 4000], [{ timeLimit: 7000 }, 5000]]) {
    await using network = memoryNetwork();
    const [leader, ...followers] = await elected(network, 3, { patience: 4000 });
    const served = serve(network, leader, 3500);
    assertAlmostEquals(await timeToClose(network, leader, options), expected, 100);
    assertEquals([await served, leaders(followers).length], [true, 1]);
  }
});

Deno.test("the only eligible member finishes a request that outlasts its patience", async () => {
  await using network = memoryNetwork();
  const [leader] = await elected(network, 3, (index) => ({ eligible: index === 0 }));
  const served = serve(network, leader, 8000);
  await drain(leader, { shutdown: () => served });
  assert(await served);
});

Deno.test("a leader with a closed port serves a request that was in earlier middleware, and then resigns", async () => {
  await using network = memoryNetwork();
  const [leader] = await elected(network, 3, (index) => ({ eligible: index === 0 }));
  void serve(network, leader, 1);
  void drain(leader, { shutdown: () => network.sleep(5000) });
  await network.advance(3300);
  assert(leader.isLeader());
  const served = serve(network, leader, 2000);
  await network.advance(2100);
  assertEquals([await served, leader.isLeader()], [true, false]);
  await drain(leader, []);
});

Deno.test("without routes for the leader, replicas that stop together have a leader until their requests end", async () => {
  await using network = memoryNetwork();
  const members = await elected(network, 3);
  const drains = members.map((member) => drain(member, { shutdown: () => network.sleep(6000) }));
  await network.advance(8000);
  assertEquals(leaders(members).length, 1);
  await Promise.all(drains);
});

for (const [count, stopped] of [[2, 2], [3, 3], [3, 2]]) {
  Deno.test(`when ${stopped} of ${count} replicas drain together, one leads, and one that stays if any`, async () => {
    for (const gap of [0, 5, 100]) {
      await using network = memoryNetwork();
      const members = await elected(network, count, {}, (member) => member.election("orders"));
      for (const member of members.slice(0, stopped)) {
        void drain(member, []);
        if (gap > 0) await network.advance(gap);
      }
      await network.advance(2900 - stopped * gap);
      const able = stopped === count ? members : members.slice(stopped);
      assertEquals([able, able.map((each) => each.election("orders"))].map((each) => leaders(each).length), [1, 1]);
    }
  });
}

Deno.test("a member that begins to drain while the leader hands over to it still takes the lead", async () => {
  await using network = memoryNetwork();
  const members = await elected(network, 2, { patience: 4000, timeout: 4000, interval: 200 });
  void serve(network, members[0], 2000);
  for (const member of members) {
    void drain(member, []);
    await network.advance(1250);
  }
  assertEquals(leaders(members).length, 1);
});

Deno.test("beside a successor, a member gives up its shards at once, and begins no job and no new lead", async () => {
  await using network = memoryNetwork();
  const [store, names, runners] = [network.witness(), [..."abcdefgh"], []];
  const [stopping, other] = await elected(network, 2, {}, (member) => {
    member.spread(names, { start() {}, stop() {} });
    for (const name of names) schedule(member, name, "8 * * * * *", () => runners.push(member.id), { store });
  });
  const leadersOf = (names) => new Set(names.map((name) => other.elections()[name]?.id));
  assertEquals(leadersOf(names).size, 2);
  void drain(stopping, []);
  await network.advance(400);
  assertEquals(leadersOf(names), new Set([other.id]));
  let wins = 0;
  for (const name of names) {
    stopping.election(`late ${name}`).on("elected", () => wins++);
    other.election(`late ${name}`);
  }
  await network.advance(2500);
  assertEquals([wins, runners], [0, names.map(() => other.id)]);
});

Deno.test("a running job's patience counts from the call, and does not keep the port open", async () => {
  for (const count of [1, 2]) {
    await using network = memoryNetwork();
    const [member] = await elected(network, count);
    let abortedAt;
    const work = ({ signal }) => new Promise((end) => signal.onabort = () => end(abortedAt = network.now));
    schedule(member, "report", "@every 1s", work, { store: network.witness(), patience: 8000 });
    await network.advance(5000);
    const start = network.now;
    assertAlmostEquals(await timeToClose(network, member), 3000, 300);
    assertAlmostEquals(abortedAt - start, 8000, 100);
  }
});

Deno.test("a fake skips the delay, and a second call returns the same promise", async () => {
  const fake = new FakeDemocracy();
  await fake.elect();
  const drained = drain(fake, [], { delay: 600_000 });
  assertStrictEquals(drain(fake, []), drained);
  await drained;
  assert(!fake.isLeader());
});

Deno.test("a member that has closed first gets a warning, as do connections that outlast the time limit", async () => {
  const [warnings, stops] = [[], []];
  const fake = new FakeDemocracy({ logger: collecting(warnings, ["warn"]) });
  await fake.close();
  const hanging = { pendingRequests: 1, stop: (isForced) => new Promise(() => stops.push(isForced)) };
  await drain(fake, hanging, { timeLimit: 10 });
  assertMatch(warnings.join("\n"), /^.*signals: \[\].*\n.*"timeLimit" of 10 ms.*$/u);
  assertEquals(stops, [undefined, true]);
});

Deno.test("a wrong argument is named, and begins no drain", async () => {
  await using fake = new FakeDemocracy();
  await fake.elect();
  for (const app of [() => {}, new EventEmitter(), { close() {} }, undefined, [null]]) {
    assertThrows(() => drain(fake, app), TypeError, "app.listen() or Fastify's app.server");
  }
  assertThrows(() => drain(fake.election("a"), []), TypeError, "a Democracy");
  assertThrows(() => drain(fake, [], { pause: 1 }), TypeError, '"pause"');
  assertThrows(() => drain(fake, [], { delay: "3s" }), TypeError, '"delay"');
  assertThrows(() => drain(fake, [], { timeLimit: -1 }), RangeError, '"timeLimit"');
  assert(fake.isReady());
});
