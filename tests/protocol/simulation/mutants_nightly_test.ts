import { assertEquals } from "@std/assert";
import { MUTANTS } from "./mutants/mod.ts";
import { failingTest, simulateWith } from "./mutants/plant.ts";
import { testMutant } from "./mutants/trial.ts";

Deno.test("a harmless change is found neither by the simulator nor by tests", async () => {
  const changes = [{ of: "refusalOf", instead: "(real, ...args) => real(...args)" }];
  assertEquals(await simulateWith(changes, { count: 2, only: "walks" }), []);
  assertEquals(await failingTest(changes, "tests/core/support_test.ts"), undefined);
});

// The others are in mutants_by_tests_nightly_test.ts, so that both halves can run at once.
MUTANTS.filter(({ byTests }) => byTests === undefined).forEach(testMutant);
