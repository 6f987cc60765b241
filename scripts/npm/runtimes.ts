/**
 * Runtimes for testing the npm package: the local Node and others installed from npm.
 *
 * @module
 */

import { capture } from "../../tests/support/harness/process.ts";

/** On Windows, npm is a script. */
export const NPM: string = Deno.build.os === "windows" ? "npm.cmd" : "npm";

/** Arguments for a minimal npm install. */
export const INSTALL: readonly string[] = [
  ...["install", "--no-fund", "--no-audit", "--no-package-lock", "--loglevel=error"],
];

/** A program that runs JavaScript. */
export interface Runtime {
  readonly name: "Node" | "Bun" | "Deno";
  readonly program: string;
  readonly version: string;
}

/** The runtimes to test. */
export interface WantedRuntimes {
  /** Whether to include the local Node. */
  readonly here: boolean;
  /** Other runtimes, such as `22`, `latest` or `bun`. The local Node's major version is skipped. */
  readonly others: readonly string[];
}

async function runtimeAt(name: Runtime["name"], program: string): Promise<Runtime | undefined> {
  const answer = await capture(program, ["--version"]);
  return answer.ok ? { name, program, version: answer.stdout.trim() } : undefined;
}

/** Each runtime's npm package and the install script that fetches its executable. npm may refuse to run that script. */
const PACKAGES = {
  Node: { name: "node", program: "bin/node", script: ["installArchSpecificPackage"] },
  Bun: { name: "bun", program: "bin/bun.exe", script: ["install.js"] },
  Deno: { name: "deno", program: "deno", script: ["install.cjs"] },
} as const;

/** Installs a runtime in `output`. Logs the reason and returns undefined if it cannot be had. */
export async function fetchRuntime(
  name: Runtime["name"],
  version: string,
  output: string,
): Promise<Runtime | undefined> {
  const { name: wanted, program, script } = PACKAGES[name];
  const folder = `${output}/${wanted}-${version}`;
  const cwd = `${folder}/node_modules/${wanted}`;
  await Deno.mkdir(folder, { recursive: true });
  const args = [...INSTALL, "--ignore-scripts", "--prefix", folder, `${wanted}@${version}`];
  const fetched = await capture(NPM, args);
  if (!fetched.ok) {
    console.log(`test:npm: skipped ${name} ${version}: npm could not install it: ${fetched.stderr.trim()}`);
    return undefined;
  }
  const present = await runtimeAt(name, `${cwd}/${program}`);
  if (present !== undefined) return present;
  const unpacked = await capture("node", [...script], { cwd, timeout: 180_000 });
  const runtime = await runtimeAt(name, `${cwd}/${program}`);
  if (runtime === undefined) {
    console.log(`test:npm: skipped ${name} ${version}: its executable could not be fetched: ${unpacked.stderr.trim()}`);
  }
  return runtime;
}

function majorOf({ version }: Runtime): string {
  return version.replace(/^v/, "").split(".", 1).join();
}

/**
 * Yields the requested runtimes, once per Node major version. Runtimes other than the local Node are installed in
 * `output`.
 */
export async function* runtimes(
  { here: hereToo, others }: WantedRuntimes,
  output: string,
): AsyncGenerator<Runtime> {
  const seen = new Set<string>();
  const here = await runtimeAt("Node", "node");
  if (here === undefined) console.log("test:npm: there is no Node on PATH, only fetched ones run");
  else {
    seen.add(majorOf(here));
    if (hereToo) yield here;
  }
  for (const version of others) {
    if (seen.has(version)) continue;
    const runtime = version === "bun"
      ? await fetchRuntime("Bun", "1", output)
      : await fetchRuntime("Node", version, output);
    if (runtime === undefined) continue;
    if (runtime.name === "Node") {
      if (seen.has(majorOf(runtime))) continue;
      seen.add(majorOf(runtime));
    }
    yield runtime;
  }
}
