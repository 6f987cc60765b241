/** The proofs and the main scenes of `processes_slow_test.ts` in Deno and Bun, and those that take half a minute. */

import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../support/base/runtimes.ts";
import { assertNoWait, isInEveryRuntime, pm2Scene, testMembers } from "./member_scenes.ts";
import { testProofs } from "./proof_scenes.ts";
import { DENO, install, NODE, type Runner } from "./local_processes.ts";

const installed = await install("pm2");
const bun = await fetchRuntime("Bun", "1", OUTPUT);
const runners: Runner[] = [DENO, { name: "Bun", command: [bun.program] }];

for (const runner of runners) {
  testMembers(installed, runner, isInEveryRuntime);
  await testProofs(installed, runner);
}

Deno.test("Node: nobody waits for the lease of a killed leader", () => assertNoWait(installed, NODE));

Deno.test("Node: PM2 starts, reloads, scales and kills members", () => pm2Scene(installed, "node"));
