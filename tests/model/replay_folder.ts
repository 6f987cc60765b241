/**
 * Replays the traces in the folder `MODEL_TRACES`. `failingReplay` runs this file with a difference planted in the kernel.
 *
 * @module
 */

import { replay } from "./replay.ts";
import { tracesIn } from "./trace.ts";

for (const trace of tracesIn(Deno.env.get("MODEL_TRACES")!)) Deno.test(trace.name, () => replay(trace));
