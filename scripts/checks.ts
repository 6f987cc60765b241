/**
 * `deno task checks`: checks style, types, documentation and all that a rename can break.
 *
 * @module
 */

import { type Job, runJobs } from "../support/harness/lanes.ts";
import { capture, NPM_IMPORTS } from "../support/base/process.ts";
import config from "../deno.json" with { type: "json" };
import { packingDeno } from "../support/base/runtimes.ts";
import { groupOf, isIn, modulesIn, testFiles } from "./test/groups.ts";
import { denoTest, runFiles } from "./test/run_files.ts";
import { conclude, type Result } from "./test/tally.ts";
import { runTestProcess } from "./test/test_process.ts";

/** It is checked apart, because it brings the DOM's types, which would hide a mistake in any other code. */
const PAGE = "src/ui/page";
/** What else the type checker reads. Of the tests, it reads only those that test a type. */
const TYPED = [
  "mod.ts",
  ...modulesIn("src").filter((path) => !isIn(path, PAGE)),
  "scripts",
  "support",
  "tests/wire/fields_test.ts",
];

/** A Deno command that passes or fails as a whole. */
function deno(name: string, ...args: string[]): Job<Result> {
  return {
    async run(): Promise<Result> {
      const program = args[0] === "publish" ? await packingDeno() : Deno.execPath();
      const { ok, stdout, stderr } = await capture(program, args, { timeout: 600_000 });
      console.log(`${stdout}${stderr}== ${name}: ${ok ? "ok" : "FAILED"}\n`);
      return { name, outcome: ok ? "passed" : "failed" };
    },
  };
}

const COMMANDS = [
  deno("types", "check", "--quiet", NPM_IMPORTS, ...TYPED),
  deno("the page's types", "check", "--quiet", NPM_IMPORTS, PAGE),
  deno("tidy", "task", "tidy"),
  deno("publish dry run", "publish", "--dry-run", "--allow-dirty", "--quiet"),
  deno("format", "fmt", "--check"),
  deno("lint", "lint"),
  deno("public API docs", "doc", "--lint", ...Object.values(config.exports)),
];

/** Runs the examples in a home of their own, so that `local()` joins none of the user's clusters. */
async function runExamples(): Promise<Result[]> {
  const { denoDir } = JSON.parse((await capture(Deno.execPath(), ["info", "--json"])).stdout);
  const home = await Deno.makeTempDir({ prefix: "democracy_" });
  const test = denoTest("examples", ["--doc", "--parallel", "mod.ts", "src", "README.md", "docs"]);
  const env = { HOME: home, USERPROFILE: home, DENO_DIR: denoDir };
  return await runTestProcess({ ...test, env }).finally(() => Deno.remove(home, { recursive: true }));
}

conclude([
  ...await runFiles(testFiles().filter((file) => groupOf(file) === "check")),
  ...(await Promise.all([
    runJobs(COMMANDS, 1),
    runExamples(),
  ])).flat(),
]);
