import { mustRun, NPM_IMPORTS, ROOT } from "../../support/base/process.ts";

Deno.test("a finished runOnce leaves only its status, and nothing once it is removed", async () => {
  const flags = ["-A", "--v8-flags=--expose-gc", NPM_IMPORTS];
  await mustRun(Deno.execPath(), ["run", "--quiet", ...flags, "tests/jobs/finished_probe.ts"], { cwd: ROOT });
});
