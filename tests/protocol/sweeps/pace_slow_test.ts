import { assert, assertEquals } from "@std/assert";
import { Cluster } from "../../core/cluster.ts";
import { INTERVAL, TIMEOUT } from "../../core/harness.ts";
import { candidacyIn } from "../../../src/core/election/state.ts";

/** Returns a cluster that m1 leads and whose start-up gossip has died down. The wall clocks disagree. */
function calm(size: number, timeout = TIMEOUT): Cluster {
  const configs = Array.from({ length: size }, (_, index) => ({ eligible: index === 0 }));
  const cluster = new Cluster(configs, { timeout, voters: [1, 2, 3] });
  for (let n = 1; n <= size; n++) cluster.skews.set(n, 37 * n);
  cluster.start();
  cluster.runUntil(() => cluster.leaders.length === 1, 5 * timeout);
  cluster.run(10 * INTERVAL);
  return cluster;
}

/** Returns the pings and acks that a follower sends per interval, on average. */
function rateOf(cluster: Cluster, intervals = 4): number {
  let sent = 0;
  cluster.onSend = (from, _to, { kind }) => sent += Number(from !== 1 && (kind === "ping" || kind === "ack"));
  cluster.run(intervals * INTERVAL);
  return sent / intervals / (cluster.configs.length - 1);
}

Deno.test("a follower's heartbeat doubles as its ack, and renews the lease within a round trip", () => {
  const cluster = calm(3);
  assertEquals(rateOf(cluster), 2, "datagrams of a follower among three");
  for (let ms = 0; ms < INTERVAL; ms++) {
    cluster.run(1);
    const left = candidacyIn(cluster.state(1).election)!.lease!.deadline - cluster.now;
    assert(
      left > TIMEOUT - 1.1 * INTERVAL,
      `m1 should lose one interval of its lease at most, but has ${left} ms left`,
    );
  }
});

Deno.test("the leader measures round trips without acks", () => {
  const cluster = calm(3);
  cluster.delay = 5;
  assertEquals(Math.round(rateOf(cluster, 20)), 2);
  assertEquals(Math.round(cluster.state(1).membership.roundTrips.mean), 10);
});

Deno.test("followers among ten send five datagrams an interval, and remove a crashed one within a timeout", () => {
  const cluster = calm(10);
  assertEquals(rateOf(cluster), 5);
  const from = cluster.now;
  cluster.crash(10);
  cluster.run(TIMEOUT + cluster.delay);
  assertEquals(cluster.since(from), Array(9).fill("removed m10"));
});

Deno.test("a timeout of under five intervals keeps the full pace", () => {
  assertEquals(rateOf(calm(6, 4 * INTERVAL)), 5);
});

Deno.test("a larger cluster pings less while it is calm, and at the full pace while it has news", () => {
  const cluster = calm(12);
  const before = rateOf(cluster);
  assert(before <= 5, `a calm follower should send five datagrams an interval at most, but sent ${before}`);
  cluster.crash(12);
  cluster.run(3 * INTERVAL);
  const after = rateOf(cluster, 2);
  assert(after > 8, `a follower should send about ten datagrams an interval after a crash, but sent ${after}`);
});

Deno.test("a member of a larger cluster keeps the full pace while its named elections are news", () => {
  const cluster = calm(12);
  for (let n = 2; n <= 12; n++) {
    cluster.command(n, { kind: "enter", election: "job", byWeight: false, rebalances: false });
  }
  const [early, , late] = [rateOf(cluster), rateOf(cluster), rateOf(cluster)];
  assert(
    early > 8 && late <= 5,
    `a follower should send about ten datagrams, then five, but sent ${early} and ${late}`,
  );
});

Deno.test("a new voter in a larger, calm cluster is ready within a round of pings after the others list it", () => {
  const cluster = new Cluster(Array.from({ length: 14 }, () => ({})), { voters: [1, 2, 3, 4, 5, 6] });
  const addresses = cluster.configs.map(({ address }) => address);
  const list = { kind: "peers", addresses, voters: addresses.slice(0, 7), clusterSize: 7 } as const;
  cluster.start();
  cluster.command(7, list);
  cluster.run(3 * TIMEOUT);
  assertEquals(cluster.state(7).election.ready, false, "m7's readiness before the others list it");
  for (let n = 1; n <= 14; n++) cluster.command(n, list);
  cluster.runUntil(() => cluster.state(7).election.ready, 7 * INTERVAL);
});

Deno.test("news crosses a calm cluster without waiting for heartbeats", () => {
  const cluster = calm(14);
  const knowing = (): number =>
    cluster.configs.slice(0, 13).filter((_, index) => cluster.state(index + 1).membership.suspects.size > 0).length;
  cluster.crash(14);
  cluster.runUntil(() => knowing() > 0, TIMEOUT);
  cluster.run(5 * cluster.delay);
  assert(knowing() >= 11, `nearly all of 13 members should know of the suspicion, but ${knowing()} do`);
});
