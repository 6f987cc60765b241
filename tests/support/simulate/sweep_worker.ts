/// <reference lib="deno.worker" />
/**
 * One share of a sweep, in a worker.
 *
 * @module
 */

import { outcomeOf } from "./sweep.ts";
import type { Share } from "./workers.ts";

self.onmessage = async ({ data }: MessageEvent<Share>): Promise<void> => {
  for (let { seed } = data; seed < data.end; seed += data.stride) self.postMessage(await outcomeOf(seed, data.explore));
  self.postMessage("done");
};
