import { assert, assertEquals } from "@std/assert";
import { createMember, leaderOf, peersOf, step } from "../../src/core/step.ts";
import type { MemberConfig, Ranking } from "../../src/core/input.ts";
import type { Message } from "../../src/core/message/message.ts";
import { Cluster } from "./cluster.ts";
import { configOf, EPOCH } from "./harness.ts";

const { interval, timeout } = configOf(1);
const json = (url: string): string => JSON.stringify({ url });

/** A cluster that m1 leads; the metadata of member n is `{ url: "un" }`. */
function settled(size: number, common: Partial<MemberConfig> = {}): Cluster {
  const configs = Array.from({ length: size }, (_, index) => ({ weight: -index, metadata: json(`u${index + 1}`) }));
  const cluster = new Cluster(configs, common);
  cluster.start();
  cluster.runUntil(() => cluster.leaders[0] === "m1", 2 * timeout);
  cluster.run(interval);
  return cluster;
}

function seen(cluster: Cluster, by: number, id: string) {
  return peersOf(cluster.state(by)).find((peer) => peer.id === id);
}

function enterAll(cluster: Cluster, terms: Ranking): void {
  for (const n of [1, 2, 3]) {
    cluster.command(n, { kind: "enter", election: "job", ...terms });
    awaitJob(cluster, 1, timeout);
    cluster.run(interval);
  }
}

function awaitJob(cluster: Cluster, n: number, ms: number): void {
  cluster.runUntil(() => cluster.leadersOf("job")[0] === n, ms);
}

function concernsMetadata(message: Message): boolean {
  return message.kind === "metadata-query" || JSON.stringify(message).includes("url");
}

Deno.test("update: ten members know of it within two intervals", () => {
  const cluster = settled(10);
  cluster.command(1, { kind: "update", weight: 7, metadata: json("new") });
  cluster.run(2 * interval);
  for (let n = 2; n <= 10; n++) {
    assertEquals(seen(cluster, n, "m1")?.weight, 7, `m1's weight at m${n}`);
    assertEquals(leaderOf(cluster.state(n))?.metadata, { url: "new" }, `the leader's metadata at m${n}`);
  }
});

Deno.test("metadata: the steady state neither sends it nor asks for it", () => {
  const cluster = settled(3);
  cluster.run(2 * timeout);
  const sent: Message[] = [];
  cluster.onSend = (_from, _to, message) => void sent.push(message);
  cluster.run(11 * timeout);
  assert(sent.some(({ kind }) => kind === "page"), "the run includes a routine pass of anti-entropy");
  assertEquals(sent.filter(concernsMetadata), []);
});

Deno.test("metadata: a member that missed every rumor asks for it", () => {
  const cluster = settled(2);
  let losses = 8;
  cluster.onSend = (_from, _to, message) => {
    const isLost = JSON.stringify(message).includes("url") && losses-- > 0;
    cluster.passes = () => !isLost;
  };
  cluster.command(2, { kind: "update", metadata: json("new") });
  cluster.runUntil(() => seen(cluster, 1, "m2")?.metadata?.url === "new", 2 * timeout);
  assert(losses < 0, "all rumors and the first answers were lost");
});

Deno.test("metadata: it returns with a removed member, and does not pass to the next process", () => {
  const cluster = settled(2);
  cluster.cut(1, 2);
  cluster.runUntil(() => !seen(cluster, 1, "m2") && !seen(cluster, 2, "m1"), 8 * timeout);
  cluster.command(1, { kind: "update", metadata: json("meanwhile") });
  cluster.heal();
  cluster.runUntil(() => seen(cluster, 1, "m2") !== undefined, timeout);
  assertEquals(seen(cluster, 1, "m2")?.metadata, { url: "u2" }, "m2's metadata as m1 adds it again");
  cluster.runUntil(() => seen(cluster, 2, "m1")?.metadata?.url === "meanwhile", timeout);
  cluster.reconfigure(2, { metadata: undefined });
  cluster.start(2);
  cluster.run(2 * interval);
  assertEquals(seen(cluster, 1, "m2")!.metadata, undefined, "the metadata of m2's new process at m1");
});

Deno.test("metadata: a member with small datagrams learns it, and passes rumors on without it", () => {
  const url = "x".repeat(500);
  const cluster = new Cluster([{ metadata: json(url), rumorBytes: 700 }, { rumorBytes: 200 }]);
  cluster.start();
  cluster.run(2 * timeout);
  assertEquals(seen(cluster, 2, "m1")?.metadata, { url });
  assertEquals(cluster.state(2).membership.broadcasts.size, 0, "rumors stuck at m2");
});

Deno.test("update: an ineligible member hands over, stays out, and gets its leads back afterwards", () => {
  const cluster = settled(3, { preemptAfter: 0 });
  enterAll(cluster, { byWeight: true, rebalances: true });
  cluster.command(1, { kind: "update", eligible: false });
  for (const ms of [10, 4 * timeout]) {
    cluster.run(ms);
    assertEquals([cluster.leaders, cluster.leadersOf("job")], [["m2"], [2]], `the leaders after ${ms} ms`);
  }
  cluster.command(1, { kind: "update", eligible: true });
  awaitJob(cluster, 1, 2 * timeout);
  assertEquals(cluster.leaders, ["m1"]);
});

Deno.test("update: weights move leads that rebalance, however often they change", () => {
  const cluster = settled(3);
  enterAll(cluster, { byWeight: true, rebalances: true });
  cluster.run(3 * timeout);
  cluster.command(1, { kind: "update", weight: -9 });
  awaitJob(cluster, 2, 2 * timeout);
  for (let weight = 1; weight <= 6; weight++) {
    cluster.command(3, { kind: "update", weight });
    cluster.run(timeout / 2);
  }
  assertEquals([cluster.leaders, cluster.leadersOf("job")], [["m1"], [3]], "the leaders: default, and of the job");
});

Deno.test("update: an ineligible member keeps a shard until the application gives it away", () => {
  const cluster = settled(3);
  enterAll(cluster, { byWeight: true, rebalances: true });
  cluster.command(1, { kind: "update", eligible: false, keep: ["job"] });
  cluster.run(2 * timeout);
  assertEquals(cluster.leadersOf("job"), [1]);
  cluster.command(1, { kind: "resign", election: "job" });
  awaitJob(cluster, 2, interval);
});

Deno.test('an update does not elect a member with quorum "none" before it knows its peers', () => {
  const member = createMember(configOf(1, { quorum: "none" }), { now: 0, wall: EPOCH });
  const later = { now: timeout, wall: EPOCH + timeout };
  step(member, { kind: "tick", now: timeout - 1, wall: later.wall - 1 });
  step(member, { kind: "update", weight: 7, ...later });
  const end = { now: later.now + interval, wall: later.wall + interval };
  step(member, { kind: "tick", ...end });
  assertEquals(leaderOf(member), undefined, "the leader before discovery has answered");
  step(member, { kind: "peers", addresses: [], clusterSize: 1, ...end });
  assertEquals(leaderOf(member)?.id, "m1", "the leader afterwards");
});
