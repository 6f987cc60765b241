/** What the worker keeps up for the runs of a blocked application thread. */

import { assertEquals } from "@std/assert";
import { Stamp } from "../../src/ipc/stamp.ts";
import { ClockOffset } from "../../src/worker/clock_offset.ts";
import { StallWatch } from "../../src/worker/stall_watch.ts";

const [SECOND, MINUTE] = [1000, 60_000];
const RENEWING = { renewal: { key: "job" }, period: 3 * SECOND };

function watch() {
  let now = 0;
  const [stamp, writes] = [new Stamp(), []];
  const owner = { left: 900, leadLeft: () => owner.left, renew: () => writes.push(now / SECOND) };
  const clock = { now: () => now };
  const stalls = new StallWatch(stamp, new ClockOffset(0, 0), clock, 10 * SECOND, owner);
  /** Returns each change of the stall, with its time in seconds. */
  const pass = (ms, isBlocked) => {
    const changes = [];
    for (const end = now + ms; now < end;) {
      now += SECOND;
      if (!isBlocked) stamp.write(now);
      const stall = stalls.look();
      if (stall !== undefined) changes.push([now / SECOND, stall.keep]);
    }
    return changes;
  };
  return {
    writes,
    owner,
    stamp,
    skip: (ms) => now += ms,
    hold: (election, hold) => stalls.runs.note({ election, hold }),
    run: (ms) => pass(ms, false),
    block: (ms) => pass(ms, true),
  };
}

Deno.test("a run keeps its lead until its time limit, which counts from its start, or else for a block of 15 minutes", () => {
  const { hold, run, block } = watch();
  for (const [election, timeLeft] of [["free"], ["short", 105 * SECOND], ["long", 30 * MINUTE], ["over"]]) {
    hold(election, { timeLeft });
  }
  hold("over", undefined);
  assertEquals(run(100 * SECOND), []);
  assertEquals(block(40 * MINUTE), [[111, ["free", "long"]], [1001, ["long"]], [1801, []]]);
  assertEquals(run(SECOND), [[2501, undefined]]);
});

Deno.test("a lease in the record is renewed only during a block, and only as long as the lead is kept", () => {
  const { hold, run, block, writes } = watch();
  hold("job", { timeLeft: 45 * SECOND, ...RENEWING });
  run(30 * SECOND);
  block(5 * MINUTE);
  assertEquals(writes, [33, 36, 39, 42, 45]);
});

Deno.test("a record without a lease gets one once the lead runs low, and keeps it for the rest of the block", () => {
  const { hold, block, writes, owner } = watch();
  hold("job", { ...RENEWING, lowLead: 400 });
  block(20 * SECOND);
  assertEquals(writes.length, 0);
  owner.left = 400;
  block(SECOND);
  assertEquals(writes.length, 1);
  owner.left = 900;
  block(6 * SECOND);
  assertEquals(writes.length, 3);
});

Deno.test("the worker notes a block for the application's thread, but no pause of the process", () => {
  const { run, block, skip, stamp } = watch();
  run(5 * SECOND);
  skip(MINUTE);
  block(SECOND);
  run(SECOND);
  assertEquals(stamp.readBlock(), 0);
  block(3 * SECOND);
  assertEquals(stamp.readBlock(), 67 * SECOND);
});
