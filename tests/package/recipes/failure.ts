/**
 * What every program with jobs promises when its member fails, and every example when it lacks its store.
 *
 * @module
 */

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { existsSync } from "node:fs";
import { ROOT } from "../../../support/base/process.ts";
import { freePort } from "../../../support/harness/servers.ts";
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

/** Starts an example that has neither a store nor `ONE_MACHINE=true`, and asserts that it says so and exits with 1. */
export async function assertRefusesLocal(
  project: Project,
  command: readonly string[],
  cause = "DATABASE_URL is not set",
): Promise<void> {
  for (const ONE_MACHINE of ["", "false"]) {
    await project.reset();
    const addresses = { HOST: "127.0.0.1", HOSTNAME: "127.0.0.1", PORT: `${await freePort()}` };
    const child = project.start(command, { ...addresses, ONE_MACHINE });
    let hasEnded = false;
    child.on("close", () => hasEnded = true);
    const hasMember = () => existsSync(`${project.folder}/.local/state/democracy`);
    await project.until("it exits", () => hasEnded || hasMember());
    assertEquals({ code: child.exitCode, hasMember: hasMember() }, { code: 1, hasMember: false }, project.output);
    assertMatch(project.output, new RegExp(`Error: ${cause}.* ONE_MACHINE=true`, "u"));
  }
}
