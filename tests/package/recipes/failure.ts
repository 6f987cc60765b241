/**
 * What every program with jobs promises when its member fails.
 *
 * @module
 */

import { assertEquals, assertStringIncludes } from "@std/assert";
import { ROOT } from "../../../scripts/base/process.ts";
import { freePort } from "../../support/harness/servers.ts";
import type { Project } from "./project.ts";

/** Runs Node so that SIGUSR2 makes its member fail. */
export const FRAGILE_NODE = ["node", "--require", `${ROOT}/tests/package/recipes/end_threads.cjs`];

/** Starts a program, makes its member fail once it works, and asserts that it prints the error and exits with 1. */
export async function assertExitsOnFailure(
  project: Project,
  file: string,
  works = (): boolean => project.steps("ended").length > 0,
): Promise<void> {
  await project.reset();
  const child = project.start([...FRAGILE_NODE, file], {
    HOST: "127.0.0.1",
    HOSTNAME: "127.0.0.1",
    PORT: `${await freePort()}`,
  });
  let hasEnded = false;
  child.on("close", () => hasEnded = true);
  await project.until("it works", works);
  Deno.kill(child.pid!, "SIGUSR2");
  await project.until("it exits", () => hasEnded);
  assertEquals(child.exitCode, 1, project.output);
  assertStringIncludes(project.output, "WorkerError");
}
