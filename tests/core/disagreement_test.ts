/** Tests a voter and a candidate that disagree on the timeout, the voter list or the granted votes. */

import { assert, assertEquals } from "@std/assert";
import { Cluster } from "./cluster.ts";
import { INTERVAL, TIMEOUT } from "./harness.ts";

function enter(cluster: Cluster, n: number, election: string): void {
  cluster.command(n, { kind: "enter", election, byWeight: true, rebalances: false });
}

/** m3 leads everything with a long timeout, and then the other two restart with this one. */
function shortenedTo(timeout: number): Cluster {
  const cluster = new Cluster([{ weight: 1 }, { weight: 2 }, { weight: 3 }], { timeout: 2 * TIMEOUT });
  cluster.start();
  enter(cluster, 3, "job");
  cluster.runUntil(() => cluster.leaders[0] === "m3" && cluster.shares.get(3) === 1, 4 * TIMEOUT);
  for (const n of [1, 2]) {
    cluster.crash(n);
    cluster.reconfigure(n, { timeout, interval: timeout / 3, quarantine: 2 * TIMEOUT });
    cluster.start(n);
    enter(cluster, n, "job");
    cluster.run(3 * TIMEOUT);
  }
  return cluster;
}

Deno.test("a leader keeps its leads while its voters get a shorter timeout, and uses their timeout", () => {
  const cluster = shortenedTo(TIMEOUT);
  assertEquals(cluster.since(0, "m3").filter((what) => what.startsWith("resigned")), []);
  cluster.cut(3, 1);
  cluster.cut(3, 2);
  cluster.run(TIMEOUT);
  assert(!cluster.leaders.includes("m3") && cluster.shares.get(3) === 0, "m3's leases end with the voters' promises");
});

Deno.test("a leader that cannot renew the shorter lease in time makes way", () => {
  const cluster = shortenedTo(1.5 * INTERVAL);
  cluster.runUntil(() => cluster.leaders[0] === "m2" && cluster.leadersOf("job").some((n) => n < 3), 4 * TIMEOUT);
});

for (const voters of [[1, 2, 3], [1, 3]]) {
  Deno.test(`a vote whose release never arrived is freed when m2 needs it, with the voters ${voters}`, () => {
    const cluster = new Cluster([{}, {}, {}], { voters });
    cluster.start();
    for (const election of ["kept", "dropped"]) enter(cluster, 1, election);
    cluster.runUntil(() => cluster.shares.get(1) === 2, 3 * TIMEOUT);
    cluster.run(INTERVAL);
    cluster.passes = () => false;
    cluster.command(1, { kind: "withdraw", election: "dropped" });
    cluster.state(1).election.windows.clear();
    cluster.passes = () => true;
    enter(cluster, 2, "dropped");
    cluster.runUntil(() => cluster.leadersOf("dropped")[0] === 2, 5 * TIMEOUT);
    assertEquals(cluster.leadersOf("kept"), [1]);
  });
}

Deno.test("a member whose list lacks two voters cannot lead beside the leader of the full list", () => {
  const cluster = new Cluster([9, 1, 2, 3, 4].map((weight) => ({ weight })), { fixedVoters: true });
  cluster.reconfigure(1, {}, [1, 2, 3]);
  for (const a of [1, 2]) for (const b of [3, 4, 5]) cluster.cut(a, b);
  cluster.start();
  cluster.run(3 * TIMEOUT);
  assertEquals(cluster.leaders, ["m5"]);
  const warning = cluster.mismatches.find(({ what }) => what === "other-voters");
  assertEquals([warning?.by, warning?.member.id, warning?.value], ["m2", "m1", 2]);
});

Deno.test("a member whose list lacks one voter gets votes", () => {
  const cluster = new Cluster([9, 1, 2, 3].map((weight) => ({ weight })), { fixedVoters: true });
  cluster.reconfigure(1, {}, [1, 2, 3]);
  cluster.start(1, 2);
  cluster.runUntil(() => cluster.leaders[0] === "m1", 3 * TIMEOUT);
});
