/**
 * Reports what a schedule has not done: firings that are skipped or given up, and runs that overrun. The member whose
 * write passes over a firing reports it, so that each is counted once in the cluster.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { LIMITS } from "../../base/limits.ts";
import { type Firings, LONGEST_SLEEP } from "./firings.ts";
import type { Job } from "../runs/job.ts";
import { MISSED_AFTER, type RunInfo } from "../records/record.ts";

/** Firings that will never begin. Times are in ms since the Unix epoch. */
export interface Skip {
  /** They lie after `since`, and up to `until`. */
  readonly since: number;
  readonly until: number;
  /** The run before them. */
  readonly last: RunInfo | null;
  /** When this member declared the job. */
  readonly declaredAt: number;
  /** Says why they are not made up. */
  readonly rule: string;
}

/** Warns of the firings in a span, if there are any, and counts them. */
export function reportSkip(job: Job, firings: Firings, skip: Skip): void {
  const first = firings.after(skip.since);
  let count = 0;
  let next = first;
  for (; next <= skip.until && count < LIMITS.missedFirings; next = firings.after(next)) count += 1;
  if (count === 0) return;
  job.counts.skipped += count;
  const span = `from ${timeText(first)} to ${timeText(firings.last(skip.since, skip.until)!)}`;
  const which = count === 1
    ? `its firing of ${timeText(first)}`
    : `${next <= skip.until ? "more than " : ""}${count} firings, ${span}`;
  job.warn("firing-skipped", `has skipped ${which}, because ${causeOf(job, first, skip)}. ${skip.rule}`, {
    at: timeText(first),
    count,
  });
}

function causeOf({ calls: { trouble }, host: { clock } }: Job, first: number, { last, declaredAt }: Skip): string {
  const run = last?.at === null || last === null ? undefined : `its run for ${timeText(last.at)}`;
  const wasInTime = run !== undefined && last!.startedAt <= first;
  if (wasInTime && last!.duration !== null && last!.startedAt + last!.duration >= first) {
    return `${run} lasted until ${timeText(last!.startedAt + last!.duration)}`;
  }
  if (trouble !== undefined && clock.wall() - (clock.now() - trouble.at) >= first) return `its store ${trouble.what}`;
  if (run !== undefined && (last!.outcome === "lost" || last!.attempt > 1)) {
    return `${run} was lost, and held up the job`;
  }
  if (declaredAt > first) return `no member ran the job before this one declared it at ${timeText(declaredAt)}`;
  return "no member could begin it in time: none was eligible, the election had no winner, or the member that led the " +
    "job was paused or could not use its store";
}

/** Warns that a lost run is not made up, and counts it. */
export function reportLoss(job: Job, { at, error }: RunInfo, why: string): void {
  job.counts.givenUp += 1;
  job.warn("firing-given-up", `has given up its firing of ${timeText(at!)} ${why}: ${error}`, {
    at: timeText(at!),
    reason: error,
  });
}

/** Calls the work for the firing `at`. Warns if that lasts past the next firing, and counts it. */
export async function watchOverrun(job: Job, firings: Firings, at: number, work: () => unknown): Promise<void> {
  const { clock, over } = job.host;
  const startedAt = clock.wall();
  const next = firings.after(Math.max(at, startedAt));
  // A run that makes up a firing may begin just before the next.
  const limit = Math.max(next, startedAt + Math.min(firings.after(at) - at, MISSED_AFTER));
  let cancel = (): void => {};
  const watch = (): void => {
    const left = limit - clock.wall();
    if (left > 0) return void (cancel = clock.after(Math.min(left, LONGEST_SLEEP), watch));
    job.counts.overruns += 1;
    job.warn(
      "run-overrun",
      `is still running for ${timeText(at)}, past its next firing of ${timeText(next)}. No firing begins until the ` +
        `work returns${
          job.terms.timeLimit === undefined ? '; if it hangs, give the job a "timeLimit"' : " or runs out of time"
        }`,
      { at: timeText(at) },
    );
  };
  watch();
  const callOff = onAbort(over, () => cancel());
  try {
    await work();
  } finally {
    cancel();
    callOff();
  }
}

function timeText(time: number): string {
  return new Date(time).toISOString();
}
