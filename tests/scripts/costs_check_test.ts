import { assertEquals, assertLessOrEqual } from "@std/assert";
import { SLOW_BUDGET, storedCosts } from "../../scripts/test/costs.ts";
import { groupOf, testFiles } from "../../scripts/test/groups.ts";

const costs = storedCosts();

Deno.test("each slow file has a stored cost", () => {
  const slow = testFiles().filter((file) => groupOf(file) === "slow");
  assertEquals([...costs.keys()], slow, "run deno task test --save-costs with each new or renamed file");
});

Deno.test("the stored costs fit the budget of CI", () => {
  const total = costs.values().reduce((sum, { cpu }) => sum + cpu, 0);
  assertLessOrEqual(total, SLOW_BUDGET, "leave some repetition to a full run, with support/base/full_run.ts");
});
