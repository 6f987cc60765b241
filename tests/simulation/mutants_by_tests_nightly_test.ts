import { assert } from "@std/assert";
import { MUTANTS } from "./mutants/mod.ts";
import { failingTest, titleOf } from "./mutants/plant.ts";

for (const mutant of MUTANTS) {
  const { changes, byTests } = mutant;
  if (byTests === undefined) continue;
  Deno.test(`tests find: ${titleOf(mutant)}`, async () => {
    const failed = await failingTest(changes, byTests);
    assert(failed !== undefined, `the tests in ${byTests} pass with this bug`);
    console.log(`  found by: ${failed}`);
  });
}
