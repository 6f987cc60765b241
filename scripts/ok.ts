/**
 * `deno task ok`: runs every check that a change must pass.
 *
 * @module
 */

import { NPM_IMPORTS, show } from "./harness/process.ts";
import { readConfig } from "./npm/manifest.ts";
import { runSteps, type Step } from "./steps.ts";
import type { Tally } from "./tally.ts";
import { denoTest, quickTests } from "./test.ts";
import { testNpm } from "./test_npm.ts";

/** Creates a step from a Deno command that passes or fails as a whole. */
function deno(name: string, ...args: string[]): Step {
  return {
    name,
    async run(): Promise<Tally> {
      const ok = await show(Deno.execPath(), args);
      return { passed: ok ? 1 : 0, failed: ok ? 0 : 1 };
    },
  };
}

/** Returns the paths of the published entry points. */
async function entries(): Promise<string[]> {
  return Object.values((await readConfig()).exports);
}

const STEPS: readonly Step[] = [
  deno("format", "fmt", "--check"),
  deno("lint", "lint"),
  deno("types", "check", NPM_IMPORTS, "mod.ts", "src", "tests", "scripts"),
  deno("tidy", "task", "tidy"),
  // Other packages document their own types.
  deno("public API docs", "doc", "--lint", "--no-npm", NPM_IMPORTS, ...await entries()),
  { name: "docs", run: () => denoTest(["--doc", "mod.ts", "src", "README.md"]) },
  { name: "tests", run: () => quickTests({ types: false }) },
  deno("publish dry run", "publish", "--dry-run", "--allow-dirty"),
  { name: "npm package in the local Node", run: () => testNpm({ here: true, others: [] }) },
];

if (import.meta.main) Deno.exit(await runSteps(STEPS));
