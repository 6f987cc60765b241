/**
 * Runs the CLI in subprocesses.
 *
 * @module
 */

import { fileURLToPath } from "node:url";
import { NPM_IMPORTS } from "../base/process.ts";
import { Child } from "./child.ts";

const CLI = fileURLToPath(new URL("../../src/cli/mod.ts", import.meta.url));

/** One run of `democracy`. */
export class Command extends Child {
  readonly ended: Promise<{ readonly code: number | null; readonly signal: string | null }>;

  constructor(args: readonly string[], environment: Readonly<Record<string, string>> = {}, program: string = CLI) {
    const deno = ["run", "-A", "--quiet", "--no-check", "--unstable-kv", NPM_IMPORTS, program];
    super([Deno.execPath(), ...deno, ...args], { env: { NO_COLOR: "1", ...environment }, stdin: "null" });
    this.ended = this.over.then(({ code, signal }) => ({ code: signal === null ? code : null, signal }));
  }

  /** The output so far. */
  get output(): { readonly stdout: string; readonly stderr: string } {
    return { stdout: this.stdout, stderr: this.stderr };
  }

  /** The events that were printed as JSON. */
  events(): Record<string, unknown>[] {
    return this.stdout.split("\n").slice(0, -1).filter((line) => line.startsWith("{")).map((line) => JSON.parse(line));
  }

  /** Kills the process and waits for its exit. Its children may keep running. */
  override async kill(): Promise<void> {
    this.signal("SIGKILL");
    await this.exited;
  }
}

/** Timeout per run, in ms. */
const LIMIT = 60_000;

/** Runs the CLI to completion, with a timeout. */
export async function runCli(
  args: readonly string[],
  environment?: Readonly<Record<string, string>>,
): Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }> {
  const command = new Command(args, environment);
  const limit = setTimeout(() => {
    command.stderr += `killed by the test, because it ran for ${LIMIT} ms: ${args.join(" ")}\n`;
    command.signal("SIGKILL");
  }, LIMIT);
  const { code } = await command.ended;
  clearTimeout(limit);
  return { code, ...command.output };
}
