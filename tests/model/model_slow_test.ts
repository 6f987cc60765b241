import { assert, assertEquals } from "@std/assert";
import { holds, parse } from "./quint.ts";
import { replay } from "./replay.ts";
import {
  assertFeatures,
  failingReplay,
  isFound,
  JOBS_SEEDS,
  recordScripts,
  scriptOf,
  withFolder,
  WITNESS_SEEDS,
} from "./runs.ts";
import { tracesIn } from "./trace.ts";

const witness = await parse("witness_runs", "witness");
const jobs = await parse("jobs");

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

Deno.test("random runs find weakenings of the witness's rules", async () => {
  for (const [name, seed] of Object.entries(WITNESS_SEEDS)) assert(await isFound(witness, name, seed), name);
});

Deno.test("random runs of the witness's model are safe, and the kernel agrees with them", () =>
  withFolder(async (folder) => {
    assert(await holds(witness, { seed: 1, runs: 12, steps: 60 }, `${folder}/random`));
    tracesIn(folder).forEach(replay);
  }));

Deno.test("the kernel agrees with the scripts, and a kernel that drops a set too early does not", () =>
  withFolder(async (folder) => {
    await recordScripts(witness, folder);
    const traces = tracesIn(folder);
    assertFeatures(traces, 1);
    traces.forEach(replay);
    const early = { of: "outvotedAt", instead: "(original, ...args) => original(...args) - 1000" };
    assert((await failingReplay([early], folder))?.startsWith("script 2"));
  }));

Deno.test("random runs of the jobs' model are safe", async () => {
  assert(await holds(jobs, { seed: 1, runs: 30, steps: 60 }));
});

Deno.test("random runs find each weakening of the jobs' rules", async () => {
  assertEquals(Object.keys(JOBS_SEEDS).sort(), jobs.weakenings.toSorted());
  for (const [name, seed] of Object.entries(JOBS_SEEDS)) assert(await isFound(jobs, name, seed), name);
});
