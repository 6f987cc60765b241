/** The faster retries just before a missing answer would cost a lease. */

import { assert, assertEquals, assertLessOrEqual } from "@std/assert";
import { isSlow } from "../../src/core/membership/congestion.ts";
import { Cluster } from "./cluster.ts";

const TIMING = { interval: 200, timeout: 1000, drift: 0.155 };
const WITNESS = { outage: 120_000, shortOutage: 15_000, founding: "quick" };
/** In each of them m1 needs the vote of m2. */
const NO_SPARE = {
  "two voters": { size: 2 },
  "three voters of which one is down": { size: 3, down: 3 },
  "two voters and a leader that does not vote": { size: 3, voters: [2, 3] },
  "three voters of which one cannot hear the leader": { size: 3, deaf: 3 },
};

/** Starts a cluster in which m1 leads only `election`. If that is a named one, m2 leads the default one. */
function led(election, { size, down, deaf, voters }) {
  const leader = election === "" ? 0 : 1;
  const configs = Array.from({ length: size }, (_, index) => ({ eligible: index <= 1, weight: +(index === leader) }));
  const cluster = new Cluster(configs, { ...TIMING, voters });
  cluster.start();
  if (election !== "") cluster.command(1, { kind: "enter", election, byWeight: false, rebalances: false });
  cluster.run(4000);
  if (down) cluster.crash(down);
  if (deaf) cluster.block(1, deaf);
  cluster.run(8000);
  assertEquals(cluster.leadersOf(election), [1]);
  return cluster;
}

/** Returns the times of m1's requests to m2 from now on. The first `lost` of them do not arrive. */
function requestsIn(cluster, lost) {
  const times = [];
  let isLost = false;
  cluster.onSend = (from, to, { request }) => {
    isLost = from === 1 && to === 2 && request !== undefined && times.push(cluster.now) <= lost;
  };
  cluster.passes = () => !isLost;
  return times;
}

function countHastened(times) {
  return times.filter((at, index) => at - times[index - 1] === TIMING.interval / 16).length;
}

for (const [name, shape] of Object.entries(NO_SPARE)) {
  for (const [kind, election, lost] of [["the default", "", 18], ["a named", "job", 13]]) {
    Deno.test(`with ${name}, ${kind} lead outlasts ${lost} lost requests in a row`, () => {
      const cluster = led(election, shape);
      const from = cluster.now;
      const times = requestsIn(cluster, lost);
      cluster.run(3000);
      assert(times.length > lost);
      assertEquals(cluster.since(from, "m1").filter((what) => what.startsWith("resigned")), []);
    });
  }
}

Deno.test("a voter that stays silent gets at most twelve faster retries", () => {
  const cluster = led("", { size: 2 });
  const times = requestsIn(cluster, Infinity);
  cluster.run(10_000);
  const hastened = countHastened(times);
  assert(hastened > 0);
  assertLessOrEqual(hastened, 12);
});

Deno.test("a leader with a voter to spare keeps the usual pace, even if it is cut off", () => {
  const cluster = led("", { size: 3 });
  const times = requestsIn(cluster, Infinity);
  cluster.cut(1, 3);
  cluster.run(3000);
  assertEquals(countHastened(times), 0);
});

Deno.test("a voter whose acks are late gets no faster retries", () => {
  const cluster = led("", { size: 2 });
  cluster.delay = 120;
  cluster.run(2000);
  const times = requestsIn(cluster, Infinity);
  cluster.run(1500);
  assertEquals(countHastened(times), 0);
});

Deno.test("a slow voter gets no faster retries even if the mean round trip is short", () => {
  const cluster = led("", { size: 2 });
  const [voter] = cluster.state(1).membership.peers.values();
  voter.lateAckAt = cluster.now;
  const times = requestsIn(cluster, Infinity);
  cluster.run(1500);
  assertEquals(countHastened(times), 0);
});

Deno.test("no faster retry goes out when its answer would come after the lease", () => {
  const cluster = led("", { size: 2 });
  cluster.delay = 40;
  // The answer to a retry comes at once, so it measures the round trip.
  for (let samples = 0; samples < 30; samples++) {
    const { roundTrips } = cluster.state(1).membership;
    const { latestAt } = roundTrips;
    requestsIn(cluster, 2);
    cluster.runUntil(() => roundTrips.latestAt > latestAt, TIMING.timeout);
  }
  const times = requestsIn(cluster, Infinity);
  cluster.runUntil(() => cluster.leaders.length === 0, TIMING.timeout);
  const left = cluster.now - times.findLast((at, index) => at - times[index - 1] === TIMING.interval / 16);
  const spare = left - 2 * cluster.delay;
  assert(spare >= -1 && spare <= TIMING.interval / 16 + 1, `the last one has ${left} ms for its round trip`);
});

Deno.test("distant non-voters cost a near voter none of its faster retries", () => {
  const cluster = led("", { size: 20, voters: [1, 2] });
  cluster.onSend = (from, to) => cluster.delay = from > 2 || to > 2 ? 80 : 1;
  cluster.run(6000);
  const [from, { onSend }] = [cluster.now, cluster];
  const times = requestsIn(cluster, 13);
  const lose = cluster.onSend;
  cluster.onSend = (...args) => [onSend, lose].forEach((each) => each(...args));
  cluster.run(2000);
  assert(times.length > 13);
  assertEquals(cluster.since(from, "m1").filter((what) => what.startsWith("resigned")), []);
});

Deno.test("with a witness, a handshake that has waited for the store slows no retries", () => {
  const cluster = new Cluster([{}, {}], { ...TIMING, witness: WITNESS });
  cluster.start();
  cluster.delay = 150;
  const { membership } = cluster.state(1);
  const [peer] = membership.peers.values();
  cluster.runUntil(() => peer.alive, 1000);
  assertEquals([membership.roundTrips.mean, isSlow(membership, peer)], [300, false]);
  cluster.delay = 1;
  cluster.run(1000);
  // Each list causes a heartbeat, and a ping that soon follows another is acked.
  for (let lists = 0; lists < 2; lists++) {
    cluster.tell(1);
    cluster.run(10);
  }
  assertEquals(membership.roundTrips.mean, 2);
});

Deno.test("with a witness, a late handshake with a process that has been admitted before slows the retries", () => {
  const cluster = new Cluster([{}, {}], { ...TIMING, witness: WITNESS });
  cluster.start();
  cluster.run(1000);
  // An exact sample, which an upper bound would not replace.
  for (let lists = 0; lists < 2; lists++) {
    cluster.tell(1);
    cluster.run(10);
  }
  const { membership } = cluster.state(1);
  const [peer] = membership.peers.values();
  cluster.cut(1, 2);
  cluster.run(3000);
  assertEquals([peer.alive, membership.roundTrips.latest], [false, 2]);
  cluster.delay = 150;
  cluster.heal();
  cluster.runUntil(() => peer.alive, 3000);
  assertEquals([membership.roundTrips.latest, isSlow(membership, peer)], [300, true]);
});

Deno.test("with a witness, the handshake with a restarted peer may have waited for the store again", () => {
  const cluster = new Cluster([{}, {}], { ...TIMING, witness: WITNESS });
  cluster.start();
  cluster.run(1000);
  const { membership } = cluster.state(1);
  const [peer] = membership.peers.values();
  cluster.crash(2);
  cluster.run(3000);
  cluster.delay = 150;
  // The new process lists only itself, so the handshake begins with a ping of m1.
  cluster.reconfigure(2, {}, [2]);
  cluster.start(2);
  cluster.runUntil(() => peer.alive, 3000);
  assertEquals([membership.roundTrips.latest, membership.roundTrips.isUpperBound], [300, true]);
});
