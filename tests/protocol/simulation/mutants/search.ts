/**
 * A program that runs seeds and walks until enough fail, and prints those as JSON. It runs with a bug planted.
 *
 * @module
 */

import { carryOf } from "../../../../support/simulate/world/carry.ts";
import { runWalk } from "../../../../support/simulate/explore/run_walk.ts";
import { FIRST_SEED_WITH_JOBS } from "../../../../support/simulate/jobs/plan.ts";
import { runJobSeed } from "../../../../support/simulate/jobs/run_job_seed.ts";
import { runSeed } from "../../../../support/simulate/run_seed.ts";
import { isCrowd } from "../../../../support/simulate/faults/seed_plan.ts";
import * as core from "../../../../src/core/step.ts";
import { playScene, type Scene, SCENES } from "../witness/scenes.ts";

/** Where to look for a failure. */
export interface Search {
  /** The first seed, which sets the kind of cluster. */
  readonly from?: number;
  /** The most seeds to try. */
  readonly count?: number;
  /** The search ends once this many seeds have failed. */
  readonly enough?: number;
  /** A scene with a witness, to play instead of any seeds. */
  readonly scene?: keyof typeof SCENES;
  /** By default each seed runs as a seed of the sweep and as a walk. Crowds are too large for a full mesh. */
  readonly only?: "walks" | "seeds" | "crowds" | "jobs";
  /** Ignores the failures of all other checks. */
  readonly check?: string;
}

/** The failure of one seed or scene. */
export interface Finding {
  readonly seed: number;
  readonly check: string;
  readonly text: string;
}

async function search({ from = 1, count = 0, enough = 1, scene, only, check }: Search): Promise<Finding[]> {
  if (scene !== undefined) {
    // The earlier checks would keep the scene from getting as far as two leaders.
    const setting: Scene = SCENES[scene];
    const witness = { ...setting.witness, checksLemma: check === "dropped-set" };
    const failure = playScene({ ...setting, checksInvariants: check === "invariant", witness });
    return failure === undefined ? [] : [{ seed: 0, check: failure.check, text: failure.message }];
  }
  const runs = {
    walks: [runWalk],
    seeds: [runSeed],
    crowds: [runSeed],
    jobs: [(_: unknown, seed: number) => runJobSeed(seed)],
    all: [runWalk, runSeed],
  }[only ?? "all"];
  const found: Finding[] = [];
  for (let seed = only === "jobs" ? FIRST_SEED_WITH_JOBS : from; count > 0 && found.length < enough; seed++) {
    if (only === "crowds" && !isCrowd(seed)) continue;
    count--;
    for (const run of runs) {
      const { failure } = await run(core, seed, carryOf(seed));
      if (failure === undefined || (check !== undefined && failure.check !== check)) continue;
      found.push({ seed, ...failure });
      break;
    }
  }
  return found;
}

if (import.meta.main) console.log(JSON.stringify(await search(JSON.parse(Deno.args[0]!))));
