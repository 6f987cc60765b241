import { assert } from "@std/assert";
import { holds, parse } from "./quint.ts";
import { replay } from "./replay.ts";
import { assertFeatures, checkJobs, JOB_RUNS, JOB_SCRIPT, recordScripts, withFolder } from "./runs.ts";
import { tracesIn } from "./trace.ts";

const witness = await parse("witness_runs", "witness");
const jobs = await parse("jobs_runs", "jobs");

Deno.test("random runs of the witness's model are safe, and the kernel agrees with them", () =>
  withFolder(async (folder) => {
    assert(await holds(witness, { seed: 1, runs: 12, steps: 60 }, `${folder}/random`));
    tracesIn(folder).forEach(replay);
  }));

Deno.test("the witness's scripts are safe, and the kernel agrees with them", () =>
  withFolder(async (folder) => {
    await recordScripts(witness, folder);
    const traces = tracesIn(folder);
    assertFeatures(traces, 1);
    traces.forEach(replay);
  }));

Deno.test("the jobs' script is safe, and the code agrees with it", () => checkJobs(jobs, JOB_SCRIPT));

Deno.test("random runs of the jobs' model are safe, and the code agrees with them", () => checkJobs(jobs, JOB_RUNS));
