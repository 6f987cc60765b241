/** Even shards in large numbers, and in a cluster whose members hear of most moves late. */

import { assertEquals, assertLessOrEqual } from "@std/assert";
import { Cluster } from "../../core/cluster.ts";
import { Crowd } from "../../core/crowd.ts";
import { TIMEOUT } from "../../core/harness.ts";

function assertEven(shares: readonly number[], shards: number): void {
  const even = shares.map((_, place) => Math.floor((shards + place) / shares.length));
  assertEquals(shares.toSorted((a, b) => a - b), even);
}

Deno.test("ten thousand shards stay even, and a join, a crash and a close each move one share", () => {
  const shards = 10_000;
  const crowd = new Crowd(shards, 5, 0);
  const settle = (running: readonly number[]): number => {
    crowd.moves.clear();
    crowd.run(30 * TIMEOUT);
    assertEven(crowd.shares.filter((_, index) => running.includes(index)), shards);
    return [...crowd.moves.values()].reduce((sum, count) => sum + count, 0);
  };
  for (const index of [0, 1, 2, 3]) crowd.start(index, shards, true);
  settle([0, 1, 2, 3]);
  crowd.start(4, shards, true);
  assertEquals(settle([0, 1, 2, 3, 4]), shards / 5, "moves after a join");
  crowd.crash(0);
  assertLessOrEqual(settle([1, 2, 3, 4]), 1.1 * shards / 5, "moves after a crash");
  crowd.close(1);
  assertLessOrEqual(settle([2, 3, 4]), 1.1 * shards / 4, "moves after a close");
  assertEquals(settle([2, 3, 4]), 0, "moves in a calm cluster");
});

Deno.test("among twenty members with five voters, shards become even, and a change moves at most two shares", () => {
  for (const shards of [7, 50, 203]) {
    const size = 20;
    const cluster = new Cluster(Array.from({ length: size }, () => ({})), { voters: [1, 2, 3, 4, 5] });
    const names = Array.from({ length: shards }, (_, index) => `shard-${index}`);
    const members = new Set<number>();
    const join = (member: number): void => {
      members.add(member);
      for (const election of names) {
        cluster.command(member, { kind: "enter", election, byWeight: false, rebalances: true, isShard: true });
      }
    };
    const wins = (): number => cluster.happenings.filter(({ what }) => what.startsWith("elected ")).length;
    const settle = (): number => {
      const before = wins();
      cluster.run(15 * TIMEOUT);
      const { shares } = cluster;
      assertEven([...members].map((member) => shares.get(member) ?? 0), shards);
      return wins() - before;
    };
    cluster.start();
    for (let member = 1; member < size; member++) join(member);
    settle();
    join(size);
    assertLessOrEqual(settle(), 2 * Math.ceil(shards / size), "moves after a join");
    const owner = names.flatMap((name) => cluster.leadersOf(name)).find((member) => member > 5)!;
    cluster.crash(owner);
    members.delete(owner);
    assertLessOrEqual(settle(), 2 * Math.ceil(shards / size), "moves after a crash");
  }
});
