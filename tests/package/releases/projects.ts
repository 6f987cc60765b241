/**
 * Projects outside the repository in which one build of the package is installed.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { cpSync, existsSync, mkdirSync, rmSync } from "node:fs";
import { currentNpm } from "../../../scripts/build_npm.ts";
import { readConfig } from "../../../support/base/config.ts";
import { cacheHome, lockFolder } from "../../../support/base/cache.ts";
import { capture, LOOPBACK_ONLY, type RunResult } from "../../../support/base/process.ts";
import { installPackages, installWith, linkPackages, PACKAGE } from "../../../support/harness/packages.ts";
import { rowOf } from "../../../support/base/versions.ts";
import { type Folder, temporaryFolder } from "../../repository_copy.ts";
import { Child } from "../../../support/harness/child.ts";
import { treeOf } from "./history.ts";

/** The stores' drivers, and what the sources of the releases import. */
export const FOR_MEMBERS = [
  ...["pg", "ioredis", "mysql2", "mongodb", "@deno/kv", "@aws-sdk/client-s3"],
  ...["@logtape/logtape@2", "croner@11", "devalue@5", "@exodus/bytes@1"],
];
/** The ms between two looks at a program's output. */
export const POLL = 25;
const CACHE = `${cacheHome()}/democracy-releases`;

/** A project, and the Node that runs its programs. */
export interface Project {
  readonly cwd: string;
  readonly node?: string;
}

/** The packages that open a fixture in turn. Only the last release comes back, as in a rollback. */
export interface Visitors {
  readonly today: Project;
  readonly release?: Project;
}

/** Installs these packages once for each machine, because they have thousands of files. Returns their `node_modules`. */
async function sharedModules(packages: readonly string[]): Promise<string> {
  const { minimumDependencyAge } = await readConfig();
  const key = JSON.stringify([packages, packages.map(rowOf), minimumDependencyAge]);
  const folder = `${CACHE}/${createHash("sha256").update(key).digest("hex").slice(0, 16)}`;
  using _lock = await lockFolder(folder);
  if (!existsSync(`${folder}/installed`)) {
    await installPackages(folder, packages);
    Deno.writeTextFileSync(`${folder}/installed`, "");
  }
  return `${folder}/node_modules`;
}

/** Returns a project with the test programs, and an empty folder for the package. */
function emptyProject(): Folder {
  const project = temporaryFolder();
  mkdirSync(`${project.cwd}/${PACKAGE}`, { recursive: true });
  Deno.writeTextFileSync(`${project.cwd}/package.json`, "{}");
  cpSync(new URL("programs", import.meta.url), project.cwd, { recursive: true });
  return project;
}

/** Installs a tarball, by default today's, with these lists of other packages. */
export async function install(others: readonly string[][], tarball?: string): Promise<Folder> {
  tarball ??= await currentNpm();
  const project = emptyProject();
  await installWith(project.cwd, tarball, [], async (cwd, dependencies) => {
    for (const packages of [dependencies, ...others]) {
      linkPackages(await sharedModules(packages), `${cwd}/node_modules`);
    }
  });
  return project;
}

/** Makes a package of what a member needs from a release's sources. Its own build takes many times as long. */
export async function bundleRelease(commit: string): Promise<Folder> {
  const { build, stop } = await import("esbuild");
  using tree = await treeOf(commit, "deno.json", "mod.ts", "src");
  const [modules, project] = [await sharedModules(FOR_MEMBERS), emptyProject()];
  const { name, exports } = JSON.parse(Deno.readTextFileSync(`${tree.cwd}/deno.json`));
  // The library looks for its worker in `main.js`.
  const files = Object.entries({
    ".": "mod",
    "./worker": "main",
    "./fence": "fence",
    "./jobs": "jobs",
    "./witness": "witness",
    "./kubernetes": "kubernetes",
  });
  const outdir = `${project.cwd}/${PACKAGE}`;
  await build({
    ...{ bundle: true, splitting: true, platform: "node", format: "esm", target: "node26" } as const,
    entryPoints: Object.fromEntries(files.map(([entry, file]) => [file, `${tree.cwd}/${exports[entry]}`])),
    nodePaths: [modules],
    outdir,
  }).finally(stop);
  const entries = Object.fromEntries(files.map(([entry, file]) => [entry, `./${file}.js`]));
  Deno.writeTextFileSync(`${outdir}/package.json`, JSON.stringify({ name, type: "module", exports: entries }));
  linkPackages(modules, `${project.cwd}/node_modules`);
  return project;
}

/** Runs a program in the project to its end, with a temporary HOME. */
export async function runIn(
  { cwd, node = "node" }: Project,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<RunResult> {
  using home = temporaryFolder();
  return await capture(node, args, { cwd, env: { ...LOOPBACK_ONLY, HOME: home.cwd, ...env }, timeout: 60_000 });
}

/** A program that keeps running, with a temporary HOME. Disposal kills it. */
export class Running extends Child {
  /** The lines of its standard output so far. */
  readonly lines: string[] = [];
  /** Resolves to its exit code, once all its output is here. */
  readonly ended: Promise<number>;
  readonly #home: Folder;

  constructor({ cwd, node = "node" }: Project, args: readonly string[], env: Readonly<Record<string, string>> = {}) {
    const home = temporaryFolder();
    super([node, ...args], { cwd, stdin: "null", env: { ...LOOPBACK_ONLY, HOME: home.cwd, ...env } });
    this.#home = home;
    this.ended = this.over.then(({ code }) => code);
  }

  protected override hear(line: string): void {
    this.lines.push(line);
  }

  /** Sends the signal, and resolves to the exit code. */
  end(name: Deno.Signal): Promise<number> {
    this.signal(name);
    return this.ended;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    rmSync(this.#home.cwd, { recursive: true, force: true });
  }
}
