/**
 * Replays the traces in the folder `MODEL_TRACES`. `failingReplay` runs this file with a difference planted in the code.
 *
 * @module
 */

import { replayJob } from "./jobs_replay.ts";
import { replay } from "./replay.ts";
import { tracesIn } from "./trace.ts";

for (const trace of tracesIn<never>(Deno.env.get("MODEL_TRACES")!)) {
  Deno.test(trace.name, () => trace.name.startsWith("jobs") ? replayJob(trace) : replay(trace));
}
