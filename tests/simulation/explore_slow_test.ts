import { assert, assertEquals } from "@std/assert";
import * as core from "../../src/core/step.ts";
import { carryOf } from "../support/simulate/world/carry.ts";
import { runWalk } from "../support/simulate/explore/run_walk.ts";
import { replayCommand, seedsFrom } from "../support/simulate/sweep.ts";
import type { Mutant } from "./mutants/mutant.ts";
import { simulateWith } from "./mutants/plant.ts";

/**
 * Past bugs of the core, each with the walks that caught it when it was reintroduced. Those walks run first, and others
 * follow if they no longer catch it.
 */
const FAULTS: readonly (Mutant & { readonly walks: readonly number[] })[] = [
  {
    bug: "a term is known by its number alone, without its candidate",
    changes: [{ of: "isReleasedTo", without: ["succeeds", "boot"] }],
    walks: [2555, 100968],
  },
  {
    bug: "a voter that restarted votes as soon as all others of its list are idle",
    changes: [{ of: "shortenQuarantine", without: ["hasVotes", "until-idle", "isAll"] }],
    walks: [7, 372, 527],
  },
  {
    bug: "a voter that restarted with a shorter timeout withholds its vote for no longer than that",
    changes: [{ of: "quarantineLength", instead: "(real, { timeout }) => timeout" }],
    walks: [18, 93, 358],
  },
];

const FIRST = 1;
const WALKS = 400;
/** About one walk in 2000 finds the rarest fault, so this many suffice when a change to the core shifts all walks. */
const ENOUGH = 12_000;

for (const { walks, ...mutant } of FAULTS) {
  Deno.test(`exploration finds: ${mutant.bug}`, async () => {
    const found = await simulateWith(mutant.changes, {
      first: walks,
      count: ENOUGH,
      only: "walks",
      check: "two-leaders",
    });
    assert(found !== null, `no walk of ${ENOUGH} finds two leaders`);
    console.log(`  found by walk ${found.seed}`);
    const { failure } = runWalk(core, found.seed, carryOf(found.seed));
    assertEquals(failure?.text, undefined, `${replayCommand(found.seed, true)}: the core as it is`);
  });
}

Deno.test(`every promise holds in walks ${FIRST} to ${FIRST + WALKS - 1}`, () => {
  let [elections, worst] = [0, 0];
  const made = new Map<string, number>();
  for (const seed of seedsFrom(FIRST, WALKS)) {
    const outcome = runWalk(core, seed, carryOf(seed));
    assertEquals(outcome.failure?.text, undefined, replayCommand(seed, true));
    elections += outcome.elections;
    worst = Math.max(worst, outcome.worst);
    for (const [kind, count] of Object.entries(outcome.faults)) made.set(kind, (made.get(kind) ?? 0) + count);
  }
  assert(elections > WALKS, `${elections} elections in ${WALKS} walks`);
  assert(worst > 0, "the liveness checker should have seen an avoidable vacancy");
  const kinds = ["links", "sides", "crash", "shorter list", "shorter timeout", "resign", "advance-term", "close"];
  for (const kind of [...kinds, "discovery", "failed work", "update"]) {
    assert((made.get(kind) ?? 0) > 0, `no ${kind} in ${WALKS} walks`);
  }
});
