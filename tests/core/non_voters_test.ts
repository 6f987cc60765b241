/** Tests members that do not vote, or no longer do. */

import { assertEquals } from "@std/assert";
import { Cluster } from "./cluster.ts";
import { addressOf, INTERVAL, TIMEOUT } from "./harness.ts";
import { DEFAULTS } from "../../src/base/limits.ts";

/** Gives m1 to m4 a list that omits its receiver. */
function list(cluster: Cluster, members: readonly number[], voters: readonly number[]): void {
  for (const n of [1, 2, 3, 4]) {
    const addresses = members.filter((other) => other !== n).map(addressOf);
    cluster.command(n, { kind: "peers", addresses, voters: voters.map(addressOf), clusterSize: voters.length });
  }
}

/** Returns four voters led by m4, whose own list names it only as a voter. */
function ledByFourth(): Cluster {
  const cluster = new Cluster([1, 2, 3, 4].map((weight) => ({ weight })), {
    voters: [1, 2, 3, 4],
    preemptAfter: TIMEOUT,
  });
  cluster.reconfigure(4, {}, [1, 2, 3]);
  cluster.start();
  cluster.run(4 * TIMEOUT);
  assertEquals(cluster.leaders, ["m4"]);
  return cluster;
}

/** Runs for ten timeouts, and returns m4's changes between delisted (true) and listed. */
function listings(cluster: Cluster): boolean[] {
  const changes: boolean[] = [];
  for (let ms = 0; ms < 10 * TIMEOUT; ms += INTERVAL) {
    const { isDelisted } = cluster.state(4).membership.listing;
    if (isDelisted !== (changes.at(-1) ?? false)) changes.push(isDelisted);
    cluster.run(INTERVAL);
  }
  return changes;
}

Deno.test("a member that loses only its vote may lead again, though its own list does not name it", () => {
  const cluster = ledByFourth();
  list(cluster, [1, 2, 3, 4], [1, 2, 3]);
  assertEquals([listings(cluster), cluster.leaders], [[true, false], ["m4"]]);
});

Deno.test("a removed member stays out, though its own list is that of one that lost only its vote", () => {
  const cluster = ledByFourth();
  list(cluster, [1, 2, 3], [1, 2, 3]);
  assertEquals([listings(cluster), cluster.leaders], [[true], ["m3"]]);
});

for (const [who, voters] of [["a non-voter", [1, 2]], ["a member that the others do not list", undefined]] as const) {
  Deno.test(`the default drift allowance does not make ${who} forget a leader whose ping is late`, () => {
    const timings = { timeout: 3 * INTERVAL, drift: DEFAULTS.drift };
    const cluster = new Cluster([{ weight: 3 }, {}, { eligible: false }], { voters, sealed: true, ...timings });
    if (voters === undefined) { for (const n of [1, 2]) cluster.reconfigure(n, {}, [1, 2]); }
    cluster.start();
    cluster.run(4 * TIMEOUT);
    const before = cluster.now;
    for (let late = 0; late < 40; late++) {
      cluster.pause(1, 0.65 * INTERVAL);
      cluster.run(3.1 * INTERVAL);
    }
    assertEquals([cluster.leaders, cluster.since(before)], [["m1"], []]);
  });
}
