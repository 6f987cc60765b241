/** Tests ten thousand elections over one membership of three. */

import { assert, assertEquals } from "@std/assert";
import { leaderOf } from "../../../src/core/step.ts";
import { Cluster } from "../../core/cluster.ts";
import { Crowd } from "../../core/crowd.ts";
import { INTERVAL, TIMEOUT } from "../../core/harness.ts";

/** The fewest elections that a member must win in an interval. */
const AT_ONCE = 200;

Deno.test("in steady state a thousand elections cost as many messages as one", () => {
  const [one, thousand] = [1, 1000].map((elections) => {
    const crowd = new Crowd(elections);
    crowd.runUntilLed(elections, 10 * TIMEOUT);
    crowd.run(20 * TIMEOUT);
    crowd.sent.clear();
    crowd.run(10 * TIMEOUT);
    return crowd.sent;
  });
  const others = ["claims", "votes", "list", "list-request", "release"];
  assertEquals(
    others.map((kind) => thousand!.get(kind) ?? 0),
    [0, 0, 0, 0, 0],
    "steady traffic should not mention individual elections",
  );
  assertEquals(thousand!.get("ping"), one!.get("ping"), "as many pings");
  assertEquals(thousand!.get("ack"), one!.get("ack"), "as many acks: answers ride on heartbeats");
});

Deno.test("beyond ten members, named elections add at most two messages an interval for each member and voter", () => {
  const [size, voters, intervals] = [20, [1, 2, 3, 4, 5], 20];
  const [without, withNamed] = [0, 3].map((leads) => {
    const cluster = new Cluster(Array.from({ length: size }, () => ({})), { voters });
    cluster.start();
    for (let index = 0; index < leads * size; index++) {
      cluster.command(index % size + 1, { kind: "enter", election: `job-${index}`, byWeight: false, rebalances: true });
    }
    cluster.run(5 * TIMEOUT);
    assertEquals([...cluster.shares.values()], Array(size).fill(leads), "the leads of each member");
    let sent = 0;
    cluster.onSend = () => sent += 1;
    cluster.run(intervals * INTERVAL);
    return sent / intervals;
  });
  const added = (withNamed! - without!) / (size * voters.length);
  assert(added <= 2, `each member and voter exchange at most two more messages an interval, got ${added}`);
});

Deno.test("a calm cluster of thirty fills a named election, spreads the news and hands it over without delay", () => {
  const size = 30;
  const cluster = new Cluster(Array.from({ length: size }, () => ({})), { voters: [1, 2, 3, 4, 5, 6, 7] });
  const entry = { kind: "enter", election: "job", byWeight: false, rebalances: false } as const;
  cluster.start();
  cluster.run(4 * TIMEOUT);
  cluster.command(20, entry);
  cluster.command(21, entry);
  cluster.runUntil(() => cluster.leadersOf("job").length === 1, 3 * INTERVAL);
  const [first] = cluster.leadersOf("job");
  const isKnown = (): boolean => cluster.configs.every((_, index) => leaderOf(cluster.state(index + 1), "job"));
  cluster.runUntil(isKnown, 2 * size / 5 * INTERVAL);
  cluster.run(2 * TIMEOUT);
  cluster.command(first!, { kind: "resign", election: "job" });
  cluster.run(3 * cluster.delay);
  assertEquals(cluster.leadersOf("job"), [first === 20 ? 21 : 20], "the leader after one and a half round trips");
});

Deno.test("ten thousand elections are led soon, evenly, and again after a crash and a hand-over", () => {
  const crowd = new Crowd(10_000);
  const quarantine = TIMEOUT;
  const started = crowd.runUntilLed(10_000, 20 * TIMEOUT);
  assert(
    started <= quarantine + (10_000 / AT_ONCE) * INTERVAL,
    `all are led within an interval for each 200, got ${started} ms`,
  );
  crowd.run(40 * TIMEOUT);
  const [most, least] = [Math.max(...crowd.shares), Math.min(...crowd.shares)];
  assert(most <= 1.25 * 10_000 / 3, `the busiest member should lead at most 1.25 times the mean, got ${crowd.shares}`);
  assert(least > 0 && crowd.led === 10_000, `all are led, got ${crowd.shares}`);
  const [lost] = crowd.shares;
  crowd.crash(0);
  const ms = crowd.runUntilLed(10_000, 20 * TIMEOUT);
  const bound = TIMEOUT + 2 * INTERVAL + (lost! / AT_ONCE) * INTERVAL;
  assert(ms <= bound, `the crashed member's elections should have new leaders within ${bound} ms, got ${ms} ms`);
});

Deno.test("a member that closes with two hundred leads hands them over within a few round trips", () => {
  const crowd = new Crowd(600);
  crowd.runUntilLed(600, 10 * TIMEOUT);
  crowd.run(20 * TIMEOUT);
  const [given] = crowd.shares;
  assert(given! > 150, `the first member should lead about a third, got ${given}`);
  crowd.close(0);
  const ms = crowd.runUntilLed(600, TIMEOUT);
  assert(ms <= INTERVAL / 2, `all are led again within half an interval, got ${ms} ms`);
});

for (const [size, most] of [[3, 1.25], [5, 1.25], [10, 1.4]] as const) {
  Deno.test(`a thousand elections on ${size} are balanced again within ten timeouts of each change, and none moves twice`, () => {
    const crowd = new Crowd(1000, size, size - 1);
    const settle = (change: string, members: number): void => {
      crowd.moves.clear();
      crowd.run(10 * TIMEOUT);
      assertEquals(crowd.led, 1000, `all are led after ${change}`);
      const fullest = Math.max(...crowd.shares) * members / 1000;
      assert(fullest <= most, `the fullest of ${size} leads ${most} times the mean after ${change}, got ${fullest}`);
      const restless = [...crowd.moves].filter(([, times]) => times > 1);
      assertEquals(restless, [], `nothing moves twice after ${change}`);
    };
    crowd.runUntilLed(1000, 10 * TIMEOUT);
    crowd.run(10 * TIMEOUT);
    crowd.start(size - 1);
    settle("one has joined", size);
    crowd.crash(0);
    settle("one has crashed", size - 1);
    crowd.start(0);
    settle("it is back", size);
    crowd.close(1);
    crowd.run(INTERVAL);
    crowd.crash(1);
    settle("one has left", size - 1);
  });
}
