import { assertEquals } from "@std/assert";
import { DEFAULTS } from "../../src/base/limits.ts";
import { JOB_PREFIX } from "../../src/core/message/job_prefix.ts";
import { FailingWork } from "../../src/worker/failing_work.ts";

const HEALTHY = DEFAULTS.longestBackoff;
const GAP = 2 * HEALTHY;

/** Work that has failed at these times, and stood aside for 50 ms after each. */
function failedAt(times, election?, isHeldDown = () => false, reason = "failed") {
  const work = new FailingWork(isHeldDown);
  for (const now of times) work.noteCommand({ type: "resign", reason, election, aside: 50 }, now);
  return work;
}

/** The results of reviews just before `time`, and at it. */
const around = (work, time) => [work.review(time - 1), work.review(time)];

Deno.test("failures count from the first to the last, until none has followed the backoff for long", () => {
  assertEquals(around(failedAt([100, 200, 400]), 450 + GAP), [300, 0]);
});

Deno.test("a long lead ends the streak, and a short one does not", () => {
  const [led, lost] = [failedAt([100, 400]), failedAt([100, 400])];
  for (const work of [led, lost]) work.noteLeader(undefined, true, 500);
  lost.noteLeader(undefined, false, 600);
  assertEquals([around(led, 500 + HEALTHY), around(lost, 500 + HEALTHY)], [[300, 0], [300, 300]]);
});

Deno.test("the longest streak counts, until its election is withdrawn", () => {
  const work = failedAt([100, 400], "a");
  for (const now of [400, 500]) work.noteCommand({ type: "resign", reason: "failed", election: "b" }, now);
  assertEquals(work.review(500), 300);
  work.noteCommand({ type: "withdraw", election: "a" }, 500);
  assertEquals(around(work, 500 + GAP), [100, 0]);
});

Deno.test("neither jobs nor other resignations count", () => {
  assertEquals(failedAt([100, 400], `${JOB_PREFIX}mail`).review(400), 0);
  assertEquals(failedAt([100, 400], "a", undefined, "outweighed").review(400), 0);
});

Deno.test("repeated failures in a named election are kept while the member is held down", () => {
  for (const [isLed, keptFor] of [[false, GAP], [true, HEALTHY]]) {
    let isHeldDown = true;
    const work = failedAt([100, 400], "a", () => isHeldDown);
    work.noteLeader("a", isLed, 400);
    assertEquals(work.review(10 * GAP), 300);
    isHeldDown = false;
    assertEquals(around(work, 10 * GAP + keptFor), [300, 0]);
  }
  assertEquals(failedAt([100, 400], undefined, () => true).review(10 * GAP), 0);
  const once = failedAt([100], "a", () => true);
  once.review(10 * GAP);
  once.noteCommand({ type: "resign", reason: "failed", election: "a" }, 10 * GAP);
  assertEquals(once.review(10 * GAP), 0);
});
