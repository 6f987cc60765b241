/**
 * Runs each test file in its own `deno test`, several at a time.
 *
 * @module
 */

import { subLane } from "../../tests/support/harness/addresses.ts";
import { type Job, runJobs } from "../../tests/support/harness/lanes.ts";
import { capture, NPM_IMPORTS } from "../base/process.ts";
import { groupOf, isIn, placeOf, PLACES } from "./groups.ts";
import type { Result } from "./tally.ts";
import { runTestProcess, type TestProcess } from "./test_process.ts";

const CORES = navigator.hardwareConcurrency;
/** Tests in real time mostly wait, so there are more lanes than processors. */
const LANES = Math.min(CORES + 2, 8);
const MINUTE = 60_000;

/** Returns the variables that give a lane its ports. */
type PortsOf = (lane: number) => Record<string, string>;

/** Describes `deno test` with these arguments. Each test has `limit` ms, and the process twice as long. */
export function denoTest(name: string, args: readonly string[], limit: number = 5 * MINUTE): TestProcess {
  const flags = ["-A", "--unstable-kv", NPM_IMPORTS, `--preload=${import.meta.resolve("./time_limit.ts")}?ms=${limit}`];
  return {
    name,
    command: (report) => [Deno.execPath(), "test", ...flags, `--junit-path=${report}`, ...args],
    timeout: 2 * limit,
  };
}

function limitOf(file: string): number | undefined {
  // A test in the background stands nearly still while others keep the processors busy, which can be for a whole run.
  if (groupOf(file) === "nightly" || placeOf(file, "building") || placeOf(file, "background")) return 60 * MINUTE;
  return groupOf(file) === "slow" ? 15 * MINUTE : undefined;
}

/** Fetches dependencies first, so that downloads do not delay the subprocesses of a test. */
async function fetchAll(): Promise<void> {
  // Deno expands the patterns. The names would not fit a command line on Windows.
  const modules = ["src", "tests", "scripts"].map((folder) => `${folder}/**/*.ts`);
  const { ok, stderr } = await capture(Deno.execPath(), ["cache", NPM_IMPORTS, "mod.ts", ...modules], {
    timeout: 10 * MINUTE,
  });
  if (!ok) console.log(`Cannot fetch all dependencies of the tests:\n${stderr}`);
}

/** Runs test files, with further `flags` for `deno test`. */
export async function runFiles(files: readonly string[], flags: readonly string[] = []): Promise<Result[]> {
  await fetchAll();
  let hasForeground = true;
  const jobOf = (file: string, portsOf?: PortsOf): Job<Result[]> => ({
    resource: placeOf(file, "serial"),
    async run(env, lane) {
      const results = await runTestProcess({
        ...denoTest(file, ["--no-check", file, ...flags], limitOf(file)),
        env: portsOf?.(lane) ?? env,
        isLive: files.length === 1,
        // Without a foreground, the file would yield only to other programs.
        isBackground: hasForeground && placeOf(file, "background") !== undefined,
      });
      return results.length > 0 || flags.length > 0 ? results : [{ name: `${file} has no test`, outcome: "failed" }];
    },
  });
  const run = async (some: string[], lanes: number, portsOf?: PortsOf): Promise<Result[]> =>
    (await runJobs(some.map((file) => jobOf(file, portsOf)), lanes)).flat();
  const { alone = [], background = [], heavy = [], waiting = [], first = [], rest = [] } = Object.groupBy(
    files,
    (file) =>
      (["alone", "background", "heavy", "waiting", "first"] as const).find((list) => placeOf(file, list)) ?? "rest",
  );

  const results = await run(alone, 1);
  hasForeground = alone.length + background.length < files.length;
  const computed = run(background, CORES);
  results.push(...await run(heavy, 1));
  // Nightly tests keep the processors busy.
  const lanes = files.some((file) => groupOf(file) === "nightly") ? 1 : LANES;
  const portsOf: PortsOf = (lane) => subLane(lane, waiting.length > 0 ? lanes + 1 : lanes);
  const inOrder = PLACES.waiting.flatMap((place) => waiting.filter((file) => isIn(file, place)));
  const waited = run(inOrder, 1, () => portsOf(lanes));
  results.push(...await run([...first, ...rest], lanes, portsOf));
  results.push(...await waited);
  hasForeground = false;
  return [...results, ...await computed];
}
