/** What the command and the page show as failing. */

import { assertEquals } from "@std/assert";
import { keepsFailing } from "../../src/ipc/counters.ts";
import { isFailing, isHeldUp, owedFirings } from "../../src/jobs/rules/attention.ts";

const RUN = { attempt: 1, outcome: "succeeded" };
const runOf = (fields) => ({ ...RUN, ...fields });

Deno.test("a job is failing until a retry, a cancel or a pause follows", () => {
  const failing = { failures: 1, last: runOf({ outcome: "running" }) };
  const others = [{ failures: 0 }, { isPaused: true }, { last: { isCancelled: true } }];
  const retried = { last: runOf({ outcome: "running", attempt: 2 }) };
  assertEquals([{}, ...others, retried].map((each) => isFailing({ ...failing, ...each })), [
    true,
    false,
    false,
    false,
    false,
  ]);
  assertEquals([isHeldUp(failing), isHeldUp({ ...failing, waiting: RUN })], [false, true]);
  assertEquals([keepsFailing(120_000), keepsFailing(120_001)], [false, true]);
  assertEquals([owedFirings({ undone: 2 }), owedFirings({ undone: 2, catchUp: "all" })], [0, 2]);
});
