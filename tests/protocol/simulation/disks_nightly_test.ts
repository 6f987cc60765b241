import { assertEquals, assertGreater } from "@std/assert";
import * as core from "../../../src/core/step.ts";
import { carryOf } from "../../../support/simulate/world/carry.ts";
import { FIRST_SEED_WITH_DISKS } from "../../../support/simulate/world/disks.ts";
import { runWalk } from "../../../support/simulate/explore/run_walk.ts";
import { runSeed } from "../../../support/simulate/run_seed.ts";
import { include, noTotals, replayCommand, seedsFrom } from "../../../support/simulate/sweep.ts";

for (const [name, run, count] of [["seeds", runSeed, 75], ["walks", runWalk, 150]] as const) {
  Deno.test(`every promise holds in ${count} ${name} with disks`, () => {
    const totals = noTotals();
    for (const seed of seedsFrom(FIRST_SEED_WITH_DISKS, count)) {
      const outcome = run(core, seed, carryOf(seed));
      assertEquals(outcome.failure?.text, undefined, replayCommand(seed, run === runWalk));
      include(totals, outcome);
    }
    for (const fault of ["failed write", "crash after write"]) {
      assertGreater(totals.faults[fault] ?? 0, 0, `faults of the kind "${fault}"`);
    }
  });
}
