/** Members with the option `state` whose saves fail. */

import { assert, assertEquals, assertGreater } from "@std/assert";
import { Cluster } from "./cluster.ts";
import { candidacyIn } from "../../src/core/election/state.ts";
import { nextRandom } from "../../src/core/util/random.ts";

const [INTERVAL, TIMEOUT] = [200, 1000];

function enter(cluster: Cluster, n: number, election = "jobs"): void {
  cluster.command(n, { kind: "enter", election, byWeight: true, rebalances: false });
}

/** Starts members of falling weight. The cluster throws if a vote or a lead is told before it is saved. */
function started(size: number): Cluster {
  const options = { interval: INTERVAL, timeout: TIMEOUT, quarantine: TIMEOUT, storage: { saved: undefined } };
  const cluster = new Cluster(Array.from({ length: size }, (_, index) => ({ weight: size - index })), options);
  cluster.onSend = (from, _to, message) => {
    const saved = cluster.saves.get(from)?.at(-1);
    const votes = "answer" in message ? message.answer?.votes ?? [] : [];
    for (const { election, term } of votes.filter(({ refusal }) => refusal === undefined)) {
      assert(saved?.votes.some((vote) => vote[0] === election && vote[1] === term), `m${from} has saved its vote`);
    }
    const led = "status" in message ? message.status.leading?.term : undefined;
    assert(led === undefined || led <= (saved?.term ?? 0), `m${from} has saved the term that it leads`);
  };
  cluster.start();
  cluster.runUntil(() => cluster.leaders.length > 0, 2 * TIMEOUT);
  cluster.run(TIMEOUT);
  return cluster;
}

const isReady = (cluster: Cluster, n: number): boolean => cluster.state(n).election.ready;

Deno.test("full disk: a follower withholds its vote, stays a member, and votes once it can save", () => {
  const cluster = started(3);
  cluster.fullDisks.add(3);
  cluster.crash(1);
  const from = cluster.now;
  cluster.run(5 * TIMEOUT);
  assertEquals([cluster.leaders, isReady(cluster, 3)], [[], false], "the leaders, and whether m3 is ready");
  assert(!cluster.since(from, "m2").includes("removed m3"), "m3 stays a member");
  cluster.fullDisks.clear();
  cluster.runUntil(() => cluster.leaders.length > 0 && isReady(cluster, 3), TIMEOUT);
});

Deno.test("full disk: a vote whose save fails is not sent, however often it is claimed", () => {
  const cluster = started(2);
  cluster.fullDisks.add(2);
  enter(cluster, 1);
  cluster.run(3 * TIMEOUT);
  assertEquals([cluster.leaders, cluster.leadersOf("jobs")], [[], []], "the leaders without the vote of m2");
  cluster.fullDisks.clear();
  cluster.runUntil(() => cluster.leaders.length > 0 && cluster.leadersOf("jobs").length > 0, 2 * TIMEOUT);
});

Deno.test("full disk: a winner that cannot save never leads, and another member does", () => {
  const cluster = started(3);
  const from = cluster.now;
  cluster.fullDisks.add(2);
  cluster.onSend = (sender) =>
    void (sender === 2 && assertEquals(candidacyIn(cluster.state(2).election)?.elected ?? false, false));
  cluster.command(1, { kind: "resign", to: "m2" });
  cluster.runUntil(() => cluster.leaders.includes("m3"), TIMEOUT);
  assertEquals(cluster.since(from, "m2").filter((what) => /^(elected|resigned|leader m2)/u.test(what)), []);
  assert(!cluster.effectsOf(2).some((effect) => effect.kind === "lead" && effect.leading), "m2 has never led");
});

Deno.test("full disk: a leader keeps a saved lead on the others' votes, and takes no new one", () => {
  const cluster = started(3);
  const from = cluster.now;
  cluster.fullDisks.add(1);
  for (const n of [1, 2, 3]) enter(cluster, n);
  cluster.run(4 * TIMEOUT);
  assertEquals([cluster.leaders, cluster.leadersOf("jobs").length], [["m1"], 1]);
  assertEquals(cluster.since(from, "m1").filter((what) => /^(elected|resigned|leader m1)/u.test(what)), []);
});

Deno.test("full disk: a lead ends if the leader cannot save a new vote for itself", () => {
  const cluster = started(3);
  cluster.fullDisks.add(1);
  enter(cluster, 1);
  cluster.run(2 * TIMEOUT);
  cluster.command(1, { kind: "withdraw", election: "jobs" });
  cluster.fullDisks.clear();
  cluster.runUntil(() => cluster.state(1).lease.durability?.isFailing === false, TIMEOUT);
  assertEquals([cluster.leaders, cluster.saves.get(1)?.at(-1)?.votes], [["m1"], []], "m1 leads without its own vote");
  cluster.fullDisks.add(1);
  const from = cluster.now;
  cluster.run(2 * INTERVAL);
  assert(cluster.since(from, "m1").includes("resigned lease-expired"), cluster.story());
});

Deno.test("full disk: leads never overlap and tokens grow while disks fill, links fail and members restart", () => {
  for (let seed = 1; seed <= 12; seed++) {
    const random = { word: seed };
    const pick = (count: number): number => 1 + Math.floor(nextRandom(random) * count);
    const cluster = started(3);
    const restart = (n: number): void => {
      cluster.crash(n);
      cluster.start(n);
      enter(cluster, n);
    };
    const faults: ((n: number) => unknown)[] = [
      (n) => cluster.fullDisks.add(n),
      (n) => cluster.fullDisks.delete(n),
      () => cluster.fullDisks.clear(),
      (n) => cluster.cut(n, n % 3 + 1),
      () => cluster.heal(),
      (n) => cluster.command(n, { kind: "resign", aside: 0 }),
      (n) => cluster.command(n, { kind: "resign", aside: 0, election: "jobs" }),
      restart,
    ];
    for (const n of [1, 2, 3]) enter(cluster, n);
    for (let round = 0; round < 60; round++) {
      faults[pick(faults.length) - 1]!(pick(3));
      cluster.run(pick(2) === 1 ? pick(5) : pick(TIMEOUT));
    }
    cluster.fullDisks.clear();
    cluster.heal();
    cluster.runUntil(() => cluster.leaders.length > 0 && cluster.leadersOf("jobs").length > 0, 5 * TIMEOUT);
    cluster.tokens.reduce((last, token) => (assertGreater(token, last, `a token of seed ${seed}`), token));
  }
});
