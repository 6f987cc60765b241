/** Tests pods that join or leave before discovery reports it. */

import { assert, assertEquals } from "@std/assert";
import { Cluster } from "./cluster.ts";
import { addressOf, INTERVAL, TIMEOUT } from "./harness.ts";

/** Five members with a secret, of which the first three run and list each other. m1 leads. */
function threeOfFive(): Cluster {
  const cluster = new Cluster([5, 4, 3, 2, 1].map((weight) => ({ weight })), { sealed: true, clusterSize: 3 });
  for (const n of [1, 2, 3]) cluster.reconfigure(n, {}, [1, 2, 3]);
  cluster.start(1, 2, 3);
  cluster.run(3 * TIMEOUT);
  assertEquals(cluster.leaders, ["m1"]);
  return cluster;
}

function discover(cluster: Cluster, members: readonly number[], list: readonly number[]): void {
  for (const n of members) {
    cluster.reconfigure(n, {}, list);
    cluster.tell(n);
  }
}

Deno.test("members tell each other of a pod that comes and goes, without discovery", () => {
  const cluster = threeOfFive();
  cluster.block(4, 1);
  let isPinged = false;
  cluster.onSend = (from, to, { kind }) => isPinged ||= from === 1 && to === 4 && kind === "ping";
  cluster.start(4);
  cluster.runUntil(() => isPinged && cluster.since(0, "m1").includes("added m4"), 3 * TIMEOUT);
  cluster.command(4, { kind: "close" });
  cluster.runUntil(() => cluster.since(0, "m1").includes("removed m4"), 3 * TIMEOUT);
});

Deno.test("the secret makes no pod a voter, so a minority cannot grow into a second majority", () => {
  const cluster = threeOfFive();
  cluster.passes = (from, to) => from <= 2 === to <= 2;
  cluster.start(4, 5);
  cluster.run(5 * TIMEOUT);
  for (const n of [4, 5]) {
    const peer = cluster.state(3).membership.peers.get(addressOf(n));
    assert(
      peer?.alive && !cluster.state(3).context.voters.set.isVoter(peer.address),
      `m3 should know m${n}, but not as a voter`,
    );
  }
  assertEquals(cluster.leaders, ["m1"]);
});

Deno.test("delisted pods count towards the cluster's size until their successors are known", () => {
  const cluster = threeOfFive();
  for (const n of [2, 3]) cluster.crash(n);
  discover(cluster, [1], [1]);
  cluster.run(3 * TIMEOUT);
  assertEquals(cluster.leaders, [], "m1 alone is no majority of three");
  cluster.reconfigure(4, {}, [1, 4]);
  cluster.start(4);
  discover(cluster, [1], [1, 4]);
  cluster.runUntil(() => cluster.leaders.length === 1, 5 * TIMEOUT);
});

Deno.test("a leader that is scaled away hands over, whether the list shrinks before or after its signal", () => {
  for (const isListFirst of [true, false]) {
    const cluster = new Cluster([1, 2, 3, 4, 5].map((weight) => ({ weight })));
    cluster.start();
    cluster.run(3 * TIMEOUT);
    assertEquals(cluster.leaders, ["m5"]);
    const steps = [
      () => discover(cluster, [1, 2, 3], [1, 2, 3]),
      () => [5, 4].forEach((n) => cluster.command(n, { kind: "close", graceful: true })),
    ];
    for (const step of isListFirst ? steps : steps.toReversed()) {
      step();
      cluster.run(2 * INTERVAL);
      assertEquals(cluster.leaders.length, 1, `one member should lead after each step:\n${cluster.story()}`);
    }
    cluster.run(3 * TIMEOUT);
    assertEquals(cluster.leaders, ["m3"]);
    assert(!cluster.since(0).includes("resigned lease-expired"), `no lease should expire:\n${cluster.story()}`);
  }
});
