import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { Democracy } from "../../mod.ts";
import { Sidecar, type SidecarState } from "../../src/sidecar/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";

const TIMEOUT = 1000;

function quorumIn(democracy: Democracy): SidecarState["quorum"] {
  const sidecar = new Sidecar({ democracy, cluster: "jobs", timeout: TIMEOUT });
  sidecar.stop();
  return sidecar.state().quorum;
}

Deno.test("the state has a wait for recovery with its reason and its end, in ISO times", async () => {
  await using network = memoryNetwork();
  const options = { cluster: "jobs", witness: network.witness(), outage: 12_000 };
  const survivor = network.join({ ...options, source: "10.0.0.1:7000" });
  const others = [2, 3].map((host) => network.join({ ...options, source: `10.0.0.${host}:7000` }));
  await network.advance(8 * TIMEOUT);
  assertEquals([quorumIn(survivor).witness?.waitsFor, quorumIn(survivor).witness?.waitsUntil], [null, null]);
  for (const member of others) await network.crash(member);
  await network.advance(5 * TIMEOUT);
  const { witness, why, voters } = quorumIn(survivor);
  const own = survivor.quorum().witness!;
  assertEquals(voters.map(({ state }) => state), ["votes", "silent", "silent"]);
  assertEquals(witness?.waitsFor, "notice");
  for (const name of ["lastContact", "lastsUntil", "waitsUntil"] as const) {
    assertEquals(witness![name], new Date(own[name]!).toISOString());
  }
  assertStringIncludes(why!, witness!.waitsUntil!);
});

Deno.test("the state of a member without a witness does not mention one", () => {
  assert(!("witness" in quorumIn(new FakeDemocracy())));
});
