/**
 * Runtimes for testing the npm package: the local Node and others installed from npm.
 *
 * @module
 */

import { lockFolder } from "./cache.ts";
import { capture, mustRun, ROOT } from "./process.ts";

/** On Windows, npm is a script. */
export const NPM: string = Deno.build.os === "windows" ? "npm.cmd" : "npm";

/** Arguments for a minimal npm install. */
export const INSTALL: readonly string[] = [
  ...["install", "--no-fund", "--no-audit", "--no-package-lock", "--loglevel=error"],
];

/** Arguments that undo the flags of an outer npm, which passes them down to a build in the environment. */
export const NESTED: readonly string[] = [
  ...["--global=false", "--location=project", "--dry-run=false", "--package-lock-only=false"],
];

/** A program that runs JavaScript. */
export interface Runtime {
  readonly name: "Node" | "Bun" | "Deno";
  readonly program: string;
  readonly version: string;
}

/** Describes a runtime that is installed. Throws if it does not start. */
export async function runtimeAt(name: Runtime["name"], program: string): Promise<Runtime> {
  const { ok, stdout, stderr } = await capture(program, ["--version"]);
  if (!ok) throw new Error(`Cannot start ${program}: ${stderr}`);
  return { name, program, version: stdout.trim() };
}

/** Each runtime's npm package and the install script that fetches its executable. npm may refuse to run that script. */
const PACKAGES = {
  Node: { name: "node", program: "bin/node", script: ["installArchSpecificPackage"] },
  Bun: { name: "bun", program: "bin/bun.exe", script: ["install.js"] },
  Deno: { name: "deno", program: "deno", script: ["install.cjs"] },
} as const;

/** Installs a runtime in `output`. Throws if it cannot be had. */
export async function fetchRuntime(name: Runtime["name"], version: string, output: string): Promise<Runtime> {
  const { name: wanted, program, script } = PACKAGES[name];
  const folder = `${output}/${wanted}-${version}`;
  const cwd = `${folder}/node_modules/${wanted}`;
  using _lock = await lockFolder(folder);
  await mustRun(NPM, [...INSTALL, "--ignore-scripts", "--prefix", folder, `${wanted}@${version}`]);
  return await runtimeAt(name, `${cwd}/${program}`).catch(async () => {
    await mustRun("node", [...script], { cwd, timeout: 180_000 });
    return runtimeAt(name, `${cwd}/${program}`);
  });
}

/** Builds an install from git, and runs `npm test` and CI. */
export const PINNED_DENO = "2.9.9";

/**
 * Returns the program for `deno pack` and `deno publish`, and installs it if need be. Deno
 * 2.9.10 leaves those commands to a `jsr` program, and finds none on a machine that reaches only npm.
 */
export async function packingDeno(): Promise<string> {
  return Deno.version.deno === PINNED_DENO
    ? Deno.execPath()
    : (await fetchRuntime("Deno", PINNED_DENO, `${ROOT}/npm`)).program;
}
