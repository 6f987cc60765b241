import { assert, assertEquals, assertRejects } from "@std/assert";
import { ClosedError, type Democracy, HandOverError } from "../../mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { attach } from "../../src/view/mod.ts";

function record(member: Democracy): string[] {
  const events: string[] = [];
  member.on("elected", () => events.push(`elected, leads: ${member.isLeader()}`));
  member.on("resigned", ({ reason }) => events.push(`resigned ${reason}, leads: ${member.isLeader()}`));
  member.on("leader", (leader) => events.push(`leader ${leader?.id}`));
  return events;
}

const ENDINGS: Record<string, (member: Democracy) => unknown> = {
  "resign()": (member) => member.resign(),
  "close()": (member) => member.close(),
  "update({ eligible: false })": (member) => member.update({ eligible: false }),
  "failed work": (member) => assertRejects(() => member.lead(() => Promise.reject(new Error("boom")))),
};

for (const [name, end] of Object.entries(ENDINGS)) {
  Deno.test(`the fake raises the events of a real member on ${name}`, async () => {
    await using network = memoryNetwork();
    const real = network.cluster(1, { id: "self" })[0]!;
    const fake = new FakeDemocracy();
    const [expected, events] = [record(real), record(fake)];
    await network.until(() => real.isLeader());
    await fake.elect();
    await Promise.all([end(real), end(fake)]);
    await network.advance(0);
    assertEquals([events.length, events], [4, expected]);
  });
}

Deno.test("work starts and stops by hand, under growing tokens", async () => {
  const fake = new FakeDemocracy({ timeout: 3000 });
  const view = attach(fake.share());
  const log: unknown[] = [];
  void fake.whileLeading(async ({ token, signal }) => {
    log.push(token);
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    log.push(signal.reason.message);
  });
  assertEquals([await fake.elect(), await fake.elect(), view.token, fake.remaining()], [1, 1, 1, 3000]);
  await fake.lose({ reason: "stalled" });
  assertEquals([fake.token, view.token, fake.leader()], [null, null, null]);
  await fake.elect();
  assertEquals(log, [1, "Lost the lead (token 1): stalled", 2]);
});

Deno.test("peers come, lead and go", async () => {
  const fake = new FakeDemocracy();
  await fake.addPeer("beta", { weight: 5 });
  await fake.addPeer("gamma", { eligible: false });
  assertEquals([fake.nodes().beta?.weight, fake.quorum().needed, fake.isReady()], [5, 2, true]);
  await fake.elect();
  for (const to of ["gamma", "self", "nobody"]) await assertRejects(() => fake.resign({ to }), HandOverError);
  assert(fake.isLeader(), "a refused hand-over leaves the lead where it is");
  await fake.resign({ to: "beta" });
  assertEquals([fake.isLeader(), fake.leader()?.id], [false, "beta"]);
  await fake.removePeer("beta");
  assertEquals([fake.leader(), Object.keys(fake.nodes())], [null, ["gamma", "self"]]);
});

Deno.test("updates of the member and of peers show in leader() and in events", async () => {
  const fake = new FakeDemocracy({ metadata: { url: "a" } });
  const updates: unknown[] = [];
  fake.on("updated", ({ id, weight, metadata }) => updates.push([id, weight, metadata?.url]));
  await fake.update({ weight: 3 });
  await fake.update({ weight: 3 });
  await fake.update({ metadata: null });
  await fake.addPeer("beta", { metadata: { url: "b" } });
  await fake.elect({ id: "beta" });
  assertEquals(fake.leader()?.metadata?.url, "b");
  await fake.updatePeer("beta", { metadata: { url: "c" } });
  assertEquals(fake.leader()?.metadata?.url, "c");
  assertEquals(updates, [["self", 3, "a"], ["self", 3, undefined], ["beta", 1, "c"]]);
  await fake.updatePeer("beta", { eligible: false });
  assertEquals(fake.leader(), null);
});

Deno.test("named elections and shards are decided one by one, without settling", async () => {
  const fake = new FakeDemocracy();
  const log: string[] = [];
  const invoices = fake.election("invoices", { settle: 500 });
  void invoices.lead(() => log.push("invoices"));
  fake.spread(["a", "b"], { start: ({ name }) => log.push(`+${name}`), stop: ({ name }) => log.push(`-${name}`) }, {
    settle: 500,
  });
  await fake.elect({ election: "invoices" });
  await fake.elect({ election: "b" });
  assertEquals([fake.isLeader(), invoices.isLeader()], [false, true]);
  await invoices.withdraw();
  await assertRejects(() => fake.elect({ election: "invoices" }), RangeError, "is not a candidate");
  await fake.close();
  assertEquals(log, ["invoices", "+b", "-b"]);
});

Deno.test("messages are recorded and delivered; a channel needs a subscription", async () => {
  const fake = new FakeDemocracy();
  await fake.addPeer("beta");
  fake.on("news", (data, from) => fake.send("thanks", [data, from.id]));
  await fake.receive("news", 1, { from: "beta", channel: true });
  fake.subscribe("news");
  await fake.receive("news", 2, { from: "beta", channel: true });
  assertEquals(fake.sent, [{ name: "thanks", data: [2, "beta"], channel: false }]);
});

Deno.test("the fake refuses what cannot happen", async () => {
  const fake = new FakeDemocracy({ eligible: false });
  await assertRejects(() => fake.elect(), RangeError, "not eligible");
  await assertRejects(() => fake.elect("beta" as never), TypeError, '"beta"');
  await assertRejects(() => fake.addPeer("self"), RangeError, "has that id");
  await assertRejects(() => fake.removePeer("beta"), RangeError, "no such peer");
  await fake.close();
  await assertRejects(() => fake.elect(), ClosedError);
});

Deno.test("a fake never calls its witness, and the test decides quorum().witness", async () => {
  const witness = memoryNetwork().witness();
  const fake = new FakeDemocracy({ witness, outage: 60_000, patient: true });
  await fake.elect();
  const healthy = fake.quorum().witness!;
  assertEquals([healthy.isAway, healthy.lastsUntil! - healthy.lastContact!], [false, 50_700]);
  assertEquals(fake.nodes()["self"]?.voter, true);
  await fake.updateWitness({ isAway: true, error: "refused", version: undefined });
  await fake.addPeer("beta");
  assertEquals(fake.quorum().witness, { ...healthy, isAway: true, error: "refused" });
  assert(fake.isLeader());
  await assertRejects(() => fake.updateWitness({ away: true } as never), TypeError, 'no field "away"');
  await assertRejects(() => fake.updateWitness({ isAway: null } as never), TypeError, '"isAway" must be a boolean');
  await assertRejects(() => new FakeDemocracy().updateWitness({}), TypeError, '"witness" is not set');
  await fake.close();
  assertEquals([witness.reads, witness.writes], [0, 0]);
});
