/**
 * Runs jobs in parallel lanes.
 *
 * @module
 */

import { subLane } from "./addresses.ts";

/** A unit of work. */
export interface Job<Result> {
  /** Jobs that use the same resource run one at a time. */
  readonly resource?: string;
  /** `env` gives a child process the ports of its lane. `lane` counts from 0. */
  run(env: Record<string, string>, lane: number): Promise<Result>;
}

/** Runs `lanes` jobs at a time, in order as far as possible. Returns the results in input order. */
export async function runJobs<Result>(jobs: readonly Job<Result>[], lanes: number): Promise<Result[]> {
  const results: Result[] = [];
  const waiting = new Set(jobs);
  const inUse = new Set<string | undefined>();
  const work = async (lane: number): Promise<void> => {
    for (;;) {
      const job = waiting.values().find(({ resource }) => resource === undefined || !inUse.has(resource));
      // Jobs that wait for a resource are left to the lane that holds it.
      if (job === undefined) return;
      waiting.delete(job);
      inUse.add(job.resource);
      results[jobs.indexOf(job)] = await job.run(subLane(lane, lanes), lane);
      inUse.delete(job.resource);
    }
  };
  await Promise.all(Array.from({ length: lanes }, (_, lane) => work(lane)));
  return results;
}
