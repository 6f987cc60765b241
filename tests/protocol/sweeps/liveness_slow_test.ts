/**
 * Tests liveness. Once an eligible voter steadily exchanges pings with a quorum, a leader is elected within five
 * timeouts, regardless of other links and weights.
 */

import { assert, assertLess } from "@std/assert";
import { nextRandom } from "../../../src/core/util/random.ts";
import { Cluster } from "../../core/cluster.ts";
import {
  between,
  block,
  BOUND,
  clusterOf,
  INTERVAL,
  type Link,
  longestVacancy,
  testScenes,
  testTopologies,
} from "./liveness.ts";

// More of both are in liveness_nightly_test.ts.
testScenes([1]);
testTopologies(100);

Deno.test("no member blocks a heavier candidate if answers take longer than an interval", () => {
  for (
    const [size, interval, delay] of [[5, 200, 210], [7, 200, 250], [9, 100, 130], [3, 20, 50], [3, 100, 300]] as const
  ) {
    for (const seed of [1, 2, 3]) {
      const members = Array.from({ length: size }, (_, index) => ({ weight: size - index, seed: seed * 100 + index }));
      const cluster = new Cluster(members, { interval, timeout: 1000, quarantine: 1000 });
      cluster.delay = delay;
      cluster.start();
      cluster.run(1000);
      const longest = longestVacancy(cluster, 20_000);
      assertLess(longest, 2500, `${size} members, ${interval} ms, ${delay} ms each way: nobody led for ${longest} ms`);
      const elections = cluster.happenings.filter(({ what }) => what === "elected").length;
      assertLess(elections, 3, `${size} members, ${interval} ms, ${delay} ms each way: elections`);
    }
  }
});

Deno.test("heavy candidates whose votes are lost do not keep a light one from leading for long", () => {
  for (const [size, heavy, timeout] of [[5, 2, 600], [7, 3, 600], [7, 3, 1000], [9, 4, 1000]] as const) {
    const members = Array.from({ length: size }, (_, index) => ({ weight: size - index, seed: index }));
    const cluster = new Cluster(members, { interval: INTERVAL, timeout, quarantine: timeout });
    // Messages to the heavy members pass only on a heartbeat. Votes for them are sent between heartbeats and are lost.
    cluster.passes = (_from, to) => to > heavy || cluster.now % INTERVAL < 2;
    cluster.start();
    cluster.run(timeout);
    const longest = longestVacancy(cluster, 60 * timeout) / timeout;
    assertLess(longest, BOUND, `${heavy} heavy of ${size}, ${timeout} ms: nobody led for ${longest} timeouts`);
  }
});

Deno.test("flapping links and restarting peers do not keep a member with a quorum from leading", () => {
  const vacancies: number[] = [];
  for (let seed = 1; seed <= 40; seed++) {
    const random = { word: seed * 104_729 };
    const size = 3 + Math.floor(nextRandom(random) * 5);
    const timeout = INTERVAL * [5, 8, 15][Math.floor(nextRandom(random) * 3)]!;
    const all = Array.from({ length: size }, (_, index) => index + 1);
    const good = 1 + Math.floor(nextRandom(random) * size);
    const others = all.filter((n) => n !== good);
    const start = Math.floor(nextRandom(random) * others.length);
    const reached = new Set([...others, ...others].slice(start, start + Math.floor(size / 2)));
    const stays = ([a, b]: Link): boolean => (a === good && reached.has(b)) || (b === good && reached.has(a));
    const links = between(all, all).filter((link) => !stays(link));
    const pace = timeout * [0.2, 0.5, 1, 2][Math.floor(nextRandom(random) * 4)]!;
    const share = 0.2 + 0.6 * nextRandom(random);
    const cluster = clusterOf(size, timeout, seed);
    let next = cluster.now;
    const longest = longestVacancy(cluster, 40 * timeout, () => {
      if (cluster.now < next) return;
      next = cluster.now + pace * (0.5 + nextRandom(random));
      cluster.heal();
      block(cluster, links.filter(() => nextRandom(random) < share));
      const unlucky = all[Math.floor(nextRandom(random) * size)]!;
      if (nextRandom(random) < 0.9 || unlucky === good || reached.has(unlucky)) return;
      cluster.crash(unlucky);
      cluster.start(unlucky);
    }) / timeout;
    vacancies.push(longest);
    assertLess(longest, BOUND, `seed ${seed}: nobody led for ${longest} timeouts`);
  }
  assert(vacancies.some((longest) => longest > 0.5), "the faulty links should have had some effect");
});
