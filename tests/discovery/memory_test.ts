import { mustRun, NPM_IMPORTS, ROOT } from "../../support/base/process.ts";

Deno.test("a running discovery's past updates are freed, also beside a list of voters", async () => {
  const flags = ["-A", "--v8-flags=--expose-gc", NPM_IMPORTS];
  await mustRun(Deno.execPath(), ["run", "--quiet", ...flags, "tests/discovery/memory_probe.ts"], { cwd: ROOT });
});
