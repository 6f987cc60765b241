/** Named elections on a slow network, and on machines that can hardly keep up. */

import { assertEquals, assertLess } from "@std/assert";
import { Crowd } from "./crowd.ts";
import { INTERVAL, TIMEOUT } from "./harness.ts";

Deno.test("elections get leaders at the first try though a round trip takes six intervals", () => {
  const crowd = new Crowd(10, 3, 3, { timeout: 3 * TIMEOUT, quarantine: 4 * TIMEOUT });
  crowd.delay = 3 * INTERVAL;
  crowd.runUntilLed(10, 10 * TIMEOUT);
  assertEquals(crowd.sent.get("release"), undefined, "no member should abandon a candidacy");
});

Deno.test("machines that need longer than a lease for a burst of claims elect all leaders, and keep them", () => {
  const crowd = new Crowd(600);
  crowd.cost = 0.5;
  crowd.runUntilLed(600, 30 * TIMEOUT);
  crowd.run(20 * TIMEOUT);
  assertEquals(crowd.led, 600);
});

for (const [size, elections, datagramCost] of [[3, 36, 20], [3, 300, 15], [5, 100, 8]]) {
  Deno.test(`${size} members with ${elections} elections and little CPU recover from a common pause`, () => {
    const crowd = new Crowd(elections, size, size, { interval: 200, timeout: 1000 });
    const sentIn = (ms) => {
      crowd.sent.clear();
      crowd.run(ms);
      return [...crowd.sent.values()].reduce((sum, count) => sum + count);
    };
    crowd.run(10_000);
    Object.assign(crowd, { datagramCost, cost: 0.5 });
    const calm = sentIn(10_000);
    crowd.now += 2000;
    let vacant = 0;
    for (let ms = 0; ms < 30_000; ms += 100) {
      crowd.run(100);
      if (!crowd.hasLeader) vacant += 100;
    }
    assertLess(vacant, 5000);
    assertEquals(crowd.led, elections);
    assertLess(sentIn(10_000), 1.25 * calm);
  });
}

for (const [delay, within] of [[35, 1500], [75, 6000]]) {
  Deno.test(`a route that has become ${delay} ms long does not count as congested for good`, () => {
    const crowd = new Crowd(1000, 3, 3, { interval: 200, timeout: 1000 });
    crowd.run(8000);
    crowd.delay = delay;
    crowd.run(8000);
    crowd.now += 2000;
    crowd.runUntilLed(1000, within);
  });
}

Deno.test("a far successor that the application chose gets more leads than its window holds", () => {
  const crowd = new Crowd(300, 3, 3, { interval: 200, timeout: 1000 });
  crowd.delay = 120;
  crowd.run(20_000);
  const [first, second, third] = crowd.shares;
  const events = Array.from({ length: 300 }, (_, n) => ({ kind: "resign", election: `shard-${n}`, to: "m2" }));
  crowd.command(0, { kind: "batch", events });
  crowd.run(12_000);
  assertEquals(crowd.shares, [0, first + second, third]);
});
