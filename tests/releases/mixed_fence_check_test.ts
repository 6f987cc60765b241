/** Members of a release and of today take turns at saving the progress of one schedule. */

import * as today from "../../src/fence/progress.ts";
import { checkHistories } from "../fence/histories.ts";
import { skipIf } from "../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";
import { RELEASES } from "./releases.ts";

const why = await whyNoHistory();

for (const { commit, version } of RELEASES.filter(({ fences }) => fences)) {
  Deno.test(skipIf(why, `no firing repeats a write while ${version} and today share the fence's row`), async () => {
    // Each save of the release drops today's additional entries, so it saves seldom.
    checkHistories([await loadRelease(commit, "fence/progress"), ...Array(9).fill(today)], 10);
  });
}
