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
  const take = (timedToo: boolean): typeof waiting[number] | undefined => {
    const timed = timedToo ? waiting.findIndex(({ job }) => job.timed) : -1;
    const chosen = timed === -1 ? waiting.findIndex(({ job }) => !job.timed) : timed;
    return chosen === -1 ? undefined : waiting.splice(chosen, 1)[0];
  };
  const work = async (lane: number): Promise<void> => {
    for (;;) {
      const next = take(lane < lanes.timed);
      if (next === undefined) return;
      results[next.index] = await next.job.run(lane);
    }
  };
  await Promise.all(Array.from({ length: lanes.all }, (_, lane) => work(lane)));
  return results;
}
