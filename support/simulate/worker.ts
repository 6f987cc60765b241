/// <reference lib="deno.worker" />
/**
 * A thread of `runWithWorkers`.
 *
 * @module
 */

import { type Task, TASKS } from "./workers.ts";

self.onmessage = async ({ data: { task, input } }: MessageEvent<{ task: Task; input: never }>): Promise<void> =>
  self.postMessage(await TASKS[task](input));
