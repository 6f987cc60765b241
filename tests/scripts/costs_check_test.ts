import { assertEquals, assertLessOrEqual } from "@std/assert";
import { SLOW_BUDGET, storedCosts } from "../../scripts/test/costs.ts";
import { FURTHER, isFurther } from "../../scripts/test/further.ts";
import { groupOf, testFiles } from "../../scripts/test/groups.ts";

const costs = storedCosts();

Deno.test("each slow file has a stored cost", () => {
  const slow = testFiles().filter((file) => groupOf(file) === "slow");
  assertEquals([...costs.keys()], slow, "run deno task test --save-costs with each new or renamed file");
});

Deno.test("the stored costs fit the budget of CI", () => {
  const total = costs.entries().reduce((sum, [file, { cpu }]) => isFurther(file) ? sum : sum + cpu, 0);
  assertLessOrEqual(total, SLOW_BUDGET, "leave some repetition to a full run, as tests/README.md says");
});

Deno.test("each file that waits for a full run exists, and so does its feature's test on every change", () => {
  assertEquals(Object.entries(FURTHER).flat(2).filter((file) => !costs.has(file)), []);
  assertEquals(Object.keys(FURTHER).filter(isFurther), []);
});
