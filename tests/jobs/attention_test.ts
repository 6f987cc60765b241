/** What the command and the page show as failing. */

import { assertEquals } from "@std/assert";
import { keepsFailing } from "../../src/ipc/counters.ts";
import { isFailing, isHeldUp, owedFirings } from "../../src/jobs/rules/attention.ts";

Deno.test("a job is failing until it succeeds, unless its schedule is paused or it only repeats a lost run", () => {
  const failing = { pattern: "@daily", failures: 1 };
  const rows = [
    [{}, true],
    [{ failures: 0 }, false],
    [{ isPaused: true }, false],
    [{ isPaused: true, pattern: null }, true],
    [{ isRerun: true, failures: 2 }, false],
    [{ isRerun: true, failures: 3 }, true],
  ];
  for (const [fields, expected] of rows) assertEquals(isFailing({ ...failing, ...fields }), expected);
  assertEquals([isHeldUp(failing), isHeldUp({ ...failing, waiting: {} })], [false, true]);
  assertEquals([keepsFailing(120_000), keepsFailing(120_001)], [false, true]);
  assertEquals([owedFirings({ undone: 2 }), owedFirings({ undone: 2, catchUp: "all" })], [0, 2]);
});
