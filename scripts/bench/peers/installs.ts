/**
 * Installs and builds the programs that the benchmarks run, each once.
 *
 * @module
 */

import { pathToFileURL } from "node:url";
import { currentNpm } from "../../build_npm.ts";
import { capture, mustRun, ROOT } from "../../../support/base/process.ts";
import { INSTALL, NPM } from "../../../support/base/runtimes.ts";
import { UnavailableError } from "../unavailable.ts";

/** Cache directory for shared installs and builds. */
const KEPT = `${ROOT}/tmp/bench_peers`;
const PEER_PACKAGES = ["democracy@3.1.3", "redlock@5.0.0-beta.2", "ioredis", "etcd3@^1", "pg"];

/** The URLs of this library's entry points. */
export interface Entries {
  readonly module: string;
  readonly witnesses: string;
}

/** Memoizes an async function. */
export function once<Result>(make: () => Promise<Result>): () => Promise<Result> {
  let made: Promise<Result> | undefined;
  return () => made ??= make();
}

/** Throws an UnavailableError unless the program is installed. */
export async function wantProgram(program: string): Promise<void> {
  const { ok } = await capture(program, [program === "go" ? "version" : "--version"]);
  if (!ok) throw new UnavailableError(`${program} is not installed`);
}

/** Installs the other systems and the stores' clients. Resolves with a path from which `require` finds them. */
export const peerPackages: () => Promise<string> = once(async () => {
  await Deno.mkdir(KEPT, { recursive: true });
  const { ok, stderr } = await capture(NPM, [...INSTALL, "--ignore-scripts", "--prefix", KEPT, ...PEER_PACKAGES]);
  if (!ok) throw new UnavailableError(`npm could not install it: ${stderr.trim()}`);
  return `${KEPT}/package.json`;
});

const ownPackage = once(async () => {
  const folder = `${KEPT}/own`;
  await Deno.mkdir(folder, { recursive: true });
  await mustRun(NPM, [...INSTALL, "--prefix", folder, await currentNpm()]);
  return `${folder}/node_modules/@polis/democracy/dist`;
});

/** Returns this library's npm package for Node, and its sources for Deno. */
export async function entriesFor(runtime: "Node" | "Deno"): Promise<Entries> {
  const [folder, module, witnesses] = runtime === "Node"
    ? [await ownPackage(), "mod.js", "witness.js"]
    : [ROOT, "mod.ts", "src/witness/mod.ts"];
  const urlOf = (path: string): string => pathToFileURL(`${folder}/${path}`).href;
  return { module: urlOf(module), witnesses: urlOf(witnesses) };
}

/** Builds the Go programs, and resolves with their folder. */
export const goPrograms: () => Promise<string> = once(async () => {
  await wantProgram("go");
  const args = ["build", "-o", `${KEPT}/`, "./raft", "./memberlist"];
  await Deno.mkdir(KEPT, { recursive: true });
  const { ok, stderr } = await capture("go", args, { cwd: `${ROOT}/scripts/bench/peers/go` });
  if (!ok) throw new UnavailableError(`Go could not build it: ${stderr.trim()}`);
  return KEPT;
});
