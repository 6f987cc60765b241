import { assert, assertEquals } from "@std/assert";
import type { Change } from "../simulation/mutants/mutant.ts";
import { failingTest } from "../simulation/mutants/plant.ts";
import { DIFFERENCES, type Differences, JOB_DIFFERENCES } from "./differences.ts";
import { holds, parse, type Specification, typecheck } from "./quint.ts";
import { replay } from "./replay.ts";
import {
  assertFeatures,
  checkJobs,
  isFound,
  JOB_RUNS,
  JOB_SCRIPT,
  recordScripts,
  scriptOf,
  withFolder,
  WITNESS_SEEDS,
} from "./runs.ts";
import { tracesIn } from "./trace.ts";

const witness = await parse("witness_runs", "witness");
const jobs = await parse("jobs");
const jobRuns = await parse("jobs_runs", "jobs");

/** Throws unless the traces in a folder pass on the real code, and fail with each difference. */
async function assertFound(differences: Differences, folder: string): Promise<void> {
  Deno.env.set("MODEL_TRACES", folder);
  const failingReplay = (changes: readonly Change[]) => failingTest(changes, "tests/protocol/model/replay_folder.ts");
  assertEquals(await failingReplay([]), undefined);
  const missed: string[] = [];
  for (const [name, changes] of Object.entries(differences)) {
    if (await failingReplay(changes) === undefined) missed.push(name);
  }
  assertEquals(missed, []);
}

Deno.test("the witness's model weakens each of the rules 18 to 29, and the jobs' model each of its rules", () => {
  const rulesOf = (names: readonly string[]): number[] =>
    [...new Set(names.map((name) => parseInt(name)))].sort((a, b) => a - b);
  assertEquals(rulesOf(witness.weakenings), [3, 9, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29]);
  assertEquals(rulesOf(jobs.weakenings), [1, 2, 3, 4, 5, 6, 7, 8]);
});

Deno.test("each weakening of the witness's rules breaks a promise in its script", async () => {
  for (const name of witness.weakenings) {
    assert(!await holds(witness, { ...scriptOf(name, true), invariant: "atMostOneLeader and termsGrow" }), name);
  }
});

Deno.test("the specifications have correct types", async () => {
  await typecheck(witness);
  await typecheck(jobRuns);
});

Deno.test("300 random runs of the witness's model are safe, and the kernel agrees with them", async () => {
  // A batch of traces is tens of megabytes.
  for (let seed = 101; seed <= 103; seed++) {
    await withFolder(async (folder) => {
      assert(await holds(witness, { seed, runs: 100, steps: 80 }, `${folder}/seed ${seed}`), `seed ${seed}`);
      const traces = tracesIn(folder);
      assertFeatures(traces, 2);
      traces.forEach(replay);
    });
  }
});

Deno.test("1000 random runs of the jobs' model are safe", async () => {
  assert(await holds(jobs, { seed: 101, runs: 1000, steps: 80 }));
});

Deno.test("each difference that is planted in the kernel fails the replay", () =>
  withFolder(async (folder) => {
    await recordScripts(witness, folder);
    await assertFound(DIFFERENCES, folder);
  }));

Deno.test("the code of jobs agrees with 200 random runs of their model", async () => {
  for (let seed = 101; seed <= 110; seed++) await checkJobs(jobRuns, { ...JOB_RUNS, seed, runs: 20 });
});

Deno.test("each weakening that is planted in the code of jobs fails the replay of their script", () =>
  withFolder(async (folder) => {
    assert(await holds(jobRuns, JOB_SCRIPT, `${folder}/jobs`));
    await assertFound(JOB_DIFFERENCES, folder);
  }));

for (const name of jobs.weakenings) {
  Deno.test(`random runs of the jobs' model find the weakening "${name}"`, async () => {
    assert(!await holds(jobs, { seed: 1, runs: 3000, steps: 60, init: `initWith("${name}")` }));
  });
}

async function firstSeed(specification: Specification, weakening: string): Promise<number | undefined> {
  for (let seed = 1; seed <= 500; seed++) if (await isFound(specification, weakening, seed)) return seed;
}

Deno.test("the seeds in runs.ts find their weakenings; a failure shows seeds that do", async () => {
  const working: Record<string, number | undefined> = {};
  for (const [name, seed] of Object.entries(WITNESS_SEEDS)) {
    working[name] = await isFound(witness, name, seed) ? seed : await firstSeed(witness, name);
  }
  assertEquals(working, WITNESS_SEEDS);
});
