/**
 * A sweep on several cores.
 *
 * @module
 */

import type { Outcome } from "./run_seed.ts";

/** A worker's assignment: `seed, seed + stride, ...` below `end`. */
export interface Share {
  readonly seed: number;
  readonly stride: number;
  readonly end: number;
  /** Whether to run random walks. */
  readonly explore: boolean;
}

/** The full range of seeds. */
export interface Work {
  readonly from: number;
  readonly count: number;
  readonly explore: boolean;
}

/** Runs the seeds in workers and calls `done` for each. Rejects if a worker crashes. */
export async function runWithWorkers(
  workers: number,
  { from, count, explore }: Work,
  done: (outcome: Outcome) => void,
): Promise<void> {
  const shares = Array.from({ length: workers }, (_, index): Share => {
    return { seed: from + index, stride: workers, end: from + count, explore };
  });
  await Promise.all(shares.map((share) => runShare(share, done)));
}

function runShare(share: Share, done: (outcome: Outcome) => void): Promise<void> {
  const worker = new Worker(new URL("./sweep_worker.ts", import.meta.url), { type: "module" });
  return new Promise<void>((resolve, reject) => {
    worker.onmessage = ({ data }: MessageEvent<Outcome | "done">): void => {
      if (data !== "done") return done(data);
      resolve();
    };
    worker.onerror = (event): void => {
      event.preventDefault();
      reject(new Error(`A worker of the sweep crashed: ${event.message}`));
    };
    worker.postMessage(share);
  }).finally(() => worker.terminate());
}
