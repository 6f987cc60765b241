/**
 * One run of `deno test`.
 *
 * @module
 */

import { NPM_IMPORTS } from "../../tests/support/harness/process.ts";
import { tallyOfJUnit, withExit } from "../tally.ts";
import { LiveReport } from "./live_report.ts";
import { brokenRun, placeIn, type TestRun, watch, type Watching } from "./watched.ts";

/** Runs `deno test -A` with these arguments in the repository root. Kills it if a test hangs. */
export async function runDenoTests(
  args: readonly string[],
  watching: Watching,
  env: Record<string, string> = {},
): Promise<TestRun> {
  const report = await Deno.makeTempFile({ prefix: "democracy_", suffix: ".xml" });
  try {
    const live = new LiveReport();
    const { status, hung } = await watch(
      [Deno.execPath(), ["test", "-A", "--unstable-kv", NPM_IMPORTS, `--junit-path=${report}`, ...args], { env }],
      live,
      watching,
    );
    if (hung !== undefined) return brokenRun(live, hung);
    const text = await Deno.readTextFile(report);
    // Deno writes no report if it crashes or a module fails to load.
    if (!text.includes("<testsuites")) {
      return brokenRun(
        live,
        `${placeIn(live)}: deno test ${args.join(" ")} ended with ${status.code}, without a report`,
      );
    }
    const tally = withExit(tallyOfJUnit(text), status.success);
    if (status.success || live.failures.length > 0) return { tally, failures: live.failures };
    return { tally, failures: [`deno test ${args.join(" ")} ended with ${status.code}`] };
  } finally {
    await Deno.remove(report);
  }
}
