/**
 * A program that runs seeds and walks until one fails, and prints that finding as JSON. It runs with a bug planted.
 *
 * @module
 */

import { carryOf } from "../../support/simulate/world/carry.ts";
import { runWalk } from "../../support/simulate/explore/run_walk.ts";
import { FIRST_SEED_WITH_JOBS } from "../../support/simulate/jobs/plan.ts";
import { runJobSeed } from "../../support/simulate/jobs/run_job_seed.ts";
import { runSeed } from "../../support/simulate/run_seed.ts";
import { isCrowd } from "../../support/simulate/faults/seed_plan.ts";
import { seedsFrom } from "../../support/simulate/sweep.ts";
import * as core from "../../../src/core/step.ts";
import { playScene, type Scene, SCENES } from "../witness/scenes.ts";

/** Where to look for a failure. */
export interface Search {
  /** Seeds to try before the others. */
  readonly first?: readonly number[];
  /** How many seeds to try, from 1 or from the first with jobs. */
  readonly count?: number;
  /** A scene with a witness, to play instead of any seeds. */
  readonly scene?: keyof typeof SCENES;
  /** By default each seed runs as a seed of the sweep and as a walk. */
  readonly only?: "walks" | "seeds" | "crowds" | "jobs";
  /** Ignores the failures of all other checks. */
  readonly check?: string;
}

/** The first failure of a search. */
export interface Finding {
  readonly seed: number;
  readonly check: string;
  readonly text: string;
}

async function search({ first = [], count = 0, scene, only, check }: Search): Promise<Finding | null> {
  if (scene !== undefined) {
    // The earlier checks would keep the scene from getting as far as two leaders.
    const setting: Scene = SCENES[scene];
    const witness = { ...setting.witness, checksLemma: check === "dropped-set" };
    const failure = playScene({ ...setting, checksInvariants: check === "invariant", witness });
    return failure === undefined ? null : { seed: 0, check: failure.check, text: failure.message };
  }
  const runs = {
    walks: [runWalk],
    seeds: [runSeed],
    crowds: [runSeed],
    jobs: [(_: unknown, seed: number) => runJobSeed(seed)],
    all: [runWalk, runSeed],
  }[only ?? "all"];
  for (const seed of [...first, ...seedsFrom(only === "jobs" ? FIRST_SEED_WITH_JOBS : 1, count)]) {
    if (only === "crowds" && !isCrowd(seed)) continue;
    for (const run of runs) {
      const { failure } = await run(core, seed, carryOf(seed));
      if (failure === undefined || (check !== undefined && failure.check !== check)) continue;
      return { seed, check: failure.check, text: failure.text };
    }
  }
  return null;
}

if (import.meta.main) console.log(JSON.stringify(await search(JSON.parse(Deno.args[0]!))));
