/** Members with the option `state`: what they save, and what they do after a restart. */

import { assert, assertEquals, assertGreater, assertLess } from "@std/assert";
import { Cluster } from "./cluster.ts";
import { EPOCH } from "./harness.ts";
import { candidacyIn } from "../../src/core/election/state.ts";
import { isQuarantined } from "../../src/core/lease/state.ts";

const [INTERVAL, TIMEOUT] = [200, 1000];
const [HOUR, YEAR] = [3_600_000, 31_536_000_000];
const ALL = [1, 2, 3];

function enter(cluster: Cluster, n: number): void {
  cluster.command(n, { kind: "enter", election: "jobs", byWeight: true, rebalances: false });
}

function restart(cluster: Cluster, ...members: number[]): void {
  for (const n of members) {
    cluster.crash(n);
    cluster.start(n);
    enter(cluster, n);
  }
}

function started(timeout = TIMEOUT): Cluster {
  const options = { interval: INTERVAL, timeout, quarantine: timeout, storage: { saved: undefined } };
  const cluster = new Cluster([3, 2, 1].map((weight) => ({ weight })), options);
  restart(cluster, ...ALL);
  return cluster;
}

/** m1 leads the default election and "jobs". m2 is its only other voter, and m3 has promised nothing. */
function bareMajority(timeout = TIMEOUT): Cluster {
  const cluster = started(timeout);
  cluster.cut(1, 3);
  cluster.cut(2, 3);
  cluster.run(timeout + 3 * INTERVAL);
  assertEquals([cluster.leaders, cluster.leadersOf("jobs")], [["m1"], [1]], "the leaders at the start");
  return cluster;
}

/** Moves m2 to the side of m3, and waits until that side leads. The cluster throws if m1 still leads then. */
function desert(cluster: Cluster): void {
  cluster.heal();
  cluster.cut(1, 2);
  cluster.cut(1, 3);
  const hasMoved = () => cluster.leaders.some((id) => id !== "m1") && cluster.leadersOf("jobs").some((n) => n !== 1);
  cluster.runUntil(hasMoved, 5 * TIMEOUT);
}

const withholds = (cluster: Cluster, n: number): boolean => isQuarantined(cluster.state(n).lease);

Deno.test("state: a leader keeps its leads while its only other voter restarts, and renewals write nothing", () => {
  const cluster = bareMajority();
  const from = cluster.now;
  restart(cluster, 2);
  cluster.run(TIMEOUT);
  const writes = () => ALL.map((n) => cluster.saves.get(n)?.length);
  const before = writes();
  cluster.run(2 * TIMEOUT);
  assertEquals(cluster.since(from, "m1").filter((what) => what.startsWith("resigned")), [], "what m1 lost");
  assertEquals(writes(), before, "the writes of each member");
});

Deno.test("state: a voter that crashes right after it has voted keeps its promise", () => {
  const cluster = started();
  cluster.cut(1, 3);
  cluster.cut(2, 3);
  cluster.runUntil(() => cluster.leaders.length > 0, 2 * TIMEOUT);
  restart(cluster, 2);
  desert(cluster);
});

Deno.test("state: a leader saves its own vote before it leads", () => {
  const cluster = started();
  cluster.runUntil(() => cluster.leaders.length > 0, 2 * TIMEOUT);
  const { term, votes } = cluster.saves.get(1)!.at(-1)!;
  assert(term >= cluster.tokens[0]!, "m1 saves its term");
  assertEquals(votes[0], ["", cluster.tokens[0]!, cluster.state(1).context.config.boot], "the saved vote of m1");
});

Deno.test("state: after a clean stop a cluster elects at once, and tokens grow though all clocks were set back", () => {
  const cluster = bareMajority();
  for (const n of ALL) {
    cluster.command(n, { kind: "close" });
    cluster.run(5);
  }
  cluster.heal();
  cluster.crash(1);
  cluster.skew = -HOUR;
  restart(cluster, 2, 3);
  cluster.runUntil(() => cluster.leaders.length > 0 && cluster.leadersOf("jobs").length > 0, INTERVAL);
  assertGreater(cluster.tokens.at(-1)!, cluster.tokens[0]!, "the token after the restart");
});

Deno.test("state: votes that have expired are not restored", () => {
  const cluster = bareMajority();
  cluster.crash(1);
  cluster.run(TIMEOUT + 2 * INTERVAL);
  assertEquals(cluster.saves.get(2)?.at(-1)?.votes, [], "the saved votes of m2");
});

Deno.test("state: a restored vote that was released expires, though its holder renews other votes", () => {
  const cluster = bareMajority();
  const beforeRelease = cluster.saves.get(2)!;
  cluster.command(1, { kind: "withdraw", election: "jobs" });
  cluster.run(2);
  cluster.saves.set(2, beforeRelease);
  restart(cluster, 2);
  cluster.runUntil(() => cluster.leadersOf("jobs").includes(2), 2 * TIMEOUT);
});

Deno.test("state: a promise outlasts a shorter timeout, a clock jump and a second restart", () => {
  const cluster = bareMajority(3 * TIMEOUT);
  for (const n of [2, 3]) cluster.reconfigure(n, { timeout: TIMEOUT, quarantine: TIMEOUT });
  cluster.cut(1, 2);
  restart(cluster, 2, 3);
  cluster.skews.set(2, HOUR);
  cluster.run(INTERVAL);
  restart(cluster, 2);
  desert(cluster);
});

Deno.test("state: a member without saved votes is quarantined, and a restart does not end that", () => {
  const cluster = started();
  cluster.run(2 * INTERVAL);
  assert(withholds(cluster, 1), "m1 withholds its vote at its first start");
  restart(cluster, 1);
  assert(withholds(cluster, 1), "m1 withholds its vote after the restart");
});

Deno.test("state: a member is quarantined until its voters are the same as before", () => {
  const cluster = bareMajority();
  cluster.reconfigure(3, {}, [2, 3]);
  restart(cluster, 3);
  cluster.run(INTERVAL);
  assert(withholds(cluster, 3), "m3 withholds its vote with another list");
  cluster.reconfigure(3, {}, ALL);
  cluster.tell(3);
  assert(!withholds(cluster, 3), "m3 votes with the complete list");
});

Deno.test("state: a candidacy under a clock that is a year ahead does not inflate the tokens", () => {
  const cluster = started();
  cluster.crash(3);
  cluster.skews.set(1, YEAR);
  restart(cluster, 1);
  cluster.runUntil(() => candidacyIn(cluster.state(1).election) !== undefined, 2 * TIMEOUT);
  cluster.cut(1, 2);
  cluster.run(INTERVAL + 1);
  cluster.heal();
  cluster.skews.delete(1);
  restart(cluster, 1);
  cluster.runUntil(() => cluster.leaders.length > 0, 3 * TIMEOUT);
  assertLess(cluster.tokens.at(-1)!, EPOCH + HOUR, "the token after m1 got the right time");
});
