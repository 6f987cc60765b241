/** Named elections: one membership, any number of leaders. */

import { assert, assertEquals } from "@std/assert";
import { Cluster } from "../../core/cluster.ts";
import { INTERVAL, puppetOf, Solo, TIMEOUT } from "../../core/harness.ts";

const SPREAD = { byWeight: false, rebalances: true };

function namesOf(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `shard-${index}`);
}

/** Enters each of the members in each of the elections. */
function enterAll(cluster: Cluster, names: readonly string[], members: readonly number[], terms = SPREAD): void {
  for (const n of members) for (const election of names) cluster.command(n, { kind: "enter", election, ...terms });
}

function ledBy(cluster: Cluster, names: readonly string[]): number {
  return names.filter((name) => cluster.leadersOf(name).length === 1).length;
}

function started(size: number, names: readonly string[]): Cluster {
  const cluster = new Cluster(Array.from({ length: size }, () => ({})));
  cluster.start();
  enterAll(cluster, names, Array.from({ length: size }, (_, index) => index + 1));
  cluster.runUntil(() => ledBy(cluster, names) === names.length, 5 * TIMEOUT);
  return cluster;
}

Deno.test("each of ten elections gets one leader, and members share them", () => {
  const names = namesOf(10);
  const cluster = started(3, names);
  cluster.run(5 * TIMEOUT);
  assertEquals(ledBy(cluster, names), 10);
  assert([...cluster.shares.values()].every((share) => share > 0), `each leads some, got ${[...cluster.shares]}`);
});

Deno.test("all leads of a crashed member fail over as fast as a single one", () => {
  const names = namesOf(100);
  const cluster = started(3, names);
  cluster.run(5 * TIMEOUT);
  cluster.crash(1);
  const ms = cluster.runUntil(() => ledBy(cluster, names) === 100, 3 * TIMEOUT);
  assert(ms <= TIMEOUT + 2 * INTERVAL, `all are led again within a timeout and two intervals, got ${ms} ms`);
});

Deno.test("a member that closes hands over what it led within a few round trips", () => {
  const names = namesOf(100);
  const cluster = started(3, names);
  cluster.run(5 * TIMEOUT);
  cluster.command(1, { kind: "close" });
  const ms = cluster.runUntil(() => ledBy(cluster, names) === 100, TIMEOUT);
  assert(ms <= INTERVAL / 2, `all are led again at once, got ${ms} ms`);
});

Deno.test("a returning member regains the leads it ranks first for, and no lead moves twice per change", () => {
  const names = namesOf(100);
  const cluster = started(3, names);
  cluster.run(10 * TIMEOUT);
  const before = names.map((name) => cluster.leadersOf(name)[0]);
  cluster.crash(1);
  cluster.run(10 * TIMEOUT);
  assertEquals(ledBy(cluster, names), 100);
  const at = cluster.now;
  cluster.start(1);
  enterAll(cluster, names, [1]);
  cluster.run(10 * TIMEOUT);
  assertEquals(
    names.map((name) => cluster.leadersOf(name)[0]),
    before,
    "every lead should be back with its former holder",
  );
  const moves = cluster.happenings.filter((event) => event.at >= at && event.what.startsWith("elected"));
  assertEquals(moves.length, before.filter((leader) => leader === 1).length, "no lead moved more than once");
});

Deno.test("a lead does not move if rebalancing is off", () => {
  const names = namesOf(30);
  const cluster = new Cluster([{}, {}, {}]);
  cluster.start(2, 3);
  enterAll(cluster, names, [2, 3], { byWeight: false, rebalances: false });
  cluster.run(5 * TIMEOUT);
  cluster.start(1);
  enterAll(cluster, names, [1], { byWeight: false, rebalances: false });
  cluster.run(10 * TIMEOUT);
  assertEquals(cluster.shares.get(1), 0);
});

Deno.test("the heaviest member leads all elections that rank by weight", () => {
  const names = namesOf(10);
  const cluster = new Cluster([{ weight: 1 }, { weight: 3 }, { weight: 2 }]);
  cluster.start();
  enterAll(cluster, names, [1, 2, 3], { byWeight: true, rebalances: true });
  cluster.run(10 * TIMEOUT);
  assertEquals([...cluster.shares], [[1, 0], [2, 10], [3, 0]]);
});

Deno.test("a member that does not stand in an election votes there, and never leads it", () => {
  const cluster = new Cluster([{}, {}, {}]);
  cluster.start();
  enterAll(cluster, ["a", "b", "c", "d"], [2]);
  cluster.run(3 * TIMEOUT);
  assertEquals([...cluster.shares], [[1, 0], [2, 4], [3, 0]]);
  cluster.crash(2);
  cluster.run(3 * TIMEOUT);
  assertEquals([...cluster.shares], [[1, 0], [3, 0]]);
});

Deno.test("a resigning leader hands over to the next in rank, and sits out that election for a while", () => {
  const cluster = started(3, ["invoices"]);
  cluster.run(5 * TIMEOUT);
  const [first] = cluster.leadersOf("invoices");
  cluster.command(first!, { kind: "resign", election: "invoices" });
  const ms = cluster.runUntil(() => cluster.leadersOf("invoices").length === 1, TIMEOUT);
  assert(ms <= 5, `another leads after a round trip or two, got ${ms} ms`);
  cluster.run(TIMEOUT);
  assert(cluster.leadersOf("invoices")[0] !== first, "the lead should not return to the resigned member at once");
  cluster.run(10 * TIMEOUT);
  assertEquals(cluster.leadersOf("invoices"), [first], "the lead should return to the top-ranked member");
});

Deno.test("a lead is handed to the member that is named", () => {
  const cluster = started(3, ["invoices"]);
  cluster.run(5 * TIMEOUT);
  const [first] = cluster.leadersOf("invoices");
  for (const heir of [1, 2, 3].filter((n) => n !== first)) {
    const [leader] = cluster.leadersOf("invoices");
    if (leader === heir) continue;
    cluster.command(leader!, { kind: "resign", election: "invoices", to: `m${heir}` });
    cluster.runUntil(() => cluster.leadersOf("invoices").length === 1, TIMEOUT);
    assertEquals(cluster.leadersOf("invoices"), [heir]);
  }
});

Deno.test("a member that withdraws hands over, and does not lead that election again", () => {
  const cluster = started(3, ["invoices"]);
  cluster.run(5 * TIMEOUT);
  const [first] = cluster.leadersOf("invoices");
  cluster.command(first!, { kind: "withdraw", election: "invoices" });
  cluster.run(20 * TIMEOUT);
  assertEquals(cluster.leadersOf("invoices").length, 1);
  assert(cluster.leadersOf("invoices")[0] !== first, "another leads");
});

Deno.test("a stalled member hands over all that it led", () => {
  const names = namesOf(100);
  const cluster = started(3, names);
  cluster.run(5 * TIMEOUT);
  cluster.command(2, { kind: "stall", stalled: true });
  const ms = cluster.runUntil(() => ledBy(cluster, names) === 100, TIMEOUT);
  assert(ms <= INTERVAL, `all are led again at once, got ${ms} ms`);
  assertEquals(cluster.shares.get(2), 0);
});

Deno.test("a leader that is cut off leads nothing when others do", () => {
  const names = namesOf(50);
  const cluster = started(3, names);
  cluster.run(5 * TIMEOUT);
  cluster.cut(1, 2);
  cluster.cut(1, 3);
  cluster.run(3 * TIMEOUT);
  assertEquals(ledBy(cluster, names), 50);
  assertEquals(cluster.shares.get(1), 0);
  cluster.heal();
  cluster.run(10 * TIMEOUT);
  assertEquals(ledBy(cluster, names), 50);
  assert(cluster.shares.get(1)! > 0, "m1 should lead some elections again");
});

Deno.test("voters that restart one after the other cost nobody a lead", () => {
  const names = namesOf(50);
  const cluster = new Cluster([{}, {}, {}, {}, {}]);
  cluster.start();
  enterAll(cluster, names, [1, 2, 3]);
  cluster.run(5 * TIMEOUT);
  const at = cluster.now;
  for (const n of [4, 5]) {
    cluster.crash(n);
    cluster.start(n);
    cluster.run(4 * TIMEOUT);
  }
  assertEquals(cluster.happenings.filter((event) => event.at >= at && /(elected|resigned) /u.test(event.what)), []);
});

Deno.test("a rolling restart of five ends balanced", () => {
  const names = namesOf(200);
  const cluster = started(5, names);
  cluster.run(10 * TIMEOUT);
  const before = [...cluster.shares.values()];
  for (const n of [5, 4, 3, 2, 1]) {
    cluster.command(n, { kind: "close" });
    cluster.run(INTERVAL);
    cluster.crash(n);
    cluster.start(n);
    enterAll(cluster, names, [n]);
    cluster.run(4 * TIMEOUT);
  }
  cluster.run(10 * TIMEOUT);
  assertEquals(ledBy(cluster, names), 200);
  assertEquals([...cluster.shares].sort(([left], [right]) => left - right).map(([, share]) => share), before);
});

Deno.test("the default election and named ones do not get in each other's way", () => {
  const names = namesOf(20);
  const cluster = started(3, names);
  cluster.run(5 * TIMEOUT);
  const at = cluster.now;
  const leader = cluster.leaders[0]!;
  cluster.command(Number(leader.slice(1)), { kind: "resign" });
  cluster.run(TIMEOUT);
  assertEquals(cluster.leaders.length, 1);
  assert(cluster.leaders[0] !== leader, "another leads the default election");
  assertEquals(cluster.since(at).filter((what) => /(elected|resigned) /u.test(what) && what.includes("shard")), []);
});

Deno.test("a voter that sends unsolicited grants and no acknowledgments causes no growth in state", () => {
  const [first, second] = [puppetOf(2, { grants: true }), puppetOf(3)];
  const solo = new Solo([first, second], { weight: 5 });
  solo.advance(TIMEOUT + INTERVAL);
  solo.input({ kind: "enter", election: "invoices", ...SPREAD });
  const { election } = solo.state;
  for (let term = 1; term < 500; term++) {
    for (const name of ["invoices", `unheard of ${term}`]) {
      const votes = [{ election: name, term, refusal: undefined, limit: 0 }];
      solo.packet(second, { kind: "votes", answer: { sequence: 1, epoch: 1, votes } });
    }
  }
  const { releases, flights } = election.windows.get(solo.state.membership.peers.get(second.address));
  const kept = [...releases, ...flights.filter(({ kind }) => kind === "release")];
  assert(kept.length <= 2, `one release is kept, got ${kept.length}`);
});

Deno.test("candidates that stand in the same instant do not block each other for ever", () => {
  for (const size of [2, 3]) {
    const cluster = new Cluster(Array.from({ length: size }, () => ({})), { timeout: 3 * INTERVAL });
    cluster.start();
    cluster.run(TIMEOUT);
    const names = namesOf(5);
    enterAll(cluster, names, [1, 2, 3].slice(0, size));
    cluster.runUntil(() => ledBy(cluster, names) === names.length, 10 * INTERVAL);
  }
});

Deno.test("a member that steps down keeps its shards, and wins no others", () => {
  const cluster = new Cluster([{}, {}, {}]);
  cluster.start();
  const enter = (election: string) =>
    cluster.command(1, { kind: "enter", election, byWeight: false, rebalances: true });
  enter("led");
  enterAll(cluster, ["plain"], [1]);
  cluster.runUntil(() => cluster.shares.get(1) === 2, 3 * TIMEOUT);
  enter("claimed");
  cluster.command(1, { kind: "step-down", keep: ["led", "claimed"] });
  cluster.run(2 * TIMEOUT);
  assertEquals(["led", "plain", "claimed"].map((name) => cluster.leadersOf(name)), [[1], [], []]);
});

Deno.test("a member that wakes from a suspend gives up all that it led", () => {
  const names = namesOf(20);
  const cluster = started(3, names);
  const [from, led] = [cluster.now, names.filter((name) => cluster.leadersOf(name).includes(1))];
  assert(led.length > 1, `m1 leads several elections, got ${led}`);
  cluster.skews.set(1, 10 * TIMEOUT);
  cluster.command(1, { kind: "tick" });
  const kept = led.filter((name) => !cluster.since(from, "m1").includes(`resigned suspended ${name}`));
  assertEquals(kept, [], "the leads that m1 has not given up");
  cluster.runUntil(() => ledBy(cluster, names) === names.length, 3 * TIMEOUT);
});

Deno.test("a member that flaps gets its leads back only after ten timeouts", () => {
  const names = namesOf(10);
  const cluster = started(3, names);
  for (let crashes = 0; crashes < 2; crashes++) {
    cluster.crash(1);
    cluster.run(3 * TIMEOUT);
    cluster.start(1);
    enterAll(cluster, names, [1]);
    cluster.run(TIMEOUT);
  }
  cluster.run(8 * TIMEOUT);
  assertEquals(cluster.shares.get(1), 0, "the leads of m1, nine timeouts after its return");
  cluster.runUntil(() => cluster.shares.get(1)! > 0, 2 * TIMEOUT);
});
