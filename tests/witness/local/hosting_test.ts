/** `local()` on a hosting platform, where each container would elect its own leader. */

import { assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { Democracy, WitnessError } from "../../../mod.ts";
import { capture } from "../../../support/base/process.ts";
import { jobAdmin, runOnce } from "../../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../../src/testing/mod.ts";
import { local } from "../../../src/witness/mod.ts";
import { hosted, WHY_NOT_HOSTED } from "../../hosted.ts";
import { logged } from "../../../support/harness/logged.ts";
import { skipIf, toolTest } from "../../tools.ts";

const TERMINAL = { program: "script", probe: ["-qec", "true", "/dev/null"], debian: "bsdutils" };
const LIGHT = { isolation: "none", broadcast: false };
const test = (name, run) => Deno.test(skipIf(WHY_NOT_HOSTED, name), run);

/** Starts a member of `local()`, and returns the number of its warnings about a container. */
async function warningsOfStart(options) {
  const { warnings, logger } = logged();
  await using member = new Democracy({ ...local("billing", options), ...LIGHT, logger });
  await member.ready;
  return warnings.filter((text) => text.includes("runs in a container")).length;
}

test("each platform's variable refuses the member, with the cause and both ways out", async () => {
  const variables = "KUBERNETES_SERVICE_HOST ECS_CONTAINER_METADATA_URI_V4 K_SERVICE DYNO FLY_MACHINE_ID " +
    "RAILWAY_REPLICA_ID RENDER_INSTANCE_ID CONTAINER_APP_REPLICA_NAME";
  for (const variable of variables.split(" ")) {
    using _platform = hosted({ [variable]: "1", CI: "false" });
    const { message } = await assertRejects(() => warningsOfStart(), WitnessError, `${variable} is set`);
    assertMatch(message, /own leader.*set "directory" to "~\/.local\/state\/democracy".*a database.*stop all members/u);
  }
  using _railway = hosted({ RAILWAY_REPLICA_ID: "1", CI: "true" });
  await assertRejects(() => warningsOfStart(), WitnessError, "RAILWAY_REPLICA_ID is set");
});

test("on a platform, local() is refused as a job's store, and an operator may still read it", async () => {
  using _platform = hosted({ DYNO: "web.1" });
  const store = local("billing").witness;
  await using member = new Democracy({ cluster: "billing", source: "127.0.0.1:0", peers: [], ...LIGHT });
  assertThrows(() => runOnce(member, "migration", () => {}, { store }), WitnessError, "DYNO is set");
  assertEquals(await jobAdmin({ cluster: "billing", store }).list(), []);
});

test("a plain container and a CI job start with a warning", async () => {
  const jobs = ["CI", "TF_BUILD", "CODEBUILD_BUILD_ID", "TEAMCITY_VERSION"].map((name) => ({ DYNO: "1", [name]: "1" }));
  for (const variables of [{ container: "podman" }, ...jobs]) {
    using _platform = hosted(variables);
    assertEquals(await warningsOfStart(), 1);
  }
});

test("on a platform, a member with a directory starts in silence, and so does a test", async () => {
  using _platform = hosted({ DYNO: "web.1" });
  assertEquals(await warningsOfStart({ directory: "~/records" }), 0);
  await using fake = new FakeDemocracy(local("billing"));
  await runOnce(fake, "migration", () => {}, { store: local("billing").witness });
  await using network = memoryNetwork();
  const member = network.join({ ...local("billing"), source: "10.0.0.1:7000" });
  await network.until(() => member.isLeader());
});

await toolTest(TERMINAL, "a terminal on a platform is no service, even if its output is piped", async () => {
  using _platform = hosted({ DYNO: "run.1" });
  const module = import.meta.resolve("../../../src/witness/proofs/machine.ts");
  const ask = `"${Deno.execPath()}" eval 'console.log((await import("${module}")).hostingVariable())'`;
  const { stdout } = await capture("script", ["-qec", `${ask} 2>&1 | cat; ${ask} </dev/null 2>&1 | cat`, "/dev/null"]);
  assertMatch(stdout, /undefined.*DYNO/su);
});
