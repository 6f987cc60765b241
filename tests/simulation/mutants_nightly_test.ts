import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { MUTANTS } from "./mutants/mod.ts";
import { failingTest, simulateWith, titleOf } from "./mutants/plant.ts";

/** The real core passes this many seeds in the sweep. */
const SEEDS = 1000;

Deno.test("a harmless change is found neither by the simulator nor by tests", async () => {
  const changes = [{ of: "refusalOf", instead: "(real, ...args) => real(...args)" }];
  assertEquals(await simulateWith(changes, { count: 2, only: "walks" }), null);
  assertEquals(await failingTest(changes, "tests/core/support_test.ts"), undefined);
});

Deno.test("the liveness checker watches the seeds of the sweep", async () => {
  const changes = [{ of: "takeRequest", instead: "() => undefined" }];
  const found = await simulateWith(changes, { first: [19], count: 50, only: "seeds", check: "liveness" });
  assert(found !== null, "the liveness checker should notice that nobody is ever elected");
});

// The others are in mutants_by_tests_test.ts, so that both halves can run at once.
for (const mutant of MUTANTS.filter(({ byTests }) => byTests === undefined)) {
  const { changes, crowd, first } = mutant;
  Deno.test(`seeds and walks find: ${titleOf(mutant)}`, async () => {
    const found = await simulateWith(changes, { first, count: SEEDS, only: crowd ? "crowds" : undefined });
    assert(found !== null, `not found by ${SEEDS} seeds and as many walks`);
    assertNotEquals(found.check, "throws", found.text);
    console.log(`  found by seed ${found.seed}: ${found.text}`);
  });
}
