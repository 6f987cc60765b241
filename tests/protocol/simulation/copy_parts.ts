/**
 * The sweep with copies of the store, of which every change runs a few seeds and the nightly run many.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { FIRST_SEED_WITH_COPIES } from "../../../support/simulate/copies/run_copy_seed.ts";
import { include, noTotals, outcomeOf, replayCommand, seedsFrom } from "../../../support/simulate/sweep.ts";

const EVENTS = ["staging", "replica on a copy", "deploy", "store down", "store hanging", "refusal", "unchecked copy"];

/** Registers a test of `count` seeds, after the first `from`. They must have the `events`. */
export function testCopies(from: number, count: number, events: readonly string[] = EVENTS): void {
  const first = FIRST_SEED_WITH_COPIES + from;
  Deno.test(`copies are refused or join, and never lead beside the original, in ${count} from seed ${first}`, async () => {
    const totals = noTotals();
    for (const seed of seedsFrom(first, count)) {
      const outcome = await outcomeOf(seed, false);
      assertEquals(outcome.failure?.text, undefined, replayCommand(seed));
      include(totals, outcome);
    }
    assertEquals(events.filter((kind) => !totals.faults[kind]), []);
  });
}
