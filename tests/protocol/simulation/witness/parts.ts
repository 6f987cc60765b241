/**
 * The sweeps and measurements with a witness, of which every change runs a few and the nightly run many.
 *
 * @module
 */

import { assertEquals, assertGreater } from "@std/assert";
import { runWalk } from "../../../../support/simulate/explore/run_walk.ts";
import { measureCrowd, measureSteady } from "../../../../support/simulate/fleet/measure.ts";
import { runSeed } from "../../../../support/simulate/run_seed.ts";
import { include, noTotals, replayCommand, seedsFrom } from "../../../../support/simulate/sweep.ts";
import { carryOf } from "../../../../support/simulate/world/carry.ts";
import { FIRST_SEED_WITH_ISLANDS, FIRST_SEED_WITH_WITNESS } from "../../../../support/simulate/world/witness_plan.ts";
import * as core from "../../../../src/core/step.ts";

const FAULTS = ["new pod", "deleted pod", "crash", "close", "offline", "slow witness", "lag", "erase", "stored"];

/** Registers a test of `count` seeds or walks. It skips the first `from` after `base`. */
export function testSweep(
  kind: "seeds" | "walks",
  from: number,
  count: number,
  base = FIRST_SEED_WITH_WITNESS,
  faults = FAULTS,
): void {
  const first = base + from;
  Deno.test(`every promise holds with a witness in ${kind} ${first} to ${first + count - 1}`, () => {
    const totals = noTotals();
    for (const seed of seedsFrom(first, count)) {
      const outcome = (kind === "walks" ? runWalk : runSeed)(core, seed, carryOf(seed));
      assertEquals(outcome.failure?.text, undefined, replayCommand(seed, kind === "walks"));
      include(totals, outcome);
    }
    assertGreater(totals.elections, count, "elections");
    for (const fault of faults) assertGreater(totals.faults[fault] ?? 0, 0, `events of the kind "${fault}"`);
  });
}

/** Registers a test of `count` seeds in which UDP does not pass between all members. */
export function testIslands(from: number, count: number): void {
  testSweep("seeds", from, count, FIRST_SEED_WITH_ISLANDS, ["crash", "close", "stored", "seats given"]);
}

/** Registers a test of each cost of a Deployment, over that many seeds. */
export function testFleet(count: number): void {
  const seeds = [...seedsFrom(0, count)];
  for (const [size, age] of [[3, "young"], [3, "settled"], [8, "young"], [30, "young"]] as const) {
    Deno.test(`${size} steady members, ${age}, seldom read, never write and send few packets in ${count} runs`, () => {
      assertEquals(measureSteady(seeds, size, age).missed, []);
    });
  }
  Deno.test(`a hundred members that start at once settle with few writes in ${count} runs`, () => {
    assertEquals(measureCrowd(seeds).missed, []);
  });
}
