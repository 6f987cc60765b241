/** Members without work, beside workers that cannot keep the lead. */

import { assert, assertEquals, assertLess, assertLessOrEqual } from "@std/assert";
import { DEFAULT_ELECTION } from "../../src/core/message/message.ts";
import { STAKE } from "../../src/core/message/stake.ts";
import { nextRandom } from "../../src/core/util/random.ts";
import { ifFull, inFullRun } from "../../support/base/full_run.ts";
import { Cluster } from "./cluster.ts";
import { INTERVAL, TIMEOUT } from "./harness.ts";

const VOTERS = [1, 2, 3];
const WORKER = 4;

/** Three voters that never lead, a worker that leads, and `webs` heavier members without work. */
function shopOf(election, webs = 1) {
  const members = [...VOTERS.map(() => ({ eligible: false })), { weight: 1 }];
  const cluster = new Cluster([...members, ...Array.from({ length: webs }, (_, n) => ({ weight: 9 + n }))], {
    voters: VOTERS,
  });
  const join = (n, stake) => {
    cluster.start(n);
    if (election !== DEFAULT_ELECTION) {
      cluster.command(n, { kind: "enter", election, byWeight: true, rebalances: true });
    }
    cluster.command(n, { kind: "stake", election, own: stake, shown: stake });
  };
  const leader = () =>
    election === DEFAULT_ELECTION
      ? cluster.configs.findIndex(({ id }) => id === cluster.leaders[0]) + 1
      : cluster.leadersOf(election)[0] ?? 0;
  /** Runs for some timeouts. Returns the hand-overs to the worker, and the longest vacancy. */
  const watch = (timeouts) => {
    const changes = [{ at: cluster.now, leader: leader() }];
    for (const end = cluster.now + timeouts * TIMEOUT; cluster.now < end;) {
      cluster.run(INTERVAL / 10);
      if (leader() !== changes.at(-1).leader) changes.push({ at: cluster.now, leader: leader() });
    }
    const lengths = changes.map(({ at, leader }, n) => leader > 0 ? 0 : (changes[n + 1]?.at ?? cluster.now) - at);
    // A move between two members without work is ordinary rebalancing.
    const handOvers = changes.filter(({ leader }, n) => changes[n - 1]?.leader > WORKER && leader <= WORKER);
    return { handOvers, longestVacancy: Math.max(...lengths) };
  };
  cluster.start(...VOTERS);
  join(WORKER, STAKE.loop);
  for (let n = 1; n <= webs; n++) join(WORKER + n, STAKE.nothing);
  cluster.run(20 * TIMEOUT);
  assertEquals(leader(), WORKER);
  return { cluster, join, leader, watch };
}

const isToVoter = (from, to) => Math.min(from, to) <= VOTERS.length && Math.max(from, to) === WORKER;

for (const election of [DEFAULT_ELECTION, ...inFullRun("outbox")]) {
  const kind = election || "default";

  Deno.test(`${kind}: a worker that is cut off from the voters gets no lead, and has it back once the cut heals`, () => {
    const { cluster, leader, watch } = shopOf(election, 3);
    for (const voter of VOTERS) cluster.cut(voter, WORKER);
    const { handOvers, longestVacancy } = watch(200);
    assertEquals(handOvers, []);
    assertLess(longestVacancy, 5 * TIMEOUT);
    cluster.heal();
    cluster.runUntil(() => leader() === WORKER, 3 * TIMEOUT);
  });

  for (const loss of [0.85, ...inFullRun(0.6)]) {
    Deno.test(`${kind}: a worker that loses ${loss * 100} % of its datagrams to the voters leaves no long vacancy, and no flapping`, () => {
      const { cluster, leader, watch } = shopOf(election, 3);
      const random = { word: 7 };
      cluster.passes = (from, to) => !isToVoter(from, to) || nextRandom(random) >= loss;
      const early = watch(300);
      const late = watch(300);
      assertLess(Math.max(early.longestVacancy, late.longestVacancy), 5 * TIMEOUT);
      // The worker leads now and then, so the wait after a comeback stays near its least, four timeouts.
      assertLessOrEqual(late.handOvers.length, 300 / 4);
      cluster.passes = () => true;
      cluster.runUntil(() => leader() === WORKER, 67 * TIMEOUT);
    });
  }

  Deno.test(`${kind}: after each short lead of the worker, the next hand-over waits four timeouts`, () => {
    const { cluster, leader } = shopOf(election);
    for (let round = 0; round < 5; round++) {
      for (const voter of VOTERS) cluster.cut(voter, WORKER);
      cluster.runUntil(() => leader() > WORKER, 5 * TIMEOUT);
      cluster.heal();
      const wait = cluster.runUntil(() => leader() === WORKER, 70 * TIMEOUT) / TIMEOUT;
      assert(wait >= 4 && wait < 5.5, `${wait} timeouts in round ${round}`);
      cluster.run(INTERVAL);
    }
  });

  Deno.test(`${kind}: while the worker never gets to lead, the wait quadruples, up to 64 timeouts`, () => {
    const { cluster, join, leader, watch } = shopOf(election);
    let hasVotes = false;
    cluster.onSend = (_from, _to, message) => hasVotes = message.answer?.votes.length > 0;
    cluster.passes = (from, to) => !(hasVotes && isToVoter(from, to));
    cluster.crash(WORKER);
    cluster.runUntil(() => leader() > WORKER, 2 * TIMEOUT);
    join(WORKER, STAKE.loop);
    const times = watch(240).handOvers.map(({ at }) => at / TIMEOUT);
    const waits = times.slice(1).map((at, n) => at - times[n]);
    const expected = [4, 16, 64, 64, 64];
    assert(expected.every((least, n) => waits[n] >= least && waits[n] < least + 5), `${waits}`);
  });

  for (
    const [ending, end] of Object.entries({
      "fails": ({ cluster }) => cluster.command(WORKER, { kind: "resign", election, reason: "failed" }),
      "crashes and restarts": ({ cluster, join, leader }) => {
        cluster.crash(WORKER);
        cluster.runUntil(() => leader() > WORKER, 2 * TIMEOUT);
        join(WORKER, STAKE.loop);
      },
    })
  ) {
    Deno.test(`${kind}: a worker that ${ending} again and again gets the lead back without a growing wait`, () => {
      const shop = shopOf(election);
      for (let round = 0; round < 6; round++) {
        end(shop);
        shop.cluster.runUntil(() => shop.leader() === WORKER, 3.5 * TIMEOUT);
      }
    });
  }
}

Deno.test("the heaviest member without work replaces the only worker as fast as any other leader", () => {
  for (let phase = 0; phase < INTERVAL; phase += 7) {
    for (const hasCrashed of [true, false]) {
      const { cluster, leader } = shopOf(DEFAULT_ELECTION, 3);
      cluster.run(phase);
      if (hasCrashed) cluster.crash(WORKER);
      else cluster.command(WORKER, { kind: "close" });
      cluster.runUntil(() => leader() > WORKER, (hasCrashed ? TIMEOUT : 0) + 4 * cluster.delay);
      assertEquals(leader(), WORKER + 3);
    }
  }
});

/** Starts 50 members together, of which the first five vote. */
function crowd(options = {}) {
  const members = Array.from({ length: 50 }, (_, weight) => ({ weight }));
  const cluster = new Cluster(members, { voters: [1, 2, 3, 4, 5], ...options });
  cluster.start();
  return cluster;
}
const WORK = { kind: "stake", own: STAKE.loop, shown: STAKE.loop };
const winners = (cluster, what, from) =>
  cluster.happenings.filter((each) => each.at >= from && each.what === what).map(({ member }) => member);

Deno.test("the lead reaches the only worker of a large cluster that starts together", () => {
  const cluster = crowd();
  cluster.command(23, WORK);
  cluster.runUntil(() => cluster.leaders[0] === "m23", 10 * TIMEOUT);
});

ifFull(Deno.test)("in a large cluster, neither preempt nor rebalancing takes a lead from the only worker", () => {
  const cluster = crowd({ preemptAfter: TIMEOUT });
  for (let n = 6; n <= 50; n++) cluster.command(n, { kind: "enter", election: "x", byWeight: true, rebalances: true });
  cluster.run(8 * TIMEOUT);
  const from = cluster.now;
  for (const election of [DEFAULT_ELECTION, "x"]) cluster.command(6, { ...WORK, election });
  cluster.run(12 * TIMEOUT);
  assertEquals([winners(cluster, "elected", from), winners(cluster, "elected x", from)], [["m6"], ["m6"]]);
});

Deno.test("workers that take the vote of a member that yields, but never win, do not restart its wait", () => {
  const cluster = new Cluster([{}, {}, {}, {}], { voters: [1] });
  let hasVotes = false;
  cluster.onSend = (_from, _to, message) => hasVotes = message.answer !== undefined;
  cluster.passes = () => !hasVotes;
  cluster.start();
  for (const n of [2, 3, 4]) cluster.command(n, WORK);
  // The first timeout is the voter's quarantine.
  cluster.runUntil(() => cluster.leaders[0] === "m1", (1 + 4) * TIMEOUT);
});
