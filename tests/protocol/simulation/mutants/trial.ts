/**
 * What it takes to find a mutant.
 *
 * @module
 */

import { assert, assertEquals, assertNotEquals } from "@std/assert";
import type { Mutant } from "./mutant.ts";
import { failingTest, simulateWith } from "./plant.ts";

/** One lucky seed is not enough. A bug that a quarter of all seeds find misses this once in a thousand times. */
const SEEDS = { enough: 3, count: 40 };

/** Registers the test that plants a mutant. */
export function testMutant({ bug, changes, byTests, search }: Mutant): void {
  const title = `${bug} (${[...new Set(changes.map(({ of }) => of))].join(", ")})`;
  if (byTests !== undefined) {
    Deno.test(`tests find: ${title}`, async () => {
      const failed = await failingTest(changes, byTests);
      assert(failed !== undefined, `the tests in ${byTests} pass with this bug`);
      console.log(`  found by: ${failed}`);
    });
    return;
  }
  Deno.test(`seeds find: ${title}`, async () => {
    const found = await simulateWith(changes, { ...search, ...SEEDS });
    assertEquals(found.length, SEEDS.enough, `too few of ${SEEDS.count} seeds find this bug, so give it a test`);
    for (const { check, text } of found) assertNotEquals(check, "throws", text);
    console.log(`  found by seeds ${found.map(({ seed }) => seed).join(", ")}: ${found[0]!.text}`);
  });
}
