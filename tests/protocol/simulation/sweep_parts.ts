/**
 * The sweep of a thousand seeds, in parts of a hundred.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import * as core from "../../../src/core/step.ts";
import { replayCommand, seedsFrom, sweep, type Totals } from "../../../support/simulate/sweep.ts";

/** The first seed and the total number of seeds. */
export const FIRST = 1;
export const SEEDS = 1000;
/** The number of seeds per part. */
export const PART = 100;

function failures({ failures }: Totals): string {
  return failures.map(({ seed, text }) => `${replayCommand(seed)}    ${text}`).join("\n");
}

/** Registers a test of `count` seeds. */
export function testPart(from: number, count: number): void {
  Deno.test(`every promise holds in seeds ${from} to ${from + count - 1}`, () => {
    const totals = sweep(core, seedsFrom(from, count));
    assertEquals(failures(totals), "", "seeds in which a promise did not hold");
    assertEquals(totals.seeds, count, "seeds that were run");
    const kinds = [
      ...["crash", "close", "pause", "suspend", "wall-step", "clock-rate", "partition", "one-way partition"],
      ...["link", "link heal", "voter rollout", "timeout rollout", "anew", "advance-term"],
      ...["peers", "update", "failed work", "last-resort", "stake", "step-down", "cpu-limit", "finished"],
    ];
    for (const kind of kinds) assert((totals.faults[kind] ?? 0) > 0, `no ${kind} in ${count} seeds`);
    assert(totals.elections > count, `${totals.elections} elections`);
    assert(totals.worst > 0, "the liveness checker should have seen an avoidable vacancy");
    assert(totals.handovers > 0, "no hand-over");
  });
}
