/** What a run makes of the fence's refusals and conflicts. */

import { assertEquals } from "@std/assert";
import { RunHolder } from "../../src/jobs/runs/run_holder.ts";

const ERROR = new Error("in the way");

function holding({ left = 1, aborted = false, at = 1000, isFirstRun = true } = {}) {
  const seen = [];
  const handle = { resignRefused: (error, remedy) => seen.push(["resign", error, remedy]) };
  const abort = (error) => seen.push(["abort", error]);
  const lease = { remaining: () => left, remainingForWork: () => left, signal: { aborted }, abort };
  const record = { last: { at, token: 7, attempt: 1, outcome: "running" }, failures: 0, removedAt: 5 };
  return { holder: new RunHolder(handle, lease, record, 3, isFirstRun), seen };
}

Deno.test("a schedule's run names its firing to the fence, and a runOnce its removal", () => {
  const facts = (options) => {
    const { token, claim, firing, removedAt, expectsNoProgress } = holding(options).holder;
    return [token, claim, firing, removedAt, expectsNoProgress];
  };
  assertEquals(facts({}), [7, 3, { at: 1000, isTriggered: false }, undefined, false]);
  assertEquals(facts({ at: null }), [7, 3, undefined, 5, true]);
  assertEquals(facts({ at: null, isFirstRun: false }), [7, 3, undefined, 5, false]);
  assertEquals([0, 1].map((left) => holding({ left }).holder.hasLease()), [false, true]);
});

Deno.test("a refusal aborts a live run, and then resigns if a higher token would help", () => {
  const refuse = (options, remedy?) => {
    const { holder, seen } = holding(options);
    holder.onRefused(ERROR, remedy);
    return [holder.lossAtAbort, ...seen];
  };
  assertEquals(refuse({}, "advice"), ["hindered", ["abort", ERROR], ["resign", ERROR, "advice"]]);
  assertEquals(refuse({}), ["refused for good", ["abort", ERROR]]);
  assertEquals([refuse({ left: 0 }, "advice"), refuse({ aborted: true }, "advice")], [["aborted"], ["aborted"]]);
});

Deno.test("conflicts decide how an abort counts, unless the run is refused for good", () => {
  const lossAfter = (conflicts, { holder } = holding()) => {
    for (const conflict of conflicts) holder.setConflict(...conflict);
    return holder.lossAtAbort;
  };
  assertEquals(
    [[[]], [[ERROR]], [[ERROR, true]], [[ERROR, true], []]].map((each) => lossAfter(each)),
    ["aborted", "hindered", "awaited table", "hindered"],
  );
  const refused = holding();
  refused.holder.onRefused(ERROR);
  assertEquals(lossAfter([[ERROR, true]], refused), "refused for good");
});

Deno.test("a run is excused as blocked only if a conflict has stopped it before it ever had the row", () => {
  const { holder } = holding();
  const ending = (thrown?) => {
    const { kind, lockLimit } = holder.blockBehind(thrown) ?? {};
    return [kind, lockLimit, holder.lockLimit()];
  };
  holder.setConflict(ERROR);
  assertEquals(ending(), ["hindered", undefined, undefined]);
  holder.failedFence = { lockLimit: 900, hasMetRival: false };
  assertEquals(ending(), ["blocked", 900, undefined]);
  holder.failedFence = { lockLimit: 900, hasMetRival: true };
  assertEquals(ending({ error: new Error("wrapped", { cause: ERROR }) }), ["blocked", 900, 900]);
  assertEquals(ending({ error: new Error("unrelated") }), [undefined, undefined, 900]);
  holder.setConflict();
  assertEquals([ending()[0], ending({ error: ERROR })], [undefined, ["hindered", undefined, undefined]]);
  holder.setConflict(ERROR, true);
  assertEquals(ending()[0], "awaited table");
});
