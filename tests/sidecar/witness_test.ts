import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { Democracy } from "../../mod.ts";
import { Sidecar, type SidecarState } from "../../src/sidecar/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { settled, TIMEOUT } from "../witness/fleet.ts";

function quorumIn(democracy: Democracy): SidecarState["quorum"] {
  const sidecar = new Sidecar({ democracy, cluster: "jobs", timeout: TIMEOUT });
  sidecar.stop();
  return sidecar.state().quorum;
}

Deno.test("the state has a wait for recovery with its reason and its end, in ISO times", async () => {
  await using scene = await settled(3, { outage: 12_000 });
  const [survivor] = scene.followers();
  assertEquals([quorumIn(survivor).witness?.waitsFor, quorumIn(survivor).witness?.waitsUntil], [null, null]);
  await scene.kill(scene.members().filter((member) => member !== survivor));
  await scene.run(5 * TIMEOUT);
  const { witness, why, voters } = quorumIn(survivor);
  const own = survivor.quorum().witness;
  assertEquals(voters.map(({ state }) => state), ["votes", "silent", "silent"]);
  assertEquals(witness?.waitsFor, "notice");
  for (const name of ["lastContact", "lastsUntil", "waitsUntil"] as const) {
    assertEquals(witness![name], new Date(own[name]).toISOString());
  }
  assertStringIncludes(why!, witness!.waitsUntil!);
});

Deno.test("the state of a member without a witness does not mention one", () => {
  assert(!("witness" in quorumIn(new FakeDemocracy())));
});
