/**
 * The runs that the quick and the long test share, and the seeds with which sampling finds the weakenings.
 *
 * @module
 */

import { assert } from "@std/assert";
import { type JobStep, replayJob } from "./jobs_replay.ts";
import { holds, type Sampling, type Specification } from "./quint.ts";
import { type Trace, tracesIn } from "./trace.ts";

/** Only their scripts find the weakenings that are missing here. After a change, the long test names new seeds. */
export const WITNESS_SEEDS: Readonly<Record<string, number>> = {
  "3 a vote need not be free": 4,
  "18 a voter is an address": 23,
  "18 a voter that has ended votes": 25,
  "19 a lower version is adopted": 12,
  "19 a newer answer counts": 91,
  "19 a record is adopted before it is stored": 9,
  "20 another lineage counts": 95,
  "21 a vote outlasts the set's timeout": 10,
  "21 half of the current set": 5,
  "22 a lease needs no confirmation": 20,
  "22 a notice confirms": 45,
  "23 a write does not compare": 1,
  "23 a write of stood does not compare": 8,
  "24 less than half has moved": 16,
  "24 silence is an end": 11,
  "25 a shorter wait": 135,
  "25 stood is overstated": 5,
  "25 stood outlives its notice": 2,
  "26 a shorter wait": 36,
  "29 the writer was not alone": 22,
};

/** Returns whether one random run breaks an invariant if that rule is weakened. */
export async function isFound(specification: Specification, weakening: string, seed: number): Promise<boolean> {
  return !await holds(specification, { seed, runs: 1, steps: 60, init: `initWith("${weakening}")` });
}

/** Returns the run that follows the script of a weakening to its end. */
export function scriptOf(weakening: string, isWeakened: boolean): Sampling {
  return { seed: 1, runs: 1, steps: 100, init: `initScript("${weakening}", ${isWeakened})`, step: "followScript" };
}

/** Checks that the scripts are safe if no rule is weakened, and writes their traces to a folder. */
export async function recordScripts(witness: Specification, folder: string): Promise<void> {
  for (const name of witness.weakenings) {
    assert(await holds(witness, scriptOf(name, false), `${folder}/script ${name}`), `the script "${name}" is not safe`);
  }
}

/** The script of `jobs_runs.qnt`, and its random runs. */
export const JOB_SCRIPT: Sampling = { seed: 1, runs: 1, steps: 150, init: "initEvents", step: "followScript" };
export const JOB_RUNS: Sampling = { ...JOB_SCRIPT, runs: 6, step: "nextEvent" };

/** Throws unless these runs of `jobs_runs.qnt` are safe, and the code agrees with them. */
export function checkJobs(jobs: Specification, sampling: Sampling): Promise<void> {
  return withFolder(async (folder) => {
    assert(await holds(jobs, sampling, `${folder}/seed ${sampling.seed}`), `seed ${sampling.seed} is not safe`);
    for (const trace of tracesIn<JobStep>(folder)) await replayJob(trace);
  });
}

/** Calls `use` with a temporary folder. */
export async function withFolder(use: (folder: string) => Promise<void>): Promise<void> {
  const folder = await Deno.makeTempDir();
  try {
    await use(folder);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** What makes a trace worth replaying. All but the first two count only if a lead begins afterwards. */
type Feature = "leader" | "hand-over" | "move of the voters" | "notice" | "blank" | "stood" | "proof of an end";

function featuresOf({ steps }: Trace): Set<Feature> {
  const [found, begun] = [new Set<Feature>(), new Set<Feature>()];
  steps.slice(1).forEach(({ events, leaders: [leader], world: { store } }, index) => {
    const { leaders: [former], world: { store: before } } = steps[index]!;
    const isDropped = before.sets.some(({ number }) => !store.sets.some((set) => set.number === number));
    if (isDropped && store.sets.length > 0) begun.add("move of the voters");
    if (store.notice) begun.add(store.sets.length > 0 ? "notice" : "blank");
    if (store.stood > 0) begun.add("stood");
    if (events.some(({ tag }) => tag === "Prove")) begun.add("proof of an end");
    if (leader === undefined || leader === former) return;
    found.add("leader");
    if (former !== undefined && events.some(({ tag }) => tag === "Release")) found.add("hand-over");
    if (store.sets.length > 0) { for (const feature of begun) found.add(feature); }
  });
  return found;
}

/** Throws unless at least that many traces have each feature. */
export function assertFeatures(traces: readonly Trace[], least: number): void {
  const counts: Record<Feature, number> = {
    "leader": 0,
    "hand-over": 0,
    "move of the voters": 0,
    "notice": 0,
    "blank": 0,
    "stood": 0,
    "proof of an end": 0,
  };
  for (const trace of traces) for (const feature of featuresOf(trace)) counts[feature] += 1;
  assert(Object.values(counts).every((count) => count >= least), `too few traces: ${JSON.stringify(counts)}`);
}
