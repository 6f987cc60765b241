/**
 * One run of a job: a write that claims it, the work, and a write of its outcome.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import type { Job } from "./job.ts";
import { type JobRecord, type Plan, recordedError, type RunInfo } from "./record.ts";
import type { Version } from "./store.ts";
import { type JobContext, StoppedRun, type Tenure } from "./tenure.ts";

/** How often one firing, or one `runOnce`, is begun. */
export const JOB_ATTEMPTS = 3;

/** What to run. */
export interface Task {
  readonly plan: Plan | null;
  readonly at: number | null;
  readonly attempt: number;
  work(context: JobContext): unknown;
  onError(error: unknown): void;
}

/** Runs a task, unless another member has replaced `base`. Returns the outcome if it ran. */
export async function run(
  job: Job,
  tenure: Tenure,
  base: Version,
  task: Task,
): Promise<RunInfo["outcome"] | undefined> {
  const { store, host: { clock, over, settings } } = job;
  const { signal, remaining, lease } = tenure;
  const { plan, at, attempt } = task;
  if (job.isEnding() || remaining() <= 0) return undefined;
  const { last, failures } = base.record === undefined ? { last: null, failures: 0 } : withoutRun(base.record);
  const token = last === null || tenure.token >= last.token ? tenure.token : last.token + 1;
  const begun: RunInfo = {
    ...{ at, startedAt: clock.wall(), duration: null, runner: settings.id, attempt, token },
    ...{ outcome: "running", error: null },
  };
  const claim = await store.propose(base, { plan, last: begun, failures, lease }, signal);
  if (claim === undefined) return undefined;
  const release = tenure.hold?.(claim);
  const startedAt = clock.now();
  let ended: Pick<RunInfo, "outcome" | "error"> = { outcome: "succeeded", error: null };
  // Work that was told to stop may have returned early.
  const isLost = (): boolean => signal.aborted || remaining() <= 0;
  try {
    if (isLost()) ended = lossOf(begun);
    else await job.watch(signal, () => task.work({ token, signal, attempt, remaining }));
    if (signal.aborted) ended = lossOf(begun);
  } catch (error) {
    ended = isLost() || error instanceof StoppedRun
      ? lossOf(begun)
      : { outcome: "failed", error: recordedError(error) };
    if (ended.outcome === "failed") task.onError(error);
  }
  const record: JobRecord = {
    plan,
    last: { ...begun, ...ended, duration: Math.round(clock.now() - startedAt) },
    failures: ended.outcome === "succeeded" ? 0 : failures + 1,
  };
  // The outcome needs no lease. The swap fails if another member has taken over.
  const stored = await store.replace(await release?.() ?? claim, record, over);
  if (stored === undefined && ended.outcome === "succeeded") {
    job.host.warn(
      `The job ${
        describe(job.name)
      } has finished here, but this member had lost its lease, so the run counts as lost. ` +
        'Work that blocks the main thread for "stallTimeout", as execSync can, loses it',
    );
  }
  return ended.outcome;
}

/** Returns the record as the next runner must read it: a run that is still recorded as running was lost. */
export function withoutRun(record: JobRecord): JobRecord {
  const { plan, last, failures } = record;
  return last?.outcome === "running" ? { plan, last: { ...last, ...lossOf(last) }, failures: failures + 1 } : record;
}

function lossOf({ runner }: RunInfo): Pick<RunInfo, "outcome" | "error"> {
  return {
    outcome: "lost",
    error: recordedError(`its runner ${describe(runner)} died, was stopped or lost its lease`),
  };
}
