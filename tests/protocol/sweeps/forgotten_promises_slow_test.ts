/** Tests restarted members, which have forgotten their promises. No later input may produce two leaders at once. */

import { assert, assertEquals, assertGreater } from "@std/assert";
import { Cluster } from "../../core/cluster.ts";
import { EPOCH } from "../../core/harness.ts";

const [INTERVAL, TIMEOUT] = [200, 1000];

/** Runs for `ms` and returns the time with more than one leader, in ms. */
function overlap(cluster: Cluster, ms: number): number {
  let two = 0;
  for (let at = 0; at < ms; at++) {
    cluster.run(1, Infinity);
    if (cluster.leaders.length > 1) two += 1;
  }
  return two;
}

/** Creates five voters whose terms are consecutive, because an external token is ahead of their clocks. */
function consecutive(): Cluster {
  const weights = [10, 9, 1, 8, 0];
  const options = { interval: INTERVAL, timeout: TIMEOUT, quarantine: TIMEOUT };
  const cluster = new Cluster(weights.map((weight) => ({ weight })), options);
  cluster.start();
  cluster.run(3 * TIMEOUT);
  for (const n of [1, 2, 3, 4, 5]) cluster.command(n, { kind: "advance-term", term: EPOCH + 1e7 });
  cluster.run(1500);
  return cluster;
}

/**
 * Gives two candidates the same term number: a voter grants it to the first, forgets it, and grants it to the second.
 */
function collide(cutFor: number, resignAfter: number, healAfter: number): { overlap: number; led: boolean } {
  const cluster = consecutive();
  const block = (from: readonly number[], to: readonly number[]): void => {
    for (const a of from) for (const b of to) cluster.block(a, b);
  };
  block([1, 2, 3], [4, 5]);
  cluster.command(1, { kind: "advance-term", term: cluster.tokens.at(-1)! });
  cluster.run(cutFor);
  cluster.crash(3);
  cluster.heal();
  block([1, 2], [3, 4, 5]);
  block([3], [1, 2]);
  cluster.start(3);
  cluster.run(resignAfter, Infinity);
  if (!cluster.leaders.includes("m1")) return { overlap: 0, led: false };
  cluster.command(1, { kind: "resign" });
  cluster.run(Math.max(0, healAfter - resignAfter), Infinity);
  cluster.heal();
  block([1, 2], [3, 4]);
  block([3], [1, 2]);
  return { overlap: overlap(cluster, 1500), led: true };
}

Deno.test("a successor takes the grants of the term that was released to it, and of no other candidate's term", () => {
  let led = 0;
  for (let cutFor = 300; cutFor <= 900; cutFor += 60) {
    for (let resignAfter = 500; resignAfter <= 900; resignAfter += 80) {
      for (let healAfter = 850; healAfter <= 1000; healAfter += 50) {
        const outcome = collide(cutFor, resignAfter, healAfter);
        const when = `cut for ${cutFor} ms, resigned after ${resignAfter}, healed after ${healAfter}`;
        assertEquals(outcome.overlap, 0, `two members led, ${when}`);
        if (outcome.led) led += 1;
      }
    }
  }
  assertGreater(led, 200, "m1 must have led before it resigned, or nothing was tried");
});

Deno.test("a list that gets shorter at a graceful restart does not make two leaders", () => {
  for (let size = 2; size <= 5; size++) {
    const all = Array.from({ length: size }, (_, index) => index + 1);
    const left = all.slice(0, -1);
    for (const pause of [0, 1, INTERVAL / 2, TIMEOUT / 2, TIMEOUT]) {
      const options = { interval: INTERVAL, timeout: TIMEOUT, quarantine: TIMEOUT };
      const cluster = new Cluster(all.map((n) => ({ weight: n })), options);
      cluster.start();
      cluster.run(3 * TIMEOUT);
      assertEquals(cluster.leaders, [`m${size}`], "the member that the shorter list leaves out leads");
      for (const n of left) cluster.command(n, { kind: "close" });
      cluster.run(10, Infinity);
      for (const n of left) {
        cluster.crash(n);
        cluster.reconfigure(n, {}, left);
        cluster.start(n);
        cluster.run(pause / left.length, Infinity);
      }
      assertEquals(overlap(cluster, 3 * TIMEOUT), 0, `${size} to ${size - 1} members, ${pause} ms apart`);
      const [leader = "", ...more] = cluster.leaders;
      assert(more.length === 0 && left.includes(Number(leader.slice(1))), `one of ${left} leads, got ${leader}`);
    }
  }
});

Deno.test("voters that restart with a shorter timeout withhold their votes for the old one if so configured", () => {
  const restart = (quarantine: number): number => {
    const cluster = new Cluster([{ weight: 1 }, { weight: 2 }, { weight: 3 }], { interval: 1000, timeout: 5000 });
    cluster.start();
    cluster.run(12_000);
    assertEquals(cluster.leaders, ["m3"]);
    for (const n of [1, 2]) {
      cluster.crash(n);
      cluster.reconfigure(n, { interval: 100, timeout: 500, quarantine });
      cluster.cut(n, 3);
    }
    cluster.start(1, 2);
    return overlap(cluster, 6000);
  };
  assertEquals(restart(5000), 0);
  assertGreater(
    restart(500),
    1000,
    "without the old timeout as quarantine, leaders should overlap, as the manual warns",
  );
});

Deno.test("voters that a live list no longer names do not help a leader beside one of the new list", () => {
  const options = { interval: INTERVAL, timeout: TIMEOUT, quarantine: TIMEOUT };
  for (const told of [true, false]) {
    const cluster = new Cluster([9, 1, 1, 5, 4].map((weight) => ({ weight })), options);
    const running = new Set<number>();
    const give = (list: readonly number[]): void => {
      for (const n of [1, 2, 3, 4, 5]) {
        cluster.reconfigure(n, {}, list);
        if (running.has(n) && (told || list.includes(n))) cluster.tell(n);
        else if (running.has(n)) {
          running.delete(n);
          cluster.crash(n);
        } else if (list.includes(n)) {
          running.add(n);
          cluster.start(n);
        }
      }
      cluster.run(5 * TIMEOUT);
    };
    // Each step adds or removes one voter, and all members learn of it before the next step.
    for (const list of [[1, 2, 3], [1, 2], [1, 2, 4], [1, 4], [1, 4, 5]]) give(list);
    assertEquals(cluster.leaders, ["m1"], "the heaviest of all leads all the while");
    for (const a of [1, 2, 3]) for (const b of [4, 5]) cluster.cut(a, b);
    assertEquals(overlap(cluster, 10_000), 0, told ? "removed members still run" : "removed members are stopped");
    assertEquals(cluster.leaders, ["m4"], "the majority of the newest list leads");
  }
});

Deno.test("an until-idle quarantine is unsafe if a list shrinks, as documented", () => {
  const cluster = new Cluster([{ weight: 1 }, { weight: 2 }, { weight: 3 }], { quarantine: "until-idle" });
  cluster.start();
  cluster.run(2000);
  for (const n of [1, 2]) {
    cluster.crash(n);
    cluster.reconfigure(n, {}, [1, 2]);
    cluster.cut(n, 3);
  }
  cluster.start(1, 2);
  assert(overlap(cluster, 1000) > 100, "the other mode would not be needed");
});
