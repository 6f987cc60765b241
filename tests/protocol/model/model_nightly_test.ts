import { assert, assertEquals } from "@std/assert";
import type { Change } from "../simulation/mutants/mutant.ts";
import { failingTest } from "../simulation/mutants/plant.ts";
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

const EARLIER = "(original, ...args) => original(...args) - 1000";
const LATER = "(original, ...args) => original(...args) + 1000";

/** Differences in the kernel. The last three keep it safe, and must fail the replay all the same. */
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
  "24: a set is dropped early": [{ of: "outvotedAt", instead: EARLIER }],
  "26: a shorter wait": [{ of: "blankEnds", instead: EARLIER }],
  "28: an end frees the votes": [{
    of: "freeGone",
    instead: "(original, self, ends) => original(self, { ...ends, gone: [...ends.gone, ...ends.ended] })",
  }],
  "25: stood is overstated": [{ of: "stoodFor", instead: LATER }],
  "25: a newcomer watches nothing itself": [{ of: "waitEnds", swap: ["OWN_SHARE", "0"] }],
  "26: a longer wait": [{ of: "blankEnds", instead: LATER }],
  "29: no set lapses at once": [{ of: "isOfPredecessors", instead: "() => false" }],
};

/** `RunLease` calls `needsWinner` when it sends a renewal, and again at the answer. */
function inRenewal(needsWinner: string): readonly Change[] {
  return [{ of: "RunLease.#write", swap: ["needsWinner", `(${needsWinner})`] }];
}

function inTakeover(wait: string): readonly Change[] {
  return [{ of: "takeoverAfter", instead: `(real, record, isLeader) => ${wait}` }];
}

/** Weakened rules in the code of jobs. */
const JOB_DIFFERENCES: typeof DIFFERENCES = {
  "1: a refused claim counts": [{ of: "RecordStore.propose", swap: ["text", "text && next"] }],
  "1: work begins without a lease": [{ of: "RunLease.claim", without: ["withdraw", "#leftOfLease"] }],
  "1: an unused claim stays": [{ of: "RecordStore.withdraw", without: ["#unused", "set"] }],
  "2: any member replaces a run without a lease": inTakeover("real(record, isLeader || !record.lease)"),
  "3: a shorter wait": inTakeover("real(record, isLeader) / 2"),
  "3: the winner does not wait": inTakeover("isLeader ? 0 : real(record, isLeader)"),
  "3: leaderWaits serves any member": inTakeover("real(record, isLeader || !!record.lease)"),
  "3: a text comes back": [{ of: "formatJob", instead: "(real, record) => real({ ...record, renewals: undefined })" }],
  "4: a lease counts before the answer": inRenewal("this.#lease = lease && { sentAt, ms }, needsWinner"),
  "4: a lease counts from the answer": inRenewal("Object.assign(sentAt, this.#moment()), needsWinner"),
  "4: a renewal may be shorter": [{ of: "RunLease.#duration", swap: ["ms", "missing"] }],
  "4: no allowance for drift": [{ of: "RunLease.#leftOfLease", swap: ["drift", "drift * 0"] }],
  "5: the lead counts under any lease": [{ of: "needsWinner", instead: "() => true" }],
  "5: the lead counts until the answer": inRenewal("(lease) => this.#writing === undefined || needsWinner(lease)"),
  "5: the lease counts until the answer": [{ of: "RunLease.#write", without: ["#lease", "undefined"] }],
  "6: any later lead counts": [{ of: "RunLease.#leftOfElection", without: ["token", "#lead"] }],
  "6: a run without a lease goes on": [{ of: "RunLease.review", without: ["expire"] }],
  "7: two runners share a token": [{ of: "tokenAfter", without: ["runner", "last"] }],
  "8: an outcome replaces any text": [{ of: "showsRunOf", swap: ["isSameRun", "(() => true)"] }],
};

/** Throws unless the traces in a folder pass on the real code, and fail with each difference. */
async function assertFound(differences: typeof DIFFERENCES, folder: string): Promise<void> {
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
