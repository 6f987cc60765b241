/**
 * `deno task test`: runs the quick tests, and with `--slow` also the slow ones that run on every system. It accepts
 * files, folders and `deno test` flags, and then runs exactly that selection.
 *
 * @module
 */

import { resolve } from "node:path";
import { capture, NPM_IMPORTS, print, ROOT } from "../tests/support/harness/process.ts";
import { closingLine, sum, type Tally } from "./tally.ts";
import { runDenoTests } from "./test/deno_tests.ts";
import {
  isCpuBound,
  isIn,
  isNightly,
  isQuick,
  isRest,
  isTimed,
  limitsFor,
  modulesIn,
  resourceOf,
  testFiles,
  TYPED,
} from "./test/groups.ts";
import { type Job, runJobs } from "./test/pool.ts";
import { type TestRun, TIME_LIMITS, type TimeLimits, type Watching } from "./test/watched.ts";

const NO_RUN: TestRun = { tally: { passed: 0, failed: 0 }, failures: [] };
const CORES = navigator.hardwareConcurrency;
/** A test in the background stands nearly still while others keep the processors busy. */
const BACKGROUND_LIMITS: TimeLimits = { test: 900_000, start: 900_000 };

/** Runs `deno test -A` with these arguments and streams its output. */
export async function denoTest(args: readonly string[]): Promise<Tally> {
  await fetchAll();
  const run = await runDenoTests(args, { write: print, limits: limitsFor(args) });
  tellFailures(run.failures);
  return run.tally;
}

function tellFailures(failures: readonly string[]): void {
  if (failures.length > 0) console.log(`\nFAILED:\n${failures.map((each) => `  ${each}`).join("\n")}`);
}

/** Runs one test file. Output is buffered because files run concurrently. */
async function runFile(
  file: string,
  watching: Pick<Watching, "limits" | "isBackground">,
  env?: Record<string, string>,
): Promise<TestRun> {
  let text = "";
  const run = await runDenoTests(["--no-check", file], {
    ...watching,
    write: (part) => text += part,
    onWait: (at) => console.log(`... still at ${at}`),
  }, env);
  print(text);
  return run;
}

function typeCheck(paths: readonly string[]): Job<TestRun> {
  return {
    name: "types",
    timed: false,
    async run(): Promise<TestRun> {
      const args = ["check", NPM_IMPORTS, ...paths];
      const { ok, stdout, stderr, timedOut } = await capture(Deno.execPath(), args, { timeout: TIME_LIMITS.start });
      if (ok) return NO_RUN;
      print(stdout + stderr);
      return {
        tally: { passed: 0, failed: 1 },
        failures: [`types${timedOut ? `, after ${TIME_LIMITS.start} ms` : ""}`],
      };
    },
  };
}

let fetched: Promise<void> | undefined;

/** Prefetches dependencies, so that downloads do not delay subprocesses during tests. */
function fetchAll(): Promise<void> {
  fetched ??= (async () => {
    const modules = await Array.fromAsync(modulesIn("src", "tests", "scripts"));
    const { ok, stderr } = await capture(Deno.execPath(), ["cache", NPM_IMPORTS, "mod.ts", ...modules]);
    if (!ok) console.log(`Cannot fetch all dependencies of the tests:\n${stderr}`);
  })();
  return fetched;
}

function runInForeground(files: readonly string[], typeChecked: readonly string[]): Promise<TestRun[]> {
  // Tests that use the real clock mostly wait, so three of them share two processors. Nightly ones keep them busy.
  const lanes = files.some(isNightly) ? { all: CORES, timed: 1 } : { all: CORES + 1, timed: 3 };
  const jobs = files.map((file): Job<TestRun> => ({
    name: file,
    timed: isTimed(file),
    resource: resourceOf(file),
    run: (lane) => runFile(file, { limits: limitsFor([file]) }, { POLIS_LANE: `${lane}/${lanes.all}` }),
  }));
  return runJobs([...(typeChecked.length > 0 ? [typeCheck(typeChecked)] : []), ...jobs], lanes);
}

/** Files that start before `foreground` has ended get a low priority. Later ones would yield only to other programs. */
function runInBackground(files: readonly string[], foreground: Promise<unknown>): Promise<TestRun[]> {
  let isBackground = true;
  Promise.allSettled([foreground]).then(() => isBackground = false);
  const jobs = files.map((file): Job<TestRun> => ({
    name: file,
    timed: false,
    run: () => runFile(file, { limits: BACKGROUND_LIMITS, isBackground }),
  }));
  return runJobs(jobs, { all: CORES, timed: 0 });
}

/** Lists the failures of these runs, and adds up their tallies. */
function conclude(runs: readonly TestRun[]): Tally {
  tellFailures(runs.flatMap(({ failures }) => failures));
  return sum(runs.map(({ tally }) => tally));
}

/** Runs test files concurrently and lists the failures at the end. Those that only compute yield to real-time tests. */
export async function testFilesInLanes(
  files: readonly string[],
  typeChecked: readonly string[] = [],
): Promise<Tally> {
  await fetchAll();
  const background = files.some(isTimed) ? files.filter(isCpuBound) : [];
  const foreground = runInForeground(files.filter((file) => !background.includes(file)), typeChecked);
  return conclude((await Promise.all([foreground, runInBackground(background, foreground)])).flat());
}

/** Runs test files that only compute. Until `foreground` settles, they use the processor time that it leaves idle. */
export async function testFilesInBackground(files: readonly string[], foreground: Promise<unknown>): Promise<Tally> {
  await fetchAll();
  return conclude(await runInBackground(files, foreground));
}

/** Runs the quick tests and the slow ones that run on every system. */
export async function portableTests(typeChecked: readonly string[] = []): Promise<Tally> {
  return await testFilesInLanes((await testFiles()).filter((file) => !isRest(file)), typeChecked);
}

async function quickTests(): Promise<Tally> {
  const all = await testFiles();
  const quick = all.filter(isQuick);
  const tally = await testFilesInLanes(quick, TYPED);
  console.log(`\n${all.length - quick.length} slower files are left to "deno task test:all". See tests/README.md.`);
  return tally;
}

async function exists(path: string): Promise<boolean> {
  try {
    await Deno.stat(resolve(ROOT, path));
    return true;
  } catch {
    return false;
  }
}

async function main(args: string[]): Promise<Tally> {
  if (args.length === 0) return await quickTests();
  if (args.length === 1 && args[0] === "--slow") return await portableTests(TYPED);
  const all = await testFiles();
  const chosen = all.filter((file) => args.some((place) => isIn(file, place)));
  const isOnlyTests = args.every((place) => chosen.some((file) => isIn(file, place)));
  if (isOnlyTests && chosen.length > 1 && !chosen.some(isRest)) return await testFilesInLanes(chosen);
  const named = await Promise.all(args.map(exists));
  // Examples in the documentation are checked. Tests need no types.
  const flags = args.includes("--doc") ? [] : ["--no-check"];
  if (named.includes(true)) return await denoTest([...flags, ...args]);
  return await denoTest([...flags, ...args, ...all.filter((file) => !isRest(file))]);
}

if (import.meta.main) {
  const started = performance.now();
  const tally = await main(Deno.args);
  console.log(`\nafter ${((performance.now() - started) / 1000).toFixed(0)} s`);
  console.log(closingLine(tally));
  Deno.exit(tally.failed === 0 ? 0 : 1);
}
