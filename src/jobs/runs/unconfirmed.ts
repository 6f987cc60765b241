/**
 * Makes sure that a firing that is given up gets its warning, even if the write that gave it up seemed to fail.
 *
 * Normally the member whose write gives a firing up reports that. But a failed write can be stored all the same, and be
 * replaced before this member reads it. Nobody else would report the firing, so this member keeps its report until the
 * record shows what became of the firing. The record does not always show which member gave it up, so two members may
 * report it, which is better than none.
 *
 * @module
 */

import type { Attempt } from "../rules/attempts.ts";
import type { Report } from "../rules/step.ts";
import { endingOf, lastFiring } from "../records/firing.ts";
import { isSameRun, type JobRecord, type RunInfo } from "../records/record.ts";
import type { Version } from "../records/store.ts";

/** A failed write that has not shown up in the store after this many ms is assumed never to be stored. */
const LATEST_WRITE = 30_000;

type GivenUp = Extract<Report, { kind: "given up" }>;

/** A write that may be stored or not. */
export interface UnconfirmedWrite {
  readonly reports: readonly Report[];
  /** The attempt that the write claims, if it is a claim. */
  readonly claim?: Attempt;
  /** When this member stopped waiting for the write's answer, in monotonic ms. */
  readonly failedAt: number;
}

/** The firings of one job that this member may have given up. There is at most one entry for each. */
export class UnconfirmedEndings {
  readonly #id: string;
  #entries: { readonly report: GivenUp; readonly write: UnconfirmedWrite }[] = [];

  /** `id` is this member's. */
  constructor(id: string) {
    this.#id = id;
  }

  /** Keeps the reports of the firings that a write gives up. */
  add(write: UnconfirmedWrite): void {
    for (const report of write.reports) {
      if (report.kind !== "given up") continue;
      this.delete(report.firing.run);
      this.#entries.push({ report, write });
    }
  }

  /** Forgets the firing of this run, which a later write of this member has ended. */
  delete(run: RunInfo): void {
    this.#entries = this.#entries.filter(({ report }) => !isSameRun(report.firing.run, run));
  }

  /** Returns the reports that a version of the record confirms. Forgets them, and those whose write was not stored. */
  take({ record, readAt }: Version): Report[] {
    const confirmed: Report[] = [];
    this.#entries = this.#entries.filter(({ report, write: { claim, failedAt } }) => {
      if (claim !== undefined && this.#isClaimedElsewhere(record, claim)) return false;
      if (!showsGivenUp(record, report.firing.run)) return readAt - failedAt < LATEST_WRITE;
      confirmed.push(report);
      return false;
    });
    return confirmed;
  }

  /**
   * Whether another member has claimed the same attempt. Its claim has given up the same firings, so it reports them.
   */
  #isClaimedElsewhere(record: JobRecord | undefined, { at, number }: Attempt): boolean {
    const last = record?.last;
    return last?.at === at && last.attempt === number && last.runner !== this.#id;
  }
}

/**
 * Whether the record shows the firing of `run` as given up by this member's write. Only a run's own runner records a
 * `duration`, so that field tells the runner's write from the write of a member that has taken the run over.
 */
function showsGivenUp(record: JobRecord | undefined, run: RunInfo): boolean {
  const last = lastFiring(record);
  if (last === undefined || !isSameRun(last.run, run)) return endingOf(record, run)?.isCancelled === false;
  return last.state === "given up" && last.run.duration === run.duration;
}
