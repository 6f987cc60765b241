/**
 * The member whose write gives a firing up reports that. But a write can be stored although it has failed, and another
 * write can replace it before this member has read it. Nobody else would report the firing, so this member keeps its report
 * until the record shows what became of the firing. The record does not always show who has given it up. Two members may
 * then report it, which is better than none.
 *
 * @module
 */

import type { Attempt } from "../rules/attempts.ts";
import type { Report } from "../rules/step.ts";
import { endingOf, lastFiring } from "../records/firing.ts";
import { isSameRun, type JobRecord, type RunInfo } from "../records/record.ts";
import type { Version } from "../records/store.ts";

/** A store is taken not to carry out a write this many ms after it has failed. */
const LATEST_WRITE = 30_000;

type GivenUp = Extract<Report, { kind: "given up" }>;

/** A write that may be stored or not. */
export interface UnconfirmedWrite {
  readonly reports: readonly Report[];
  /** The attempt that it claims, if any. */
  readonly claim?: Attempt;
  /** When this member gave up waiting for it, in monotonic ms. */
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

  /** A member that has claimed the same attempt has given up the same firings to make room, and reports them. */
  #isClaimedElsewhere(record: JobRecord | undefined, { at, number }: Attempt): boolean {
    const last = record?.last;
    return last?.at === at && last.attempt === number && last.runner !== this.#id;
  }
}

/** Only a runner records a `duration`, so that tells its write from that of a member which has taken the run over. */
function showsGivenUp(record: JobRecord | undefined, run: RunInfo): boolean {
  const last = lastFiring(record);
  if (last === undefined || !isSameRun(last.run, run)) return endingOf(record, run)?.isCancelled === false;
  return last.state === "given up" && last.run.duration === run.duration;
}
