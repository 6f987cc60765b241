/**
 * What has happened to the jobs of a seed, as the checks read it. Times are in virtual ms.
 *
 * @module
 */

import type { JobContext, RunInfo } from "../../../../src/jobs/mod.ts";
import type { JobName } from "./plan.ts";
import { type Life, seconds } from "./scene.ts";
import type { JobRecord } from "../../../../src/jobs/records/record.ts";

/** One call of a job's work. */
export interface Run {
  readonly job: JobName;
  /** When the firing was due, or `null` for the `runOnce`. */
  readonly at: number | null;
  /** As the fence is told. */
  readonly isTriggered: boolean;
  readonly life: Life;
  readonly context: JobContext;
  readonly from: number;
  /** When the work ended. It stays Infinity if its member crashed. */
  to: number;
  /** The latest time that `remaining()` has promised. */
  promised: number;
  /** Set if the work came to its end before its signal aborted. */
  result?: "returned" | "threw";
  /** When a cancel aborted its signal. */
  cancelledAt?: number;
}

export type Firing = Pick<Run, "at" | "isTriggered">;

/** One swap of a job's record. `record` is undefined if it found another text. */
export interface Swap {
  readonly job: JobName;
  readonly time: number;
  readonly writer: Life;
  readonly record: JobRecord | undefined;
  /** Whether a fault of the store has hit it. */
  readonly isTroubled: boolean;
}

export class History {
  readonly runs: Run[] = [];
  readonly swaps: Swap[] = [];
  readonly warnings: string[] = [];
  /** From the call of `pause` until a `resume` has resolved. */
  readonly pauses: { readonly from: number; to: number }[] = [];
  /** When each `trigger` that has resolved was called. */
  readonly triggers: number[] = [];
  /** The runs that `cancel` was called for. */
  readonly cancels: RunInfo[] = [];
  /** The tokens that `fencing` has handed out. */
  readonly minted = new Set<number>();
  /** The members whose `runOnce` has resolved or rejected. */
  readonly settled = new Set<Life>();

  runsOf(job: JobName): Run[] {
    return this.runs.filter((run) => run.job === job);
  }

  swapsOf(job: JobName): Swap[] {
    return this.swaps.filter((swap) => swap.job === job);
  }
}

/** Whether the work is going on. */
export function isActive({ to, life }: Run): boolean {
  return to === Infinity && life.crashedAt === Infinity;
}

export function isSameFiring(one: Firing, other: Firing): boolean {
  return one.at === other.at && one.isTriggered === other.isTriggered;
}

export function describeRun({ job, at, life }: Run): string {
  return `${job}${at === null ? "" : ` ${seconds(at)}`} on ${life.name}`;
}
