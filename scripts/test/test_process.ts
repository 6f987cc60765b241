/**
 * One process that runs tests.
 *
 * @module
 */

import { stripVTControlCharacters } from "node:util";
import { follow, print, type RunOptions } from "../../support/base/process.ts";
import { lowerPriority } from "./priority.ts";
import { readJUnit, type Result } from "./tally.ts";

/** How to run it. */
export interface TestProcess extends RunOptions {
  /** Goes before the name of each result. */
  readonly name: string;
  /** Returns the program and its arguments, which write a JUnit report to that path. */
  command(report: string): readonly string[];
  readonly timeout: number;
  /** Whether it runs at a low priority. */
  readonly isBackground?: boolean;
  /** Whether output appears at once. Otherwise it appears at the end, so that processes can run side by side. */
  readonly isLive?: boolean;
  /** Takes the output in place of stdout. */
  readonly write?: (text: string) => void;
}

/** Runs the tests and prints their output. A process that ends badly has a failure, whatever its report says. */
export async function runTestProcess(options: TestProcess): Promise<Result[]> {
  const { name, timeout, isLive, write = print } = options;
  const started = performance.now();
  const path = await Deno.makeTempFile({ prefix: "democracy_", suffix: ".xml" });
  const [program = "", ...args] = options.command(path);
  let output = "";
  const child = follow(program, args, options, isLive ? write : (text) => output += text);
  const onInterrupt = (): void => write(`${output}\nINTERRUPTED ${name}\n`);
  addEventListener("unload", onInterrupt);
  let trouble: string | undefined;
  const deadline = setTimeout(() => {
    trouble = `killed after ${timeout / 1000} s`;
    child.kill();
  }, timeout);
  const [{ success, code }] = await Promise.all([child.ended, options.isBackground && lowerPriority(child.pid)]);
  clearTimeout(deadline);
  removeEventListener("unload", onInterrupt);
  // A test that timed out has not stopped its servers.
  child.kill();
  write(`${output.trimEnd()}\n== ${name}: ${Math.round((performance.now() - started) / 1000)} s\n\n`);

  const report = await Deno.readTextFile(path);
  await Deno.remove(path);
  const results = readJUnit(report);
  if (!report.includes("<testsuites")) trouble ??= `ended with ${code}, without a report`;
  if (!success && !results.some(({ outcome }) => outcome === "failed")) trouble ??= `ended with ${code}`;
  if (trouble !== undefined) {
    // An error outside the tests is not in the report.
    const message = /^error: .+(?:\n.+)*/mu.exec(stripVTControlCharacters(output))?.[0] ?? output.trimEnd().slice(-300);
    results.push({ name: trouble, outcome: "failed", message });
  }
  return results.map((result) => ({ ...result, name: `${name}: ${result.name}` }));
}
