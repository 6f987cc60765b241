/** The phases of a member's life, on stubs. `tests/api/close_phases_slow_test.ts` has the public methods in a close. */

import { assertEquals, assertRejects, assertStrictEquals } from "@std/assert";
import { ClosedError } from "../../mod.ts";
import { turn } from "../../src/base/turn.ts";
import { Life } from "../../src/host/life.ts";

const DEATH = new RangeError("The loop has died");

function outcomeOf(call) {
  try {
    call();
    return "yes";
  } catch (error) {
    return error === DEATH ? "death" : error.name;
  }
}

/** A life whose work ends, and whose loop leaves, when the test says so. `note` adds a row of the table in life.ts. */
function stubbed(onAbort = () => {}) {
  const [work, loop, rows, calls] = [Promise.withResolvers(), Promise.withResolvers(), [], []];
  const note = () => {
    const outcomes = [() => life.refuseUnlessOpen("enter"), () => life.refuseIfEnded("send")].map(outcomeOf);
    rows.push([life.phase, life.over.aborted ? "over" : "-", ...outcomes].join(" "));
  };
  const life = new Life("a", {
    abortWork: () => (note(), onAbort(), work.promise),
    onAborted: () => {},
    leave: (isGraceful) => (calls.push(isGraceful ? "stay" : "leave"), loop.promise),
    clear: () => Promise.resolve(void calls.push("clear")),
    release: () => calls.push("release"),
  });
  const pass = async (step) => (step.resolve(), await turn(), note());
  return { life, rows, calls, note, endWork: () => pass(work), endLoop: () => pass(loop) };
}

Deno.test("a close passes through its phases, and `over` aborts between the work's end and the loop's", async () => {
  const { life, rows, calls, note, endWork, endLoop } = stubbed();
  note();
  life.begin();
  await life.ready;
  note();
  const closed = life.close({ graceful: true });
  note();
  await endWork();
  await endLoop();
  await closed;
  assertEquals(rows, [
    "joining - yes yes",
    "running - yes yes",
    "aborting - ClosedError yes",
    "finishing - ClosedError yes",
    "leaving over ClosedError yes",
    "closed over ClosedError ClosedError",
  ]);
  assertEquals(calls, ["stay", "clear", "release"]);
});

Deno.test("a member that closes while it joins does not run once its socket is bound", async () => {
  const { life } = stubbed();
  void life.close({ graceful: true });
  life.begin();
  assertEquals(life.phase, "finishing");
  await assertRejects(() => life.ready, ClosedError, "Cannot join");
});

Deno.test("a later close shares the first, and ends the wait for the peers but not that for the work", async () => {
  let inner;
  const early = stubbed(() => inner = early.life.close({ graceful: false }));
  assertStrictEquals(early.life.close({ graceful: true }), inner);
  void early.life.close({ graceful: true });
  assertEquals(early.calls, []);
  await early.endWork();
  assertEquals(early.calls, ["leave"]);

  const late = stubbed();
  void late.life.close({ graceful: true });
  await late.endWork();
  for (const graceful of [true, false]) void late.life.close({ graceful });
  assertEquals(late.calls, ["stay", "leave"]);
});

Deno.test("a failed member throws the loop's error until it is closed", async () => {
  const { life, rows, note } = stubbed();
  life.fail(DEATH, note);
  note();
  void life.close({ graceful: true });
  assertEquals(rows, ["failing over death death", "failed over death death", "closed over ClosedError ClosedError"]);
  await assertRejects(() => life.ready, RangeError);
});

Deno.test("the handlers of a death may send once a close has begun, before the death or in one of them", async () => {
  for (const isBefore of [true, false]) {
    const { life, rows, note, endWork, endLoop } = stubbed();
    life.begin();
    if (isBefore) void life.close({ graceful: true });
    life.fail(DEATH, () => (life.close({ graceful: true }), note()));
    note();
    await endWork();
    await endLoop();
    assertEquals(rows.slice(1), [
      "leaving over ClosedError yes",
      ...Array(3).fill("closed over ClosedError ClosedError"),
    ]);
    assertStrictEquals(life.over.reason, DEATH);
  }
});
