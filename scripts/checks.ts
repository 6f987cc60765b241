/**
 * `deno task checks`: checks style, types and documentation. It needs no program but Deno.
 *
 * @module
 */

import { NPM_IMPORTS, show } from "../tests/support/harness/process.ts";
import { readConfig } from "./npm/manifest.ts";
import { runSteps, type Step } from "./steps.ts";
import type { Tally } from "./tally.ts";
import { denoTest } from "./test.ts";
import { TYPED } from "./test/groups.ts";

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

/** The steps of this task. */
export const CHECKS: readonly Step[] = [
  deno("format", "fmt", "--check"),
  deno("lint", "lint"),
  deno("types", "check", "--quiet", NPM_IMPORTS, ...TYPED),
  deno("tidy", "task", "tidy"),
  // Other packages document their own types.
  deno("public API docs", "doc", "--lint", "--no-npm", NPM_IMPORTS, ...Object.values((await readConfig()).exports)),
  { name: "docs", run: () => denoTest(["--doc", "--parallel", "mod.ts", "src", "README.md", "docs"]) },
  deno("publish dry run", "publish", "--dry-run", "--allow-dirty", "--quiet"),
];

if (import.meta.main) Deno.exit(await runSteps(CHECKS));
