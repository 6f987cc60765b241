/**
 * The sweep with jobs, of which every change runs a few seeds and the nightly run many.
 *
 * @module
 */

import { assertEquals, assertGreater } from "@std/assert";
import { FAULTS, FIRST_SEED_WITH_JOBS } from "../../../../support/simulate/jobs/plan.ts";
import { include, noTotals, outcomeOf, replayCommand, seedsFrom } from "../../../../support/simulate/sweep.ts";

export const QUICK_SEEDS = 10;

/** Registers a test of `count` seeds, after the first `from`. They must have the usual events, and `more`. */
export function testSweep(from: number, count: number, more: readonly string[] = []): void {
  const first = FIRST_SEED_WITH_JOBS + from;
  Deno.test(`every promise of the jobs holds in seeds ${first} to ${first + count - 1}`, async () => {
    const totals = noTotals();
    for (const seed of seedsFrom(first, count)) {
      const outcome = await outcomeOf(seed, false);
      assertEquals(outcome.failure?.text, undefined, replayCommand(seed));
      include(totals, outcome);
    }
    for (
      const kind of [...FAULTS, "aborted run", "lost firing", "paused firing", "trigger", "hanging writer", ...more]
    ) {
      assertGreater(totals.faults[kind] ?? 0, 0, `events of the kind "${kind}"`);
    }
  });
}
