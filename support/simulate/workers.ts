/**
 * Runs simulations on several cores.
 *
 * @module
 */

import * as core from "../../src/core/step.ts";
import type { Setting } from "./scale/experiment.ts";
import { runSetting } from "./scale/experiments.ts";
import { outcomeOf } from "./sweep.ts";

/** What a worker can run. */
export const TASKS = {
  seed: (seed: number) => outcomeOf(seed, false),
  walk: (seed: number) => outcomeOf(seed, true),
  setting: (setting: Setting) => runSetting(core, setting),
};

export type Task = keyof typeof TASKS;
type Input<Name extends Task> = Parameters<typeof TASKS[Name]>[0];
type Output<Name extends Task> = Awaited<ReturnType<typeof TASKS[Name]>>;

/** Runs a task on each input, and calls `done` as each finishes. One worker means this thread. Rejects if one throws. */
export async function runWithWorkers<Name extends Task>(
  workers: number,
  task: Name,
  inputs: IterableIterator<Input<Name>>,
  done: (output: Output<Name>, input: Input<Name>) => void,
): Promise<void> {
  await Promise.all(Array.from({ length: Math.max(1, workers) }, async () => {
    let worker: Worker | undefined;
    try {
      for (const input of inputs) {
        if (workers > 1) worker ??= new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
        done(await (worker ? ask(worker, { task, input }) : TASKS[task](input as never)) as Output<Name>, input);
      }
    } finally {
      worker?.terminate();
    }
  }));
}

function ask(worker: Worker, message: object): Promise<unknown> {
  return new Promise((resolve, reject) => {
    worker.onmessage = ({ data }): void => resolve(data);
    worker.onerror = (event): void => {
      event.preventDefault();
      reject(new Error(`A worker crashed: ${event.message}`));
    };
    worker.postMessage(message);
  });
}
