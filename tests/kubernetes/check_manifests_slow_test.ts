import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { manifestOptions } from "../../src/cli/commands/manifest_validation.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";
import { runCli } from "../../support/harness/command.ts";
import { FINE, objectsOf, workloadOf } from "./manifest_objects.ts";

const check = "http://127.0.0.1:8080/healthz";

Deno.test("--check goes to the container that runs the sidecar or exec, unless that would refuse it", async () => {
  for (const values of [{ sidecar: "democracy:1" }, { witness: true, exec: true }]) {
    const { initContainers, containers } = workloadOf(await objectsOf({ ...values, check })).spec.template.spec;
    const [member] = initContainers ?? containers;
    assertEquals(member?.env.find(({ name }) => name === "DEMOCRACY_CHECK")?.value, check);
    assertThrows(() => manifestOptions({ ...FINE, ...values, check: "tcp://127.0.0.1:8080" }), UsageError, "http:");
  }
});

Deno.test("--check is left out, with a warning, if the application runs the member itself", async () => {
  const { code, stdout, stderr } = await runCli([
    "manifests",
    "--name",
    "app",
    "--image",
    "app:1",
    "--secret-name=s",
    "--check",
    check,
  ]);
  assertEquals([code, stdout.includes(check)], [0, false]);
  assertStringIncludes(stderr, "--check has no effect without --sidecar or --exec");
});

Deno.test("a command as --check causes a warning only with the sidecar, whose image has no shell", async () => {
  const cases = [
    [["--sidecar=democracy:1", "--check=pg_isready"], true],
    [["--sidecar=democracy:1", `--check=${check}`], false],
    [["--witness", "--exec", "--check=pg_isready"], false],
  ] as const;
  for (const [flags, warns] of cases) {
    const { code, stderr } = await runCli(["manifests", "--name=app", "--image=app:1", "--secret-name=s", ...flags]);
    assertEquals([code, stderr.includes("needs a shell")], [0, warns]);
  }
});

Deno.test("--service warns that the option witness would choose another Lease", async () => {
  for (const [service, warns] of [["peers", true], ["app", false]]) {
    const { code, stderr } = await runCli([
      "manifests",
      "--name=app",
      "--image=a",
      "--secret-name=s",
      "--witness",
      `--service=${service}`,
    ]);
    assertEquals([code, stderr.includes('Do not pass "witness: true"')], [0, warns]);
  }
});
