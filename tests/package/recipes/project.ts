/**
 * A user's project: the packed package, files from the documentation, and the processes that run them.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { dirname } from "node:path";
import process from "node:process";
import { currentNpm } from "../../../scripts/build_npm.ts";
import { ownDescendants } from "../../../support/base/descendants.ts";
import { copyExample } from "../../examples.ts";
import { installWith } from "../../../support/harness/packages.ts";
import { capture, LOOPBACK_ONLY, mustRun, ROOT } from "../../../support/base/process.ts";
import { until } from "../../../support/harness/waiting.ts";
import { INSTALL, NPM } from "../../../support/base/runtimes.ts";

/** How long a busy machine may take to compile, or `Deno.cron` to fire, in ms. */
const MAX_WAIT = 180_000;

/** A line that `report.mjs` or a test's own file has logged. */
export interface Step {
  readonly type: string;
  readonly pid: number;
  /** The firing, in Unix ms. */
  readonly at: number;
  /** Which text of `report.mjs` ran. */
  readonly edition: string;
}

/** Replaces the recipes' daily pattern. */
export function withPattern(text: string, pattern = "* * * * * *"): string {
  assert(text.includes('"0 3 * * *"'), `the recipe should have a daily pattern:\n${text}`);
  return text.replace("0 3 * * *", pattern);
}

/** A temporary folder, which is also the home directory of its processes. */
export class Project implements AsyncDisposable {
  readonly folder: string = Deno.makeTempDirSync({ prefix: "recipe-" });
  /** What its processes have printed. */
  output = "";
  readonly #started = new Map<ChildProcess, Promise<unknown>>();
  readonly #env = {
    ...LOOPBACK_ONLY,
    HOME: this.folder,
    STEPS: `${this.folder}/steps.log`,
    NODE_OPTIONS: `--require ${JSON.stringify(`${ROOT}/tests/package/recipes/offline.cjs`)}`,
    DATABASE_URL: "",
    ONE_MACHINE: "true",
    npm_config_update_notifier: "false",
    NUXT_TELEMETRY_DISABLED: "1",
    NEXT_TELEMETRY_DISABLED: "1",
    DENO_NO_UPDATE_CHECK: "1",
    DO_NOT_TRACK: "1",
    NO_COLOR: "1",
  };

  /** Installs the package, `packages` and `report.mjs`. */
  async install(packages: readonly string[], type = "module"): Promise<void> {
    this.write("package.json", JSON.stringify({ private: true, type }));
    this.write("steps.log", "");
    this.write("report.mjs", await Deno.readTextFile(`${ROOT}/tests/package/recipes/report.mjs`));
    await installWith(this.folder, await currentNpm(), packages);
  }

  /** Copies a folder of `examples/`, and has npm install its dependencies and the package, as a user would. */
  async installExample(name: string): Promise<void> {
    copyExample(name, this.folder);
    this.write("steps.log", "");
    await mustRun(NPM, [...INSTALL, "--ignore-scripts", await currentNpm()], { cwd: this.folder });
  }

  write(path: string, text: string): void {
    Deno.mkdirSync(dirname(`${this.folder}/${path}`), { recursive: true });
    Deno.writeTextFileSync(`${this.folder}/${path}`, text);
  }

  /** Writes blocks to the files that their first lines name. */
  add(...blocks: readonly string[]): void {
    for (const text of blocks) this.write(text.slice("// ".length, text.indexOf("\n")), text);
  }

  edit(path: string, from: string, to: string): void {
    const text = Deno.readTextFileSync(`${this.folder}/${path}`);
    assert(text.includes(from), `${path} should contain ${from}`);
    this.write(path, text.replace(from, to));
  }

  /** Runs Node to a successful end, and returns what it printed. */
  async node(...args: readonly string[]): Promise<string> {
    const options = { cwd: this.folder, env: this.#env };
    const { ok, stdout, stderr } = await capture("node", args, options);
    assert(ok, `node ${args.join(" ")} failed:\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  /** Starts a program in its own process group. */
  start([program, ...args]: readonly string[], variables: Record<string, string> = {}): ChildProcess {
    const env = { ...process.env, ...ownDescendants(), ...this.#env, ...variables };
    const child = spawn(program!, args, { cwd: this.folder, env, detached: true, stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => this.output += chunk);
    this.#started.set(child, once(child, "close"));
    return child;
  }

  /** Returns the steps so far, or those of one type. */
  steps(type?: string): Step[] {
    const lines = Deno.readTextFileSync(this.#env.STEPS).split("\n").slice(0, -1);
    return lines.map((line) => JSON.parse(line)).filter((step) => type === undefined || step.type === type);
  }

  /** Waits until `find` returns something. */
  async until<Found>(what: string, find: () => Found | undefined | false, limit = MAX_WAIT): Promise<Found> {
    let found: Found | undefined | false;
    await until(what, () => Boolean(found = find()), limit).catch((error) => {
      throw new Error(`${error.message}\n${this.output}\n${JSON.stringify(this.steps().slice(-20))}`);
    });
    return found as Found;
  }

  /** Waits for `count` more reports, and asserts that no firing so far has started twice. */
  async assertReports(count: number): Promise<void> {
    const wanted = this.steps("ended").length + count;
    await this.until(`${count} more reports have ended`, () => this.steps("ended").length >= wanted);
    const firings = this.steps("began").map(({ at }) => at);
    assertEquals(firings, [...new Set(firings)], "no firing should start twice");
  }

  /** Kills the processes, and forgets their steps and their cluster. */
  async reset(): Promise<void> {
    for (const child of this.#started.keys()) {
      try {
        process.kill(-child.pid!, "SIGKILL");
      } catch {
        // The whole group has ended.
      }
    }
    await Promise.all(this.#started.values());
    this.#started.clear();
    this.output = "";
    for (const path of [".local", "steps.log.hold"]) rmSync(`${this.folder}/${path}`, { recursive: true, force: true });
    this.write("steps.log", "");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.reset();
    await Deno.remove(this.folder, { recursive: true });
  }
}
