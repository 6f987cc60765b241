#!/usr/bin/env node
/**
 * The command-line interface: `democracy join`, `exec`, `sidecar`, `status`, `jobs`, `cordon` and `manifests`.
 *
 * Run it with `npx @polis/democracy`, with `deno run -A jsr:@polis/democracy/cli`, or as `democracy` after installing
 * the npm package. Importing the library does not load it.
 *
 * @example Calling the CLI from a program
 * ```ts
 * import { main } from "@polis/democracy/cli";
 *
 * console.log(await main(["--help"])); // 0
 * ```
 *
 * @module
 */

import process from "node:process";
import { isProgram } from "./is_program.ts";
import { run } from "./program.ts";

/**
 * Runs the CLI with this process's environment. User errors produce an exit code, never a rejection.
 *
 * @param args The command-line arguments, without the program name.
 * @returns The exit code.
 */
export function main(args: readonly string[]): Promise<number> {
  return run(args, process.env);
}

// Avoid top-level await, because Node cannot `require` a module that uses it.
if (isProgram(import.meta)) void main(process.argv.slice(2)).then((code) => process.exit(code));
