/**
 * Plants a bug and runs the simulator or tests with it. An import map swaps the changed files in, so all other modules
 * come from the repository and from Deno's cache.
 *
 * @module
 */

import { pathToFileURL } from "node:url";
import { capture, type RunResult } from "../../../../support/base/process.ts";
import { edit } from "./edit.ts";
import type { Change } from "./mutant.ts";
import type { Finding, Search } from "./search.ts";

const ROOT = new URL("../../../../", import.meta.url);
const IMPORT_MAP = new URL("support/npm_only.import_map.json", ROOT);
/** A bug may cause an endless loop: its process is killed after this many ms. It allows for a low priority. */
const RUN_LIMIT = 840_000;

function sourcesIn(folder: string): [path: string, text: string][] {
  return [...Deno.readDirSync(new URL(folder, ROOT))].flatMap(({ name, isDirectory }) => {
    const path = `${folder}/${name}`;
    if (isDirectory) return sourcesIn(path);
    return name.endsWith(".ts") ? [[path, Deno.readTextFileSync(new URL(path, ROOT))]] : [];
  });
}

const SOURCES = sourcesIn("src");
const USUAL_FOLDERS = ["core", "wire", "jobs"];

/** Returns the new text of each changed file, by path. Throws unless each change fits exactly one function. */
export function mutate(changes: readonly Change[]): ReadonlyMap<string, string> {
  const mutated = new Map<string, string>();
  for (const change of changes) {
    const declaration = new RegExp(`(function|class)\\*? ${change.of.split(".")[0]}\\b`);
    const folders = (change.under === undefined ? USUAL_FOLDERS : [change.under]).map((name) => `src/${name}/`);
    let count = 0;
    for (const [path, source] of SOURCES) {
      if (!folders.some((folder) => path.startsWith(folder))) continue;
      if (!path.endsWith(`${change.in ?? ""}.ts`) || !declaration.test(source)) continue;
      const text = edit(mutated.get(path) ?? source, change);
      if (text === undefined) continue;
      mutated.set(path, text);
      count++;
    }
    if (count !== 1) {
      throw new Error(`${count} functions in ${folders.join(", ")} are named ${change.of}, instead of one`);
    }
  }
  return mutated;
}

/** Makes the relative module paths in a text absolute, so that the text can move to another folder. */
function anchored(text: string, base: URL): string {
  return text.replace(/(?<=")\.\.?\/[^"]*(?=")/g, (path) => new URL(path, base).href);
}

async function denoWith(
  changes: readonly Change[],
  command: "run" | "test",
  args: readonly string[],
): Promise<RunResult> {
  const folder = await Deno.makeTempDir();
  try {
    const { imports } = JSON.parse(anchored(await Deno.readTextFile(IMPORT_MAP), IMPORT_MAP));
    for (const [path, text] of mutate(changes)) {
      const [real, copy] = [new URL(path, ROOT), pathToFileURL(`${folder}/mutated_${path.replaceAll("/", "_")}`)];
      await Deno.writeTextFile(copy, anchored(text, real));
      imports[real.href] = copy.href;
    }
    await Deno.writeTextFile(`${folder}/imports.json`, JSON.stringify({ imports }));
    const flags = ["-A", "--no-check", `--import-map=${folder}/imports.json`];
    return await capture(Deno.execPath(), [command, ...flags, ...args], { env: { NO_COLOR: "1" }, timeout: RUN_LIMIT });
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Runs the simulator with the changes planted, and returns its failures. */
export async function simulateWith(changes: readonly Change[], search: Search): Promise<Finding[]> {
  const { ok, stdout, stderr } = await denoWith(changes, "run", [
    "--quiet",
    import.meta.resolve("./search.ts"),
    JSON.stringify(search),
  ]);
  if (!ok) throw new Error(`the simulator did not finish: ${stderr}`);
  return JSON.parse(stdout);
}

/**
 * Runs a file or folder of tests with the changes planted. Returns the first test that fails. Throws if the planted code
 * itself is broken, because that would fail any test.
 */
export async function failingTest(changes: readonly Change[], tests: string): Promise<string | undefined> {
  const preload = `--preload=${import.meta.resolve("./repeatable.ts")}`;
  const flags = ["--fail-fast", "--reporter=dot", "--unstable-kv", preload];
  const { ok, stdout, stderr } = await denoWith(changes, "test", [...flags, tests]);
  if (ok) return undefined;
  const failed = /^.+? => \.\/tests\/\S+?(?=:\d+:\d+$)/mu.exec(stdout)?.[0];
  const thrownAt = /^error: (?:Reference|Type)Error.*?^\s+at ([^\n]*)/msu.exec(stdout)?.[1];
  if (failed === undefined || thrownAt?.includes("/mutated_")) {
    throw new Error(`the planted code does not run: ${stdout}${stderr}`);
  }
  return failed;
}
