/** Tests that a wall clock that is off by years neither inflates tokens nor stops elections. */

import { assert, assertEquals, assertLess } from "@std/assert";
import { LIMITS } from "../../src/base/limits.ts";
import { Cluster } from "./cluster.ts";
import { claimIn, EPOCH, INTERVAL, messages, puppetOf, Solo, TIMEOUT, voteFor } from "./harness.ts";

const YEARS = 40 * 365 * 86_400_000;

function clusterOf(...weights: readonly number[]): Cluster {
  return new Cluster(weights.map((weight) => ({ weight })), { quarantine: TIMEOUT });
}

Deno.test("a member whose clock is years ahead is warned, does not lead, and does not affect tokens", () => {
  const cluster = clusterOf(1, 2, 9);
  cluster.skews.set(3, YEARS);
  cluster.start(1, 2);
  cluster.run(3 * TIMEOUT);
  cluster.start(3);
  cluster.run(3 * TIMEOUT);
  for (let time = 0; time < 5; time++) {
    cluster.command(Number(cluster.leaders[0]!.slice(1)), { kind: "resign" });
    cluster.runUntil(() => cluster.leaders.length === 1, 5 * TIMEOUT);
    assert(cluster.leaders[0] !== "m3", cluster.story());
    cluster.run(4 * TIMEOUT);
  }
  for (const token of cluster.tokens) assertLess(token, EPOCH + cluster.now + TIMEOUT);
  assertEquals(
    cluster.state(3).election.leader?.id,
    cluster.leaders[0],
    "the member should follow the leader like any other",
  );
});

Deno.test("a member whose clock is years ahead votes, and both sides learn why it does not lead", () => {
  const cluster = clusterOf(1, 2, 9);
  cluster.skews.set(3, YEARS);
  // The quorum needs m3's vote.
  cluster.start(1, 3);
  cluster.runUntil(() => cluster.leaders.length === 1, 8 * TIMEOUT);
  assertEquals(cluster.leaders, ["m1"]);
  const told = new Map(cluster.mismatches.map((each) => [each.what, each]));
  assertEquals([...told.keys()].sort(), ["clock-ahead", "own-clock-ahead"]);
  for (const { value } of told.values()) assert(Math.abs(value - YEARS) < TIMEOUT, `${value}`);
});

Deno.test("a member whose clock was years ahead leads once the clock is corrected", () => {
  const cluster = clusterOf(1, 2, 9);
  cluster.skews.set(3, YEARS);
  cluster.start();
  cluster.run(5 * TIMEOUT);
  cluster.skews.delete(3);
  cluster.run(5 * TIMEOUT);
  cluster.crash(Number(cluster.leaders[0]!.slice(1)));
  cluster.runUntil(() => cluster.leaders.length === 1, 10 * TIMEOUT);
  assertEquals(cluster.leaders, ["m3"]);
  assertLess(cluster.tokens.at(-1)!, EPOCH + cluster.now + TIMEOUT);
});

Deno.test("setting all clocks back by days stops no election, and tokens keep growing", () => {
  const cluster = clusterOf(1, 2, 9);
  cluster.start();
  cluster.run(3 * TIMEOUT);
  const [before] = cluster.tokens.slice(-1);
  cluster.skew = -10 * LIMITS.clockLead;
  cluster.run(2 * TIMEOUT);
  cluster.command(3, { kind: "resign" });
  cluster.runUntil(() => cluster.leaders.length === 1, 5 * TIMEOUT);
  assertLess(before!, cluster.tokens.at(-1)!);
});

Deno.test("a voter whose clock goes wrong still renews the incumbent", () => {
  const cluster = clusterOf(1, 2, 9);
  cluster.start();
  cluster.run(3 * TIMEOUT);
  cluster.skews.set(1, -10 * LIMITS.clockLead);
  const from = cluster.now;
  cluster.run(5 * TIMEOUT);
  assertEquals([cluster.leaders, cluster.since(from, "m3")], [["m3"], []]);
});

const JOB = { kind: "enter", election: "job", byWeight: true, rebalances: true } as const;

Deno.test("a named election recovers from a member whose clock was years ahead, whenever it is corrected", () => {
  for (const ms of [1001, 1500, 2300, 9000]) {
    const cluster = clusterOf(1, 2, 9);
    cluster.skews.set(3, YEARS);
    cluster.start();
    for (const n of [1, 2, 3]) cluster.command(n, JOB);
    cluster.run(ms);
    cluster.skews.delete(3);
    cluster.runUntil(() => cluster.leadersOf("job")[0] === 3, 8 * TIMEOUT);
    assertLess(cluster.state(3).election.named.leads.get("job")!.term, EPOCH + cluster.now + TIMEOUT);
  }
});

Deno.test("a member whose clock is years ahead still votes in a named election", () => {
  const cluster = clusterOf(1, 2, 9);
  cluster.skews.set(3, YEARS);
  cluster.start(1, 3);
  for (const n of [1, 3]) cluster.command(n, JOB);
  cluster.runUntil(() => cluster.leadersOf("job")[0] === 1, 8 * TIMEOUT);
});

Deno.test("one voter whose clock is days behind stops no named election", () => {
  const cluster = clusterOf(1, 2, 9);
  cluster.skews.set(1, -10 * LIMITS.clockLead);
  cluster.start();
  cluster.command(3, JOB);
  cluster.runUntil(() => cluster.leadersOf("job")[0] === 3, 3 * TIMEOUT);
});

for (const isLate of [false, true]) {
  Deno.test(`a term that a slow clock refuses is released to a voter that grants it ${isLate ? "late" : "in time"}`, () => {
    const [granting, slow, ...others] = [2, 3, 4, 5].map((n) => puppetOf(n));
    const solo = new Solo([granting, slow, ...others], { weight: 9, quarantine: TIMEOUT });
    const claims = messages(solo.advance(TIMEOUT + INTERVAL), "ping").map(({ message }) => claimIn(message));
    const claim = claims.findLast((each) => each?.term);
    const grant = () => solo.ack(granting, 0, voteFor(claim));
    if (!isLate) grant();
    solo.ack(slow, 0, voteFor(claim, "future-term", solo.wall - YEARS));
    const effects = [...solo.advance(TIMEOUT), ...isLate ? grant() : []];
    const released = messages(effects, "release").filter(({ address }) => address === granting.address);
    assert(released.some(({ message }) => message.terms[0].term === claim.term));
  });
}
