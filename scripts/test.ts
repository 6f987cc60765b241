/**
 * `deno task test`: runs the tests required for every change. It accepts files, folders and `deno
 * test` flags, and then runs exactly that selection.
 *
 * @module
 */

import { resolve } from "node:path";
import { capture, NPM_IMPORTS, print, ROOT } from "./harness/process.ts";
import { closingLine, sum, type Tally } from "./tally.ts";
import { runDenoTests } from "./test/deno_tests.ts";
import { isIn, isNightly, isRest, isTimed, modulesIn, patienceFor, REST, testFiles, TYPED } from "./test/groups.ts";
import { type Job, type Lanes, runJobs } from "./test/pool.ts";
import { PATIENCE, type TestRun } from "./test/watched.ts";

const NO_RUN: TestRun = { tally: { passed: 0, failed: 0 }, failures: [] };

/** Runs `deno test -A` with these arguments and streams its output. */
export async function denoTest(args: readonly string[]): Promise<Tally> {
  await fetchAll();
  const run = await runDenoTests(args, { write: print, patience: patienceFor(args) });
  tellFailures(run.failures);
  return run.tally;
}

function tellFailures(failures: readonly string[]): void {
  if (failures.length > 0) console.log(`\nFAILED:\n${failures.map((each) => `  ${each}`).join("\n")}`);
}

/** Creates a job for one test file. Output is buffered because jobs run concurrently. */
function jobOf(file: string, lanes: Lanes): Job<TestRun> {
  return {
    name: file,
    timed: isTimed(file),
    async run(lane): Promise<TestRun> {
      let text = "";
      const run = await runDenoTests(["--no-check", file], {
        write: (part) => text += part,
        patience: patienceFor([file]),
        onWait: (at) => console.log(`... still at ${at}`),
      }, { POLIS_LANE: `${lane}/${lanes.all}` });
      print(text);
      return run;
    },
  };
}

function typeCheck(paths: readonly string[]): Job<TestRun> {
  return {
    name: "types",
    timed: false,
    async run(): Promise<TestRun> {
      const args = ["check", NPM_IMPORTS, ...paths];
      const { ok, stdout, stderr, timedOut } = await capture(Deno.execPath(), args, { timeout: PATIENCE.start });
      if (ok) return NO_RUN;
      print(stdout + stderr);
      return { tally: { passed: 0, failed: 1 }, failures: [`types${timedOut ? `, after ${PATIENCE.start} ms` : ""}`] };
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

/** Runs test files concurrently and lists the failures at the end. */
export async function testFilesInLanes(
  files: readonly string[],
  typeChecked: readonly string[] = [],
): Promise<Tally> {
  await fetchAll();
  // Tests that use the real clock mostly wait, so two of them share a processor. Nightly ones keep it busy.
  const timed = files.some(isNightly) ? 1 : 2;
  const lanes = { all: navigator.hardwareConcurrency + timed - 1, timed };
  const jobs = [
    ...(typeChecked.length > 0 ? [typeCheck(typeChecked)] : []),
    ...files.map((file) => jobOf(file, lanes)),
  ];
  const runs = await runJobs(jobs, lanes);
  tellFailures(runs.flatMap(({ failures }) => failures));
  return sum(runs.map(({ tally }) => tally));
}

/** Runs the tests required for every change. Set `types` to false if types are already checked. */
export async function quickTests({ types = true }: { readonly types?: boolean } = {}): Promise<Tally> {
  const files = (await testFiles()).filter((file) => !isRest(file));
  const tally = await testFilesInLanes(files, types ? TYPED : []);
  console.log(`\nLeft to "deno task test:all":\n${REST.map(({ path, why }) => `  ${path}: ${why}`).join("\n")}`);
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
