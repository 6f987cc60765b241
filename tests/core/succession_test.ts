import { assert, assertEquals } from "@std/assert";
import { Cluster } from "./cluster.ts";

/** Long enough to tell a wait of some round trips from a wait of an interval. */
const TIMING = { interval: 1000, timeout: 5000 };
const ENDINGS = [{ kind: "resign" }, { kind: "close" }, { kind: "stall", stalled: true }] as const;

function led(roundTrip: number, weights = [5, 4, 3, 2, 1], quorum: "majority" | "none" = "majority"): Cluster {
  const cluster = new Cluster(weights.map((weight) => ({ weight })), { ...TIMING, quorum });
  cluster.delay = roundTrip / 2;
  cluster.start();
  cluster.run(TIMING.timeout + 500);
  assertEquals(cluster.leaders, ["m1"]);
  return cluster;
}

for (const ending of ENDINGS) {
  Deno.test(`${ending.kind}: the successor leads after one and a half round trips`, () => {
    const cluster = led(40);
    cluster.command(1, ending);
    cluster.run(60);
    assertEquals(cluster.leaders, ["m2"]);
  });

  Deno.test(`${ending.kind}: the next member leads after three round trips if the successor has crashed`, () => {
    const cluster = led(40);
    cluster.crash(2);
    cluster.command(1, ending);
    cluster.run(120);
    assertEquals(cluster.leaders, ["m3"]);
  });
}

Deno.test("a successor may be 40 ms late on a fast network, and most of an interval if the application chose it", () => {
  for (const [late, to] of [[40, undefined], [900, "m2"]] as const) {
    const cluster = led(2);
    cluster.pause(2, late);
    cluster.command(1, { kind: "resign", to });
    cluster.run(late + 5);
    assertEquals(cluster.leaders, ["m2"], `${late} ms late`);
  }
});

Deno.test("one of two successors leads if the first wakes up while the second stands", () => {
  for (let late = 49; late <= 54; late++) {
    const cluster = led(2);
    cluster.pause(2, late);
    cluster.command(1, { kind: "resign" });
    cluster.run(late + 20);
    assert(cluster.leaders.length === 1, `m2 or m3 should lead after a pause of ${late} ms:\n${cluster.story()}`);
  }
});

Deno.test("two successors that need each other's vote agree at once, whichever has the higher term", () => {
  // m3 stands 9 ms before m2, so a skew of 9 ms gives both the same term.
  for (const skew of [0, 9, 500]) {
    const cluster = led(2, [3, 2, 1]);
    cluster.skews.set(3, skew);
    cluster.pause(2, 60);
    cluster.command(1, { kind: "close" });
    cluster.run(80);
    assert(cluster.leaders.length === 1, `m2 or m3 should lead if m3's clock is ${skew} ms ahead:\n${cluster.story()}`);
  }
});

Deno.test('with quorum "none" a late successor is not replaced, because both would lead', () => {
  const cluster = led(2, [3, 2, 1], "none");
  cluster.pause(2, 200);
  cluster.command(1, { kind: "resign" });
  cluster.run(205);
  assertEquals(cluster.leaders, ["m2"]);
});
