/**
 * Tests `formerLock` against client-go 0.37 with a Lease, and 0.23 with Endpoints. The pods are processes on a real API
 * server, with the Roles and variables of the generated manifests.
 *
 * Pods move in and back, and each side is killed and cut off. No lead, shard or job may overlap an old pod's lead, and
 * each rollout must finish. Two more scenes plant a fault, and must find an overlap.
 */

import { assertEquals, assertGreater } from "@std/assert";
import { currentNpm } from "../../../scripts/build_npm.ts";
import { obtainPrograms } from "../../../support/kubernetes/pods/programs.ts";
import { runInSandbox } from "../../../support/kubernetes/pods/sandbox.ts";
import { available, skip } from "../control_plane/plane.ts";
import type { Outcome } from "./play.ts";
import { SCENES } from "./scenes.ts";

const NAME = "no lead, shard or job overlaps the lead of a pod with client-go";
const programs = await available(() => obtainPrograms(["leases", "endpoints"], currentNpm));

async function playAll(): Promise<Outcome[]> {
  const file = await Deno.makeTempFile({ prefix: "democracy_outcomes_" });
  try {
    assertEquals(await runInSandbox(import.meta.resolve("./play.ts"), [JSON.stringify(programs), file]), 0);
    return JSON.parse(await Deno.readTextFile(file));
  } finally {
    await Deno.remove(file);
  }
}

async function judgeAll(t: Deno.TestContext): Promise<void> {
  for (const [index, { overlaps, failure, log }] of (await playAll()).entries()) {
    const { name, planted } = SCENES[index]!;
    await t.step(name, () => {
      if (planted) assertGreater(overlaps.length, 0, `${failure ?? "No overlap"}\n${log}`);
      else assertEquals({ overlaps, failure }, { overlaps: [], failure: undefined }, log);
    });
  }
}

if (programs instanceof Error) skip(NAME, programs);
else Deno.test(NAME, judgeAll);
