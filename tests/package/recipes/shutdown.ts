/**
 * What every recipe promises on SIGTERM.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import type { ChildProcess } from "node:child_process";
import { sleep } from "../../../support/harness/waiting.ts";
import type { Project, Step } from "./project.ts";

/** Makes the next report go on until {@linkcode terminateInReport} ends it. */
export function holdReport(project: Project): void {
  project.write("steps.log.hold", "");
}

/** Sends SIGTERM in the held report, and asserts that it finishes before another begins. Returns its start. */
export async function terminateInReport(project: Project, processes: readonly ChildProcess[]): Promise<Step> {
  const held = await project.until("a report is held", () => project.steps("held")[0]);
  const runner = processes.find(({ pid }) => pid === held.pid)!;
  // In Deno, `runner.kill()` would set `signalCode` before the process has ended.
  Deno.kill(held.pid, "SIGTERM");
  // Longer than a lease and the member's default patience.
  await sleep(6500);
  await Deno.remove(`${project.folder}/steps.log.hold`);
  await project.until("the runner has exited", () => runner.exitCode !== null || runner.signalCode !== null);
  const steps = project.steps().filter(({ type }) => ["began", "held", "ended"].includes(type));
  const next = steps.find((_, index) => steps[index - 1]?.type === "held");
  assertEquals(next, { ...held, type: "ended" }, `the held report should end first:\n${project.output}`);
  return held;
}

/** Asserts that these processes run each firing once, also when the runner gets SIGTERM in the middle of one. */
export async function assertHandsOver(project: Project, processes: readonly ChildProcess[]): Promise<Step> {
  await project.assertReports(3);
  holdReport(project);
  const held = await terminateInReport(project, processes);
  await project.assertReports(2);
  return held;
}
