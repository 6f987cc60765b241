/** How a call of `runOnce` treats pauses and the operators' commands, on a stub of its job. */

import { assertEquals } from "@std/assert";
import { MISSED_AFTER } from "../../src/jobs/records/record.ts";
import { Once } from "../../src/jobs/runs/once.ts";
import { VirtualClock } from "../../src/testing/virtual_clock.ts";
import { COMMAND_POLL } from "../../src/jobs/rules/command_times.ts";

const TIMEOUT = 1000;
const LATENCY = 100;
const PAUSE = { kind: "wait", reason: "pause" };
const recordOf = (outcome) => ({ plan: null, last: { outcome }, failures: 0 });

/** A call that knows `record`. `taken` returns what it has asked of its job since the last time. */
function calling(record, overrides = {}) {
  const [clock, seen, control] = [new VirtualClock(1), [], {}];
  const note = (what) => () => seen.push(what);
  const commands = { learn: () => Promise.resolve(), controlOf: () => control, setPoll: (_, ms) => seen.push(ms) };
  const host = { clock, settings: { timeout: TIMEOUT }, waits: { pollDelay: (ms) => ms, failureDelay: (ms) => ms } };
  const job = {
    host,
    settings: { host },
    signal: new AbortController().signal,
    health: { latency: { read: LATENCY }, noteAnswer: note("answered"), noteFailure: note("unanswered") },
    store: { known: { record }, invalidate: note("invalidated") },
    shared: { news: { watch: () => commands } },
    isFollower: () => false,
    leader: () => "a",
    warn: (event) => seen.push(event),
    wake: note("woken"),
    setObstacle: (_, hasObstacle) => seen.push(hasObstacle),
    ...overrides,
  };
  return { once: new Once(job, () => {}, undefined), job, clock, commands, control, taken: () => seen.splice(0) };
}

Deno.test("a paused call warns once, polls the commands, and reads its record when the leader or the pause changes", async () => {
  const { once, job, control, taken } = calling(undefined);
  await once.prepare();
  taken();
  const review = (step) => (once.review(step), [...taken(), once.readsIn(undefined)]);
  assertEquals(review({ kind: "wait", reason: "other" }), [TIMEOUT]);
  control.isPaused = true;
  assertEquals([review(PAUSE), review(PAUSE)], [["job-waiting", 4000, 30_000], [30_000]]);
  assertEquals(once.readsIn(recordOf("running")), TIMEOUT);
  job.leader = () => "b";
  assertEquals([review(PAUSE), review(PAUSE)], [["invalidated", "woken", 30_000], [30_000]]);
  assertEquals(review({ lateBy: 0, kind: "run" }), [COMMAND_POLL, "invalidated", "woken", TIMEOUT]);
});

Deno.test("without the commands, a first run or a takeover goes ahead, but a further attempt does not", async () => {
  for (
    const [record, expected] of [
      [undefined, []],
      [recordOf("running"), []],
      [recordOf("failed"), ["unanswered", "invalidated"]],
    ]
  ) {
    const { once, clock, commands, taken } = calling(record);
    commands.learn = () => new Promise(() => {});
    let isPrepared = false;
    once.prepare().then(() => isPrepared = true);
    await clock.run(10 * TIMEOUT, () => isPrepared);
    assertEquals([clock.now(), taken()], [TIMEOUT + 4 * LATENCY, expected]);
  }
});

Deno.test("the commands are not awaited after a success, nor by a follower that cannot take the run over", async () => {
  const prepare = async (outcome, isFollower) => {
    const { once, taken } = calling(recordOf(outcome), { isFollower: () => isFollower });
    await once.prepare();
    return taken();
  };
  assertEquals([await prepare("succeeded", false), await prepare("running", true)], [[], []]);
  assertEquals([await prepare("failed", true), await prepare("running", false)], [["answered"], ["answered"]]);
});

Deno.test("after a failure a member lets others go first, until the next attempt is overdue", () => {
  const { once, taken } = calling(undefined);
  const obstacles = ["succeeded", "lost", "failed"].map((outcome) => (once.afterRun(recordOf(outcome)), taken()));
  assertEquals(obstacles, [[], [], [true]]);
  const late = [MISSED_AFTER, MISSED_AFTER + 1].map((lateBy) => (once.review({ lateBy, kind: "run" }), taken()));
  assertEquals(late, [[], [false]]);
});

Deno.test("a run is overdue since it became due, and any other write may be made at once", () => {
  const { once } = calling(undefined);
  assertEquals([once.dueFor({ dueFor: 5, kind: "run" }), once.dueFor({ kind: "write" })], [5, Infinity]);
});
