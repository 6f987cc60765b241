/**
 * Runs jobs in parallel lanes. Only some lanes take jobs that depend on the real clock; the other jobs fill the rest.
 *
 * @module
 */

/** A unit of work. */
export interface Job<Result> {
  readonly name: string;
  /** Whether it depends on the real clock. */
  readonly timed: boolean;
  /** Jobs that use the same resource run one at a time. They must agree in `timed`. */
  readonly resource?: string;
  /** `lane` counts from 0. */
  run(lane: number): Promise<Result>;
}

/** How many jobs run at a time. */
export interface Lanes {
  readonly all: number;
  /** How many of them may depend on the real clock. */
  readonly timed: number;
}

/** Runs the jobs in `lanes` lanes, in order as far as possible. Returns the results in input order. */
export async function runJobs<Result>(jobs: readonly Job<Result>[], lanes: Lanes): Promise<Result[]> {
  const results: Result[] = [];
  const waiting = jobs.map((job, index) => ({ job, index }));
  const inUse = new Set<string>();
  const isFree = ({ resource }: Job<Result>): boolean => resource === undefined || !inUse.has(resource);
  const take = (timedToo: boolean): typeof waiting[number] | undefined => {
    const timed = timedToo ? waiting.findIndex(({ job }) => job.timed && isFree(job)) : -1;
    const chosen = timed === -1 ? waiting.findIndex(({ job }) => !job.timed && isFree(job)) : timed;
    return chosen === -1 ? undefined : waiting.splice(chosen, 1)[0];
  };
  const work = async (lane: number): Promise<void> => {
    for (;;) {
      const next = take(lane < lanes.timed);
      // Jobs that wait for a resource are left to the lane that holds it.
      if (next === undefined) return;
      const { job, index } = next;
      if (job.resource !== undefined) inUse.add(job.resource);
      results[index] = await job.run(lane);
      if (job.resource !== undefined) inUse.delete(job.resource);
    }
  };
  await Promise.all(Array.from({ length: lanes.all }, (_, lane) => work(lane)));
  return results;
}
