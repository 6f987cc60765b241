/**
 * Projects outside the repository in which one build of the package is installed.
 *
 * @module
 */

import { assertMatch } from "@std/assert";
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { currentNpm } from "../../scripts/build_npm.ts";
import { cacheHome } from "../support/harness/cache.ts";
import { readLines } from "../support/harness/lines.ts";
import { capture, mustRun, type RunResult } from "../support/harness/process.ts";
import { INSTALL, NPM } from "../../scripts/npm/runtimes.ts";
import { type Folder, temporaryFolder } from "../repository_copy.ts";
import { sendSignal } from "../support/harness/signals.ts";

/** The package's folder in a project. */
export const PACKAGE = "node_modules/@polis/democracy";
const CONSUMERS_NEED = ["kubernetes-models@4", "@types/node@20", "@nestjs/core@11"];

/** A project, and the Node that runs its programs. */
export interface Project {
  readonly cwd: string;
  readonly node?: string;
}

/** Returns why this checkout has no releases to build, if so. */
export async function whyNoHistory(): Promise<string | undefined> {
  const { ok, stdout } = await capture("git", ["rev-parse", "--is-shallow-repository"]);
  if (!ok) return "this is not a git checkout";
  return stdout.trim() === "true" ? 'the clone is shallow; run "git fetch --unshallow"' : undefined;
}

/** Builds a commit's tarball with that commit's own script, once for each machine. */
async function tarballOf(commit: string): Promise<string> {
  const cached = `${cacheHome()}/democracy-releases/${commit}.tgz`;
  if (existsSync(cached)) return cached;
  using tree = temporaryFolder();
  await mustRun("git", ["archive", "--output", `${tree.cwd}/tree.tar`, commit]);
  await mustRun("tar", ["-xf", "tree.tar"], tree);
  // Without JSR, every machine builds the same way.
  await mustRun(Deno.execPath(), ["run", "--quiet", "-A", "scripts/build_npm.ts"], {
    ...tree,
    env: { JSR_URL: "file:///none/" },
  });
  const name = readdirSync(`${tree.cwd}/npm`).find((each) => each.endsWith(".tgz"));
  mkdirSync(`${cacheHome()}/democracy-releases`, { recursive: true });
  cpSync(`${tree.cwd}/npm/${name}`, `${cached}.${Deno.pid}`);
  renameSync(`${cached}.${Deno.pid}`, cached);
  return cached;
}

async function projectWith(packages: readonly string[]): Promise<Folder> {
  const project = temporaryFolder();
  await Deno.writeTextFile(`${project.cwd}/package.json`, "{}");
  await mustRun(NPM, [...INSTALL, ...packages], project);
  return project;
}

const shared = new Map<string, Folder>();

/** Installs these packages once, because they have thousands of files. Returns their `node_modules`. */
async function sharedModules(packages: readonly string[]): Promise<string> {
  const key = packages.join(" ");
  if (!shared.has(key)) {
    const project = await projectWith(packages);
    globalThis.addEventListener("unload", () => project[Symbol.dispose]());
    shared.set(key, project);
  }
  return `${shared.get(key)!.cwd}/node_modules`;
}

/** Links each package of `from` that `to` lacks. */
function linkPackages(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from)) {
    if (name.startsWith("@")) linkPackages(`${from}/${name}`, `${to}/${name}`);
    else if (!existsSync(`${to}/${name}`)) symlinkSync(`${from}/${name}`, `${to}/${name}`, "junction");
  }
}

/** Installs a commit's package, or today's, with `others`, and copies the test programs beside it. */
export async function install(commit?: string, others: readonly string[] = CONSUMERS_NEED): Promise<Folder> {
  const project = await projectWith([commit === undefined ? await currentNpm() : await tarballOf(commit)]);
  linkPackages(await sharedModules(others), `${project.cwd}/node_modules`);
  for (const folder of ["consumers", "programs"]) {
    cpSync(new URL(folder, import.meta.url), project.cwd, { recursive: true });
  }
  return project;
}

/** Copies a project and breaks its package. Each edit replaces a pattern in all files, and must match somewhere. */
export function withBreaks({ cwd }: Project, edits: readonly (readonly [RegExp, string])[]): Folder {
  const copy = temporaryFolder();
  rmSync(copy.cwd, { recursive: true });
  cpSync(cwd, copy.cwd, { recursive: true, verbatimSymlinks: true });
  const files = readdirSync(`${copy.cwd}/${PACKAGE}`, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.[cm]?[jt]s$/u.test(name)).map((name) => `${copy.cwd}/${PACKAGE}/${name}`);
  for (const [pattern, replacement] of edits) {
    const matching = files.filter((file) => Deno.readTextFileSync(file).search(pattern) !== -1);
    if (matching.length === 0) throw new Error(`The planted break ${pattern} no longer fits the package`);
    for (const file of matching) {
      Deno.writeTextFileSync(file, Deno.readTextFileSync(file).replace(pattern, replacement));
    }
  }
  return copy;
}

/** Asserts that a check has found each planted break. */
export function assertFinds(breaks: readonly string[], ...wanted: RegExp[]): void {
  for (const pattern of wanted) assertMatch(breaks.join("\n"), pattern);
}

/** Runs a program in the project to its end, with a temporary HOME. */
export async function runIn(
  { cwd, node = "node" }: Project,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<RunResult> {
  using home = temporaryFolder();
  return await capture(node, args, { cwd, env: { HOME: home.cwd, ...env }, timeout: 60_000 });
}

/** A program that keeps running, with a temporary HOME. Disposal kills it. */
export class Running implements AsyncDisposable {
  /** The lines of its standard output so far. */
  readonly lines: string[] = [];
  readonly #child: Deno.ChildProcess;
  readonly #ended: Promise<number>;
  readonly #home = temporaryFolder();
  #isOver = false;
  stderr = "";

  constructor({ cwd, node = "node" }: Project, args: readonly string[], env: Readonly<Record<string, string>> = {}) {
    const options = { args: [...args], cwd, stdin: "null", stdout: "piped", stderr: "piped" } as const;
    this.#child = new Deno.Command(node, { ...options, env: { HOME: this.#home.cwd, ...env } }).spawn();
    const errors = (async () => {
      for await (const text of this.#child.stderr.pipeThrough(new TextDecoderStream())) this.stderr += text;
    })();
    const output = (async () => {
      for await (const line of readLines(this.#child.stdout)) this.lines.push(line);
    })();
    const status = this.#child.status.finally(() => this.#isOver = true);
    this.#ended = Promise.all([status, output, errors]).then(([{ code }]) => code);
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  signal(name: Deno.Signal): void {
    sendSignal(this.#child, name);
  }

  /** Sends the signal, and resolves to the exit code. */
  end(name: Deno.Signal): Promise<number> {
    this.signal(name);
    return this.#ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end("SIGKILL");
    rmSync(this.#home.cwd, { recursive: true, force: true });
  }
}
