import { mustRun, ROOT } from "../../scripts/base/process.ts";

Deno.test("a finished runOnce leaves only its status, and nothing once it is removed", async () => {
  const flags = ["-A", "--v8-flags=--expose-gc", "--import-map=tests/npm_only.import_map.json"];
  await mustRun(Deno.execPath(), ["run", "--quiet", ...flags, "tests/jobs/finished_probe.ts"], { cwd: ROOT });
});
