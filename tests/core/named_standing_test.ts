/** When a member stands in a named election, and whether it keeps what it wins. */

import { assertEquals } from "@std/assert";
import { Cluster } from "./cluster.ts";
import { INTERVAL, TIMEOUT } from "./harness.ts";

const ENTER = { kind: "enter", election: "job", byWeight: true, rebalances: true } as const;

/** Three members, of which m1 is the heaviest and leads the default election. */
function started(): Cluster {
  const cluster = new Cluster([3, 2, 1].map((weight) => ({ weight })));
  cluster.start();
  cluster.run(3 * TIMEOUT);
  assertEquals(cluster.leaders, ["m1"]);
  return cluster;
}

Deno.test("a member that stands aside in the default election wins a named one", () => {
  const cluster = started();
  cluster.command(1, { kind: "resign", aside: 10 * TIMEOUT });
  cluster.command(1, ENTER);
  cluster.run(TIMEOUT);
  assertEquals([cluster.leaders, cluster.leadersOf("job")], [["m2"], [1]]);
});

for (const [kind, entry] of Object.entries({ election: ENTER, shard: { ...ENTER, isShard: true } })) {
  Deno.test(`members that enter a new ${kind} at one moment settle their split vote within two intervals`, () => {
    const cluster = started();
    const claimants = new Set<number>();
    cluster.onSend = (from, _to, { kind }) => void (kind === "claims" && claimants.add(from));
    for (const n of [1, 2, 3]) cluster.command(n, entry);
    cluster.run(2 * INTERVAL);
    assertEquals([claimants.size, cluster.leadersOf("job").length], [3, 1]);
  });
}

Deno.test("a lead that was won out of turn moves to the member that ranks first", () => {
  const cluster = started();
  let muted = [1, 2];
  let hasClaims = false;
  cluster.onSend = (_from, _to, { request }) => hasClaims = request?.claims.length > 0;
  cluster.passes = (from) => !(hasClaims && muted.includes(from));
  for (const n of muted) cluster.command(n, ENTER);
  // Entering also schedules a rebalance, which must be over before the win.
  cluster.run(3 * TIMEOUT);
  muted = [1];
  cluster.runUntil(() => cluster.leadersOf("job").includes(2), 10 * TIMEOUT);
  muted = [];
  cluster.run(3 * TIMEOUT);
  assertEquals(cluster.leadersOf("job"), [1]);
});

Deno.test("the backoff after lost claims ends once the heartbeats are steady", () => {
  for (const timeouts of [20, 30, 40]) {
    const cluster = started();
    let isClaim = false;
    cluster.onSend = (_from, _to, { kind }) => isClaim = kind === "claims";
    cluster.passes = () => !isClaim;
    cluster.command(1, ENTER);
    cluster.run(timeouts * TIMEOUT);
    cluster.passes = () => true;
    cluster.runUntil(() => cluster.leadersOf("job").length === 1, 3 * TIMEOUT);
  }
});
