import { assert, assertEquals } from "@std/assert";
import type { Change } from "../simulation/mutants/mutant.ts";
import { holds, parse, type Specification, typecheck } from "./quint.ts";
import { replay } from "./replay.ts";
import {
  assertFeatures,
  failingReplay,
  isFound,
  JOBS_SEEDS,
  recordScripts,
  withFolder,
  WITNESS_SEEDS,
} from "./runs.ts";
import { tracesIn } from "./trace.ts";

const witness = await parse("witness_runs", "witness");
const jobs = await parse("jobs");

const EARLIER = "(original, ...args) => original(...args) - 1000";
const LATER = "(original, ...args) => original(...args) + 1000";

/** Differences in the kernel. The last two keep it safe, and must fail the replay all the same. */
const DIFFERENCES: Readonly<Record<string, readonly Change[]>> = {
  "3: a vote need not be free": [{ of: "isHeldAgainst", instead: "() => false" }],
  "18: a voter that has ended votes": [
    { of: "mayVote", instead: "() => true" },
    { of: "vote", in: "lease/acceptor", without: ["hasLeft"] },
    { of: "support", in: "lease/support", without: ["hasLeft"] },
  ],
  "19: a newer answer counts": [{ of: "mayCount", instead: "() => true" }],
  "21: a vote outlasts the set's timeout": [{ of: "withinSet", instead: "(_, self, sentAt) => sentAt" }],
  "21: half of the current set": [{ of: "quorumOf", instead: "(_, rule, size) => Math.ceil(size / 2)" }],
  "22: a lease needs no confirmation": [{ of: "validAt", instead: "() => ({ now: Infinity, wall: Infinity })" }],
  "25: a shorter wait": [{ of: "lapsesAt", instead: EARLIER }],
  "26: a shorter wait": [{ of: "blankEnds", instead: EARLIER }],
  "28: an end frees the votes": [{
    of: "freeGone",
    instead: "(original, self, ends) => original(self, { ...ends, gone: [...ends.gone, ...ends.ended] })",
  }],
  "26: a longer wait": [{ of: "blankEnds", instead: LATER }],
  "29: no set lapses at once": [{ of: "isOfPredecessors", instead: "() => false" }],
};

Deno.test("the specifications have correct types", async () => {
  await typecheck(witness);
  await typecheck(jobs);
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
    assertEquals(await failingReplay([], folder), undefined);
    const missed: string[] = [];
    for (const [name, changes] of Object.entries(DIFFERENCES)) {
      if (await failingReplay(changes, folder) === undefined) missed.push(name);
    }
    assertEquals(missed, []);
  }));

async function firstSeed(specification: Specification, weakening: string): Promise<number | undefined> {
  for (let seed = 1; seed <= 500; seed++) if (await isFound(specification, weakening, seed)) return seed;
}

Deno.test("the seeds in runs.ts find their weakenings; a failure shows seeds that do", async () => {
  for (const [specification, seeds] of [[jobs, JOBS_SEEDS], [witness, WITNESS_SEEDS]] as const) {
    const working: Record<string, number | undefined> = {};
    for (const [name, seed] of Object.entries(seeds)) {
      working[name] = await isFound(specification, name, seed) ? seed : await firstSeed(specification, name);
    }
    assertEquals(working, seeds);
  }
});
