/**
 * The runs that the quick and the long test share, and the seeds with which sampling finds the weakenings.
 *
 * @module
 */

import { assert } from "@std/assert";
import type { Change } from "../simulation/mutants/mutant.ts";
import { failingTest } from "../simulation/mutants/plant.ts";
import { holds, type Sampling, type Specification } from "./quint.ts";
import type { Trace } from "./trace.ts";

/** A change to `jobs.qnt` changes what a seed does. The long test then names new ones. */
export const JOBS_SEEDS: Readonly<Record<string, number>> = {
  "1 a write does not compare": 2,
  "2 a lead that has ended is enough": 4,
  "3 a shorter wait": 2,
  "3 a text comes back": 44,
  "3 leaderWaits serves any member": 14,
  "4 a lease counts before the answer": 112,
  "4 a lease counts from the answer": 168,
  "4 a renewal may be shorter": 15,
  "5 the lead counts until the answer": 81,
  "5 the lease counts until the answer": 20,
  "6 any later lead counts": 10,
  "7 two runners share a token": 1,
  "8 an outcome replaces any text": 1,
};

/** The same for the witness. Only their scripts find the weakenings that are missing here. */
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
  "24 less than half has moved": 16,
  "24 silence is an end": 11,
  "25 a shorter wait": 135,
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

/** Calls `use` with a temporary folder. */
export async function withFolder(use: (folder: string) => Promise<void>): Promise<void> {
  const folder = await Deno.makeTempDir();
  try {
    await use(folder);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Replays the traces in a folder on a kernel with these changes. Returns the first that fails. */
export async function failingReplay(changes: readonly Change[], folder: string): Promise<string | undefined> {
  Deno.env.set("MODEL_TRACES", folder);
  try {
    return await failingTest(changes, "tests/model/replay_folder.ts");
  } finally {
    Deno.env.delete("MODEL_TRACES");
  }
}

/** What makes a trace worth replaying. All but the first two count only if a lead begins afterwards. */
type Feature = "leader" | "hand-over" | "move of the voters" | "notice" | "blank" | "proof of an end";

function featuresOf({ steps }: Trace): Set<Feature> {
  const [found, begun] = [new Set<Feature>(), new Set<Feature>()];
  steps.slice(1).forEach(({ events, leaders: [leader], world: { store } }, index) => {
    const { leaders: [former], world: { store: before } } = steps[index]!;
    const isDropped = before.sets.some(({ number }) => !store.sets.some((set) => set.number === number));
    if (isDropped && store.sets.length > 0) begun.add("move of the voters");
    if (store.notice) begun.add(store.sets.length > 0 ? "notice" : "blank");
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
    "proof of an end": 0,
  };
  for (const trace of traces) for (const feature of featuresOf(trace)) counts[feature] += 1;
  assert(Object.values(counts).every((count) => count >= least), `too few traces: ${JSON.stringify(counts)}`);
}
