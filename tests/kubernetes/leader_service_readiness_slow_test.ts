import { assertEquals, assertRejects } from "@std/assert";
import { HandOverError } from "../../mod.ts";
import { DEFAULTS } from "../../src/base/limits.ts";
import { LeadHold } from "../../src/cli/exec/member/lead_hold.ts";
import { CLEANS_UP, linuxTest, Trial } from "../cli/trial.ts";
import { READY, TERMINATING, UNREADY, VirtualPods } from "./virtual_pods.ts";

/** Too short for a last resort to stand, in virtual ms. */
const AT_ONCE = DEFAULTS.timeout / 2;

async function assertLeadsAtOnce(pods: VirtualPods, name: string): Promise<void> {
  await pods.network.advance(AT_ONCE);
  assertEquals(pods.leader(), name);
}

/** Expects that these pods have led, in this order, and that the last one stays. */
async function assertLeaders(pods: VirtualPods, ...names: string[]): Promise<void> {
  await pods.settle();
  assertEquals([pods.leaders, pods.leader()], [names, names.at(-1)]);
}

Deno.test("a pod that has never been ready is passed over, until it is ready", async () => {
  await using pods = await VirtualPods.start({ b: READY, c: READY, d: READY });
  await pods.add({ a: UNREADY });
  await assertRejects(() => pods.members.b.resign({ to: "a" }), HandOverError, "not eligible");
  await pods.members.b.resign();
  await assertLeadsAtOnce(pods, "c");
  await pods.routedTo("c");
  await pods.settle();
  await pods.crash("c");
  await assertLeaders(pods, "b", "c", "b");
  await pods.set({ a: READY });
  await assertLeaders(pods, "b", "c", "b");
  await pods.members.b.resign();
  await assertLeadsAtOnce(pods, "a");
});

Deno.test("a terminating leader hands over to a ready pod, whether or not its own probe still passes", async () => {
  await using pods = await VirtualPods.start({ a: READY, b: UNREADY, c: READY, d: READY });
  await pods.set({ a: TERMINATING });
  await assertLeadsAtOnce(pods, "c");
  await pods.routedTo("c");
  await pods.set({ c: { serving: false, terminating: true } });
  await assertLeadsAtOnce(pods, "d");
  await assertLeaders(pods, "a", "c", "d");
});

Deno.test("a terminating leader stays until another pod is ready and not terminating", async () => {
  await using pods = await VirtualPods.start({ a: READY, b: READY, c: UNREADY });
  await pods.set({ a: TERMINATING, b: TERMINATING });
  await assertLeaders(pods, "a");
  await pods.set({ c: READY });
  await assertLeadsAtOnce(pods, "c");
});

Deno.test("a first start has a leader before any pod is ready, and then keeps the first that is", async () => {
  await using pods = await VirtualPods.start({ a: UNREADY, b: UNREADY, c: UNREADY });
  await assertLeaders(pods, "a");
  await pods.set({ c: READY });
  await assertLeadsAtOnce(pods, "c");
  const leaders = [...pods.leaders];
  await pods.set({ a: READY, b: READY });
  await assertLeaders(pods, ...leaders);
});

Deno.test("a lone pod leads while it is unready, and while it terminates", async () => {
  await using pods = await VirtualPods.start({ a: UNREADY });
  await assertLeaders(pods, "a");
  await pods.set({ a: TERMINATING });
  await assertLeaders(pods, "a");
});

Deno.test("an application that is ready only while it leads keeps its leader, and hands over at once", async () => {
  await using pods = await VirtualPods.start({ a: UNREADY, b: UNREADY, c: UNREADY });
  await pods.set({ a: READY });
  await assertLeaders(pods, "a");
  await pods.set({ a: TERMINATING });
  await assertLeaders(pods, "a");
  await pods.members.a.resign();
  await assertLeadsAtOnce(pods, "b");
  await pods.set({ b: READY });
  await assertLeaders(pods, "a", "b");
});

Deno.test("a dead pod that is still listed as ready does not keep the others from leading", async () => {
  await using pods = await VirtualPods.start({ a: READY, b: UNREADY, c: UNREADY });
  await pods.crash("a");
  await pods.settle();
  const next = pods.leader()!;
  await assertLeaders(pods, "a", next);
  await pods.routedTo(next);
});

Deno.test("while the API server is away, the lead stays, and a last resort can take it over", async () => {
  await using pods = await VirtualPods.start({ a: READY, b: UNREADY, c: UNREADY });
  await pods.api.stop();
  await assertLeaders(pods, "a");
  await pods.crash("a");
  await pods.settle();
  await assertLeaders(pods, "a", pods.leader()!);
});

Deno.test("a pod that has been ready keeps the lead when it fails its probe", async () => {
  await using pods = await VirtualPods.start({ a: READY, b: READY, c: READY });
  await pods.set({ a: UNREADY });
  await assertLeaders(pods, "a");
});

for (const [what, conditions] of Object.entries({ stuck: UNREADY, terminating: TERMINATING })) {
  Deno.test(`a heavier pod that is ${what} does not preempt a leader that fails its probe`, async () => {
    await using pods = await VirtualPods.start({ b: READY }, { preempt: true });
    await pods.add({ a: conditions });
    await pods.set({ b: UNREADY });
    await assertLeaders(pods, "b");
    await pods.set({ b: TERMINATING });
    await assertLeaders(pods, "b", "a");
  });
}

for (const [what, conditions] of Object.entries({ starting: UNREADY, terminating: TERMINATING })) {
  linuxTest(`under exec, a pod that is ${what} keeps the lead until its command has ended`, async () => {
    await using trial = new Trial(CLEANS_UP);
    await trial.logs("on");
    await using pods = await VirtualPods.start({ a: UNREADY, b: UNREADY }, { holds: { a: trial.hold } });
    await pods.set({ a: conditions, b: READY });
    await assertLeaders(pods, "a");
    trial.signals.receive("SIGTERM");
    await trial.logs("on TERM");
    await assertLeaders(pods, "a");
    await pods.routedTo("a");
    await trial.finishesWith(0, "on TERM");
    await assertLeaders(pods, "a", "b");
  });

  Deno.test(`under exec, a pod that is ${what} is a last resort until its command runs`, async () => {
    const hold = new LeadHold();
    await using pods = await VirtualPods.start({ b: READY }, { holds: { a: hold } });
    await pods.add({ a: conditions });
    await assertRejects(() => pods.members.b.resign({ to: "a" }), HandOverError, "not eligible");
    await pods.members.b.update({ eligible: false });
    await assertLeaders(pods, "b", "a");
    await hold.during(async () => {
      await pods.members.b.update({ eligible: true });
      await assertLeaders(pods, "b", "a");
    });
  });
}

Deno.test("resign({ to }) reaches a pod that fails its probe", async () => {
  await using pods = await VirtualPods.start({ a: READY, b: READY, c: READY });
  await pods.set({ c: UNREADY });
  await pods.settle();
  await pods.members.a.resign({ to: "c" });
  await assertLeaders(pods, "a", "c");
});

Deno.test("a named election does not go by the conditions", async () => {
  await using pods = await VirtualPods.start({ a: READY, b: READY, c: UNREADY });
  const [a, , c] = Object.values(pods.members).map((member) => member.election("db", { rank: "weight" }));
  await pods.settle();
  await pods.set({ a: TERMINATING });
  await assertLeaders(pods, "a", "b");
  assertEquals(a.isLeader(), true);
  await a.resign({ to: "c" });
  await pods.settle();
  assertEquals(c.isLeader(), true);
});

Deno.test("nothing changes without the leader's Service, or without conditions", async (t) => {
  for (const options of [{ leaderService: false }, { discovery: "endpoints" }] as const) {
    await t.step(JSON.stringify(options), async () => {
      await using pods = await VirtualPods.start({ a: UNREADY, b: READY, c: READY }, options);
      await pods.set({ a: TERMINATING });
      await assertLeaders(pods, "a");
    });
  }
  await t.step("an endpoint without the condition serving", async () => {
    await using pods = await VirtualPods.start({ a: {}, b: READY, c: READY });
    await assertLeaders(pods, "a");
  });
});
