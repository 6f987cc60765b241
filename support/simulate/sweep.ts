/**
 * Runs many seeds and aggregates their outcomes.
 *
 * @module
 */

import * as realCore from "../../src/core/step.ts";
import { hasCopies, runCopySeed } from "./copies/run_copy_seed.ts";
import { runWalk } from "./explore/run_walk.ts";
import { hasJobs } from "./jobs/plan.ts";
import { runJobSeed } from "./jobs/run_job_seed.ts";
import type { Core } from "./world/core.ts";
import { type Outcome, runSeed } from "./run_seed.ts";
import { carryOf } from "./world/carry.ts";
import type { Spectator } from "./world/spectator.ts";

/** The sum of the outcomes of many seeds. */
export interface Totals {
  seeds: number;
  /** Simulated ms. */
  simulated: number;
  steps: number;
  elections: number;
  handovers: number;
  forgotten: number;
  worst: number;
  readonly faults: Record<string, number>;
  readonly failures: { seed: number; text: string }[];
}

export function noTotals(): Totals {
  return {
    seeds: 0,
    simulated: 0,
    steps: 0,
    elections: 0,
    handovers: 0,
    forgotten: 0,
    worst: 0,
    faults: {},
    failures: [],
  };
}

/** Adds one outcome. */
export function include(totals: Totals, outcome: Outcome): void {
  totals.seeds++;
  totals.simulated += outcome.simulated;
  totals.steps += outcome.steps;
  totals.elections += outcome.elections;
  totals.handovers += outcome.handovers;
  totals.forgotten += outcome.forgotten;
  totals.worst = Math.max(totals.worst, outcome.worst);
  for (const [kind, count] of Object.entries(outcome.faults)) totals.faults[kind] = (totals.faults[kind] ?? 0) + count;
  if (outcome.failure !== undefined) totals.failures.push({ seed: outcome.seed, text: outcome.failure.text });
}

/** Runs the walk or the seed with this number, of whatever kind it is. */
export async function outcomeOf(seed: number, explore: boolean, spectator?: Spectator): Promise<Outcome> {
  if (!explore && hasCopies(seed)) return await runCopySeed(seed, spectator);
  if (!explore && hasJobs(seed)) return await runJobSeed(seed, spectator);
  return (explore ? runWalk : runSeed)(realCore, seed, carryOf(seed), spectator);
}

/** Runs seeds without jobs one after the other; stops early when `enough` says so. */
export function sweep<MemberState>(
  core: Core<MemberState>,
  seeds: Iterable<number>,
  enough: (totals: Totals) => boolean = () => false,
): Totals {
  const totals = noTotals();
  for (const seed of seeds) {
    include(totals, runSeed(core, seed, carryOf(seed)));
    if (enough(totals)) break;
  }
  return totals;
}

/** Yields `count` consecutive seeds, starting at `from`. */
export function* seedsFrom(from: number, count: number): Generator<number> {
  for (let seed = from; seed < from + count; seed++) yield seed;
}

/** Returns the command that replays a seed. */
export function replayCommand(seed: number, explore = false): string {
  return `deno task simulate${explore ? " --explore" : ""} --seed ${seed}`;
}
