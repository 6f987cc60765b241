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
    "CLOUD_RUN_JOB CLOUD_RUN_WORKER_POOL RAILWAY_REPLICA_ID RENDER_INSTANCE_ID CONTAINER_APP_REPLICA_NAME";
  for (const variable of variables.split(" ")) {
    using _platform = hosted({
      [variable]: "1",
      CI: "true",
      GITHUB_ACTIONS: "false",
      JENKINS_URL: "http://127.0.0.1:1",
    });
    const { message } = await assertRejects(() => warningsOfStart(), WitnessError, `${variable} is set`);
    assertMatch(message, /own leader.*set "directory" to "~\/.local\/state\/democracy".*a database.*stop all members/u);
  }
});

test("on a platform, local() is refused as a job's store, and an operator may still read it", async () => {
  using _platform = hosted({ DYNO: "web.1" });
  const store = local("billing").witness;
  await using member = new Democracy({ cluster: "billing", source: "127.0.0.1:0", peers: [], ...LIGHT });
  assertThrows(() => runOnce(member, "migration", () => {}, { store }), WitnessError, "DYNO is set");
  assertEquals(await jobAdmin({ cluster: "billing", store }).list(), []);
});

test("a plain container, a CI job and a test runner start with a warning", async () => {
  const signs = [{ GITHUB_ACTIONS: "true" }, { EXECUTOR_NUMBER: "0" }, { TF_BUILD: "True" }, { JEST_WORKER_ID: "1" }];
  const jobs = signs.map((sign) => ({ KUBERNETES_SERVICE_HOST: "127.0.0.1", ...sign }));
  for (const variables of [{ container: "podman" }, ...jobs]) {
    using _platform = hosted(variables);
    assertEquals(await warningsOfStart(), 1);
  }
});

test("Firebase's emulator is no platform, and starts as the machine itself would", async () => {
  using _machine = hosted({});
  const usual = await warningsOfStart();
  using _emulator = hosted({ K_SERVICE: "billing", FUNCTIONS_EMULATOR: "true" });
  assertEquals(await warningsOfStart(), usual);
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

await toolTest(TERMINAL, "a developer's terminal on a platform is no service, and Fly's console is one", async () => {
  const module = import.meta.resolve("../../../src/witness/proofs/hosting.ts");
  const program = `import { hostingVariable } from "${module}"; console.log("found", hostingVariable());`;
  const ask = (flags) => `"${Deno.execPath()}" run --no-config ${flags} "$HOME/ask.ts"`;
  const scenes = [
    ["DYNO", `${ask("-A")} </dev/null 2>&1 | cat`, "undefined"],
    ["DYNO", `setsid -w ${ask("-A")} </dev/null 2>&1 | cat`, "DYNO"],
    ["DYNO", `setsid -w ${ask("-A")} </dev/null`, "undefined"],
    // Without the permission to open the terminal, the input still counts, and Deno does not prompt.
    ["DYNO", `${ask("--allow-env")} 2>&1 | cat`, "undefined"],
    ["DYNO", `${ask("--allow-env")} </dev/null 2>&1 | cat`, "DYNO"],
    ["FLY_MACHINE_ID", `setsid -w ${ask("-A")} 2>&1 | cat`, "FLY_MACHINE_ID"],
    ["FLY_MACHINE_ID", `${ask("-A")} 2>&1 | cat`, "undefined"],
    ["FLY_MACHINE_ID", ask("--allow-env"), "undefined"],
  ];
  for (const [variable, command, expected] of scenes) {
    using _platform = hosted({ [variable]: "1", NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1" });
    Deno.writeTextFileSync(`${Deno.env.get("HOME")}/ask.ts`, program);
    const { stdout } = await capture("script", ["-qec", command, "/dev/null"]);
    assertEquals(/found (\w+)/u.exec(stdout)?.[1], expected, `${command}: ${stdout}`);
  }
});
