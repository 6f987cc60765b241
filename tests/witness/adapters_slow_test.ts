import { assert, assertMatch } from "@std/assert";
import { capture } from "../../support/base/process.ts";

Deno.test("stores: both warn of PM2's kill_timeout, if they may read it", async () => {
  const cases: [Record<string, string>, string[], RegExp][] = [
    [{ pm_id: "0" }, ["--allow-env"], /^(PM2 kills this process 1600 ms .* "outage".* at least 10000.*\n){2}$/u],
    [{ pm_id: "0", kill_timeout: "9999" }, ["--allow-env"], /^PM2 kills this process 9999 ms/u],
    [{ pm_id: "0", kill_timeout: "10000" }, ["--allow-env"], /^$/u],
    [{ pm_id: "0", PM2_KILL_TIMEOUT: "10000" }, ["--allow-env"], /^$/u],
    [{}, ["--allow-env"], /^$/u],
    [{ pm_id: "0" }, [], /^$/u],
    [{ pm_id: "0", kill_timeout: "10000" }, ["--allow-env=pm_id"], /^$/u],
  ];
  for (const [env, flags, expected] of cases) {
    const args = ["run", "--quiet", "--no-prompt", ...flags, "tests/witness/print_warnings.ts"];
    const { ok, stdout, stderr } = await capture(Deno.execPath(), args, { env });
    assert(ok, stderr);
    assertMatch(stdout, expected);
  }
});
