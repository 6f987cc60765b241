import { assertEquals } from "@std/assert";
import { DECLARE, pausedJob } from "../../jobs/paused_job.ts";
import { MODULES, today } from "../../protocol/virtual_cluster.ts";
import { skipIf } from "../../tools.ts";
import { loadRelease, whyNoHistory } from "./history.ts";

Deno.test(skipIf(await whyNoHistory(), "54441da3 leaves a job's last attempt to its paused runner"), async () => {
  const release = await loadRelease("54441da3", ...MODULES);
  for (const declare of Object.values(DECLARE)) {
    assertEquals((await pausedJob([today, release, release], declare)).runs, ["lost", "lost", "succeeded"]);
  }
});
