import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { AddressInUseError, type Democracy } from "../../mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";

/** Also asserts that at most one member leads. */
function leaderAmong(members: readonly Democracy[]): Democracy | undefined {
  const leaders = members.filter((member) => member.isLeader());
  assert(leaders.length <= 1, `at most one member leads, got ${leaders.map(({ id }) => id)}`);
  return leaders[0];
}

Deno.test("a partition moves the lead to the majority, without any permission", { permissions: "none" }, async () => {
  await using network = memoryNetwork();
  const members = network.cluster(3, { secret: "a secret that is long enough for anybody" });
  const first = await network.until(() => leaderAmong(members));
  const token = first.token!;
  network.partition([first]);
  await network.until(() => (leaderAmong(members)?.token ?? 0) > token);
  assertEquals([first.id, first.leader()], ["member-0", null]);
  network.heal();
  await network.until(() => first.leader()?.id === "member-1");
});

Deno.test("a crash costs a lease and close() does not; a restarted member votes again", async () => {
  await using network = memoryNetwork();
  const members = network.cluster(3, { interval: 10_000, timeout: 50_000 });
  const next = () => network.until(() => leaderAmong(members), { within: 200_000 });
  const first = await next();
  const crashedAt = network.now;
  await network.crash(first);
  const second = await next();
  assert(network.now - crashedAt >= 40_000, `the others wait for the lease, got ${network.now - crashedAt} ms`);
  members.push(network.restart(first));
  await network.advance(100_000);
  const closedAt = network.now;
  await second.close();
  await next();
  assert(network.now - closedAt < 100, `a hand-over takes a few round trips, got ${network.now - closedAt} ms`);
});

Deno.test("delay and loss apply to datagrams", async () => {
  await using network = memoryNetwork({ delay: 30 });
  const [one, other] = network.cluster(2) as [Democracy, Democracy];
  const arrivals: number[] = [];
  other.on("ciao", () => arrivals.push(network.now));
  await network.advance(2000);
  one.send("ciao");
  await network.advance(100);
  network.set({ loss: 1 });
  one.send("ciao");
  await network.advance(2000);
  assertEquals([arrivals, leaderAmong([one, other])], [[2030], undefined]);
});

Deno.test("a seed decides the whole run, back-off included", async () => {
  const run = async (seed: number): Promise<string> => {
    await using network = memoryNetwork({ seed, delay: [1, 40], loss: 0.2 });
    const leads: string[] = [];
    for (const member of network.cluster(3)) {
      void member.whileLeading(({ token }) => {
        leads.push(`${network.now} ${member.id} ${token}`);
        throw new Error("boom");
      }, { backoff: { first: 5000 } });
    }
    await network.until(() => leads.length >= 5);
    return leads.join("\n");
  };
  const first = await run(1);
  assertEquals(await run(1), first);
  assert(await run(2) !== first, "another seed gives another run");
});

Deno.test("settle, sleep and a shard's patience run on the network's clock", async () => {
  const network = memoryNetwork();
  const member = network.cluster(1, { settle: 700 })[0]!;
  const times: number[] = [];
  member.on("elected", () => times.push(network.now));
  void member.lead(() => network.sleep(50)).then(() => times.push(network.now));
  const shards = member.spread(["a"], { start() {}, stop: () => new Promise(() => {}) }, { patience: 3000 });
  await network.until(() => times.length === 2 && shards.owned().length === 1);
  assertEquals(times[1]! - times[0]!, 750);
  const closedAt = network.now;
  await network.close();
  assertEquals(network.now - closedAt, 3000);
});

Deno.test("neither tool sets a real timer", async () => {
  const real = { setTimeout, setInterval };
  let timers = 0;
  Object.assign(globalThis, { setTimeout: () => ++timers, setInterval: () => ++timers });
  try {
    await using network = memoryNetwork();
    await using fake = new FakeDemocracy();
    for (const member of [fake, ...network.cluster(2)]) void member.whileLeading(() => {});
    await fake.elect();
    await network.advance(2000);
  } finally {
    Object.assign(globalThis, real);
  }
  assertEquals(timers, 0);
});

Deno.test("the network explains mistakes", async () => {
  await using network = memoryNetwork();
  const member = network.cluster(1)[0]!;
  assertThrows(() => network.restart(member), AddressInUseError);
  assertThrows(() => network.join({ source: "127.0.0.2:1", peers: ["localhost:1"] }), TypeError, "ip:port");
  assertThrows(() => network.partition([new FakeDemocracy()]), TypeError, "member of this network");
  assertThrows(() => network.set({ loss: 5 }), RangeError, '"loss"');
  assertThrows(() => network.set({ delay: [5, 2] }), RangeError, '"delay"');
  assertThrows(() => memoryNetwork({ latency: 5 } as never), TypeError, '"latency"');
  await assertRejects(() => network.until(() => Promise.resolve(false)), TypeError, "synchronous");
  await assertRejects(() => network.until(() => false, { within: 500 }), Error, "500 virtual ms");
});
