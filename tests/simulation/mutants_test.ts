import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { MUTANTS } from "./mutants/mod.ts";
import { failingTest, simulateWith } from "./mutants/plant.ts";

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

for (const { bug, changes, byTests, crowd, first } of MUTANTS) {
  const title = `${bug} (${[...new Set(changes.map(({ of }) => of))].join(", ")})`;
  if (byTests === undefined) {
    Deno.test(`seeds and walks find: ${title}`, async () => {
      const found = await simulateWith(changes, { first, count: SEEDS, only: crowd ? "crowds" : undefined });
      assert(found !== null, `not found by ${SEEDS} seeds and as many walks`);
      assertNotEquals(found.check, "throws", found.text);
      console.log(`  found by seed ${found.seed}: ${found.text}`);
    });
  } else {
    Deno.test(`tests find: ${title}`, async () => {
      const failed = await failingTest(changes, byTests);
      assert(failed !== undefined, `the tests in ${byTests} pass with this bug`);
      console.log(`  found by: ${failed}`);
    });
  }
}
