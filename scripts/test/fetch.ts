/**
 * Fetches the tests' packages before the first test runs.
 *
 * Deno can choose other versions for one file than for all files together. So the fetch writes a lock file, to which
 * the quick tests are then held. It lasts for one run: the date in `deno.json` pins the versions from run to run.
 *
 * The lock is frozen, so a quick test cannot load a package that the fetch has not seen, whatever this machine's cache
 * holds. If the product loads a driver by a computed name, the test must import that driver too.
 *
 * @module
 */

import { pathToFileURL } from "node:url";
import { capture, NPM_IMPORTS, ROOT } from "../../support/base/process.ts";
import { groupOf, testFiles } from "./groups.ts";

/** Tests start these as programs, which resolve their packages by themselves. */
const PROGRAMS = ["src/cli/mod.ts", "scripts/release.ts"];

/** Fetches what the files import, with `folder` for its own files. Returns the flags for a quick test. */
export async function fetchFor(files: readonly string[], folder: string): Promise<string[]> {
  const lock = `--lock=${folder}/deno.lock`;
  const isQuick = (file: string): boolean => groupOf(file) === "quick";
  // The lock is that of all quick tests, so that a file gets the same versions when it runs alone.
  const isLocked = files.some(isQuick) && await fetchTogether(testFiles().filter(isQuick), folder, lock);
  for (const modules of [...PROGRAMS.map((program) => [program]), files.filter((file) => !isQuick(file))]) {
    await fetchTogether(modules, folder);
  }
  return isLocked ? [lock, "--frozen", "--cached-only"] : [];
}

async function fetchTogether(modules: readonly string[], folder: string, ...flags: string[]): Promise<boolean> {
  // The names would not fit a command line on Windows.
  const entry = `${folder}/all.ts`;
  await Deno.writeTextFile(entry, modules.map((path) => `import "${pathToFileURL(`${ROOT}/${path}`)}";\n`).join(""));
  const args = ["cache", `--config=${ROOT}/deno.json`, NPM_IMPORTS, ...flags, entry];
  const { ok, stderr } = await capture(Deno.execPath(), args, { timeout: 600_000 });
  if (!ok) console.log(`Cannot fetch all dependencies of the tests:\n${stderr}`);
  return ok;
}
