import { assert, assertEquals, assertLess } from "@std/assert";
import { FlapDamping } from "../../../src/core/election/flap_damping.ts";
import { LIMITS } from "../../../src/base/limits.ts";
import { Cluster } from "../../core/cluster.ts";

const [INTERVAL, TIMEOUT] = [200, 1000];
const COMMON = { interval: INTERVAL, timeout: TIMEOUT, quarantine: TIMEOUT };

function clusterOf(preemptAfter: number): Cluster {
  return new Cluster([{ weight: 1 }, { weight: 2 }, { weight: 3 }], { ...COMMON, preemptAfter });
}

/** Returns the times of leader changes, in ms since `from`. */
function elections(cluster: Cluster, from: number): number[] {
  return cluster.happenings.filter(({ at, what }) => at >= from && what === "elected").map(({ at }) => at - from);
}

Deno.test("a heavier member takes over only with preempt, and only after the delay", () => {
  for (const after of [TIMEOUT, 5 * TIMEOUT]) {
    const cluster = clusterOf(after);
    cluster.start(1, 2);
    cluster.run(2 * TIMEOUT);
    assertEquals(cluster.leaders, ["m2"], "the heaviest running member should lead");
    const from = cluster.now;
    cluster.start(3);
    cluster.run(after - INTERVAL);
    assertEquals(cluster.leaders, ["m2"], `m3 has not been healthy for ${after} ms`);
    cluster.run(3 * INTERVAL);
    assertEquals(cluster.leaders, ["m3"], `m3 has been healthy for ${after} ms`);
    assert(cluster.since(from, "m2").includes("resigned outweighed"), cluster.story());
    const settled = cluster.now;
    cluster.run(10 * TIMEOUT);
    assertEquals(cluster.since(settled), [], "nothing more happens");
  }
});

Deno.test("a heavy member that crashes every five seconds moves the lead at most twelve times in two minutes", () => {
  for (const downFor of [100, TIMEOUT]) {
    const cluster = clusterOf(TIMEOUT);
    cluster.start();
    cluster.run(3 * TIMEOUT);
    const from = cluster.now;
    while (cluster.now - from < 120_000) {
      cluster.run(5000 - downFor);
      cluster.crash(3);
      cluster.run(downFor);
      cluster.start(3);
    }
    const changes = elections(cluster, from);
    assertLess(changes.length, 13, `the lead moved after ${changes.join(", ")} ms`);
    assert(changes.length > 4, "m3 is given more than one chance");
  }
});

Deno.test("a heavier member that is cut off from a quorum is handed the lead less and less often", () => {
  const cluster = new Cluster([5, 4, 3, 2, 1].map((weight) => ({ weight })), { ...COMMON, preemptAfter: TIMEOUT });
  cluster.start(2, 3, 4, 5);
  cluster.run(3 * TIMEOUT);
  for (const n of [3, 4, 5]) cluster.cut(1, n);
  const from = cluster.now;
  cluster.start(1);
  cluster.run(150 * TIMEOUT);
  const offers = cluster.happenings.filter(({ at, member, what }) =>
    at >= from && what === "resigned outweighed" &&
    member === "m2"
  );
  const times = offers.map(({ at }) => at - from);
  assert(offers.length >= 4 && offers.length <= 8, `m1 was handed the lead after ${times.join(", ")} ms`);
  const gaps = times.slice(1).map((at, index) => at - times[index]!);
  for (const [index, gap] of gaps.slice(1).entries()) {
    assert(gap > 1.5 * gaps[index]!, `each time it waits longer: it was handed the lead after ${times.join(", ")} ms`);
  }
  cluster.heal();
  cluster.run(80 * TIMEOUT);
  assertEquals(cluster.leaders, ["m1"], "as soon as it can lead it gets another chance");
});

const HEAVY = { id: "heavy", address: "10.0.0.1:1", weight: 9 };
const LIGHT = { id: "light", address: "10.0.0.2:1", weight: 1 };

Deno.test("a member's hold-off doubles with each short tenure, up to 64 timeouts", () => {
  const damping = new FlapDamping(TIMEOUT);
  const holds: number[] = [];
  let now = 0;
  for (let round = 0; round < 8; round++) {
    damping.begin(HEAVY, now);
    now += 9 * TIMEOUT;
    damping.end(now);
    damping.begin(LIGHT, now + TIMEOUT);
    holds.push((damping.heldBackUntil(HEAVY) - now) / TIMEOUT);
    now += 20 * TIMEOUT;
  }
  assertEquals(holds, [2, 4, 8, 16, 32, 64, 64, 64]);
  damping.begin(HEAVY, now);
  damping.end(now + 10 * TIMEOUT);
  damping.begin(LIGHT, now + 11 * TIMEOUT);
  assertEquals(damping.heldBackUntil(HEAVY), -Infinity, "ten timeouts in office should clear earlier failures");
});

Deno.test("a member is held back under its id and under its address, and by its own failures only", () => {
  const damping = new FlapDamping(TIMEOUT);
  damping.begin(HEAVY, 0);
  damping.end(100);
  damping.begin(LIGHT, 200);
  assertEquals(damping.heldBackUntil({ ...HEAVY, address: "10.0.0.9:1" }), 100 + 2 * TIMEOUT);
  assertEquals(damping.heldBackUntil({ ...HEAVY, id: "another" }), 100 + 2 * TIMEOUT);
  assertEquals(damping.heldBackUntil({ id: "another", address: "10.0.0.9:1", weight: 9 }), -Infinity);
  damping.begin(HEAVY, 300);
  assertEquals(damping.heldBackUntil(LIGHT), -Infinity, "yielding to a heavier member should not count as a failure");
});

Deno.test("a member that was offered the lead and did not take it has failed", () => {
  const damping = new FlapDamping(TIMEOUT);
  damping.begin(LIGHT, 0);
  damping.offer(HEAVY);
  damping.end(50 * TIMEOUT);
  damping.begin(LIGHT, 51 * TIMEOUT);
  assertEquals(damping.heldBackUntil(HEAVY), 53 * TIMEOUT);
  damping.offer(HEAVY);
  damping.end(60 * TIMEOUT);
  damping.begin(HEAVY, 60 * TIMEOUT);
  assertEquals(damping.heldBackUntil(HEAVY), 53 * TIMEOUT, "accepting the offer should not count as another failure");
});

Deno.test("a crash is a failure even with a heavier successor; yielding after a long tenure is forgiven", () => {
  const [middle, timeout] = [{ id: "middle", address: "10.0.0.3:1", weight: 5 }, TIMEOUT];
  const crashed = new FlapDamping(timeout);
  crashed.begin(middle, 0);
  crashed.end(timeout / 2);
  crashed.begin(HEAVY, 2 * timeout);
  assertEquals(crashed.heldBackUntil(middle), 2.5 * timeout, "two timeouts from its end");
  const forgiven = new FlapDamping(timeout);
  forgiven.begin(middle, 0);
  forgiven.end(timeout);
  forgiven.begin(LIGHT, 2 * timeout);
  forgiven.begin(middle, 10 * timeout);
  forgiven.offer(HEAVY);
  forgiven.end(110 * timeout);
  forgiven.begin(HEAVY, 110 * timeout + 1);
  assertEquals(forgiven.heldBackUntil(middle), -Infinity, "a hundred timeouts in office should clear earlier failures");
});

Deno.test("a leader that goes on under another term has not failed", () => {
  const damping = new FlapDamping(TIMEOUT);
  let now = 0;
  for (let term = 0; term < 5; term++) {
    damping.begin(HEAVY, now);
    now += TIMEOUT;
    damping.end(now);
  }
  damping.begin(HEAVY, now);
  assertEquals(damping.heldBackUntil(HEAVY), -Infinity);
});

Deno.test("the tenure history is bounded", () => {
  const damping = new FlapDamping(TIMEOUT);
  const holder = (n: number) => ({ id: `m${n}`, address: `10.0.${n >> 8}.${n & 255}:1`, weight: -n });
  for (let n = 0; n < 10 * LIMITS.flapRecords; n++) damping.begin(holder(n), n);
  const remembered = Array.from({ length: 10 * LIMITS.flapRecords }, (_, n) => holder(n))
    .filter((each) => damping.heldBackUntil(each) > -Infinity);
  assertLess(remembered.length, LIMITS.flapRecords + 1);
});
