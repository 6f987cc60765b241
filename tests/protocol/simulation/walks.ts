/**
 * The random walks, of which every change runs the first hundred.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import * as core from "../../../src/core/step.ts";
import { carryOf } from "../../../support/simulate/world/carry.ts";
import { runWalk } from "../../../support/simulate/explore/run_walk.ts";
import { replayCommand, seedsFrom } from "../../../support/simulate/sweep.ts";

/** Registers a test of `count` walks. */
export function testWalks(first: number, count: number): void {
  Deno.test(`every promise holds in walks ${first} to ${first + count - 1}`, () => {
    let [elections, worst] = [0, 0];
    const made = new Map<string, number>();
    for (const seed of seedsFrom(first, count)) {
      const outcome = runWalk(core, seed, carryOf(seed));
      assertEquals(outcome.failure?.text, undefined, replayCommand(seed, true));
      elections += outcome.elections;
      worst = Math.max(worst, outcome.worst);
      for (const [kind, count] of Object.entries(outcome.faults)) made.set(kind, (made.get(kind) ?? 0) + count);
    }
    assert(elections > count, `${elections} elections in ${count} walks`);
    assert(worst > 0, "the liveness checker should have seen an avoidable vacancy");
    const kinds = ["links", "sides", "crash", "shorter list", "shorter timeout", "resign", "advance-term", "close"];
    for (const kind of [...kinds, "discovery", "failed work", "update"]) {
      assert((made.get(kind) ?? 0) > 0, `no ${kind} in ${count} walks`);
    }
  });
}
