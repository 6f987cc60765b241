/**
 * Warns that a cluster cannot elect a leader, and why. The warning is repeated if the problem
 * persists, or if discovery turns out to list too few voters.
 *
 * @module
 */

import { WarningLimit } from "../../base/rate_limit.ts";
import { listsTooFew, type QuorumReport, reasonOf } from "../../ipc/quorum.ts";

/** Timeouts without a quorum before the first warning, since members start at different times. */
const QUIET_TIMEOUTS = 2;

/** Tracks a member's quorum warnings. Times are monotonic ms. */
export class QuorumWatch {
  readonly #quietTime: number;
  /** When the current period without a quorum began. */
  #since: number | undefined;
  readonly #warnings = new WarningLimit();
  /** Whether the last warning blamed discovery. */
  #saidTooFew = false;
  /** The reason for a wait that it gave. */
  #saidWait: string | undefined;

  /** `timeout` is the member's timeout, in ms. */
  constructor(timeout: number) {
    this.#quietTime = QUIET_TIMEOUTS * timeout;
  }

  /** Checks the report and returns a warning if one is due. `wall` is in ms since 1970. Call it on every tick. */
  look(report: QuorumReport, now: number, wall: number): string | undefined {
    if (report.isQuorum && report.wait === undefined) {
      this.#since = undefined;
      this.#warnings.reset();
      return undefined;
    }
    this.#since ??= now;
    if (now - this.#since < this.#quietTime) return undefined;
    // The warning that the witness cannot be used says the same.
    if (report.wait?.reason === "unread" && report.witness?.error) return undefined;
    // Discovery may drop the members long after they fell silent.
    const isNews = (listsTooFew(report) && !this.#saidTooFew) ||
      (report.wait !== undefined && topicOf(report) !== this.#saidWait);
    if (isNews) this.#warnings.reset();
    if (!this.#warnings.allows(now)) return undefined;
    this.#saidTooFew = listsTooFew(report);
    this.#saidWait = topicOf(report);
    return reasonOf(report, wall);
  }
}

/** A refusal may come after the warning about silent voters, and explains them. */
function topicOf({ wait }: QuorumReport): string | undefined {
  return wait?.reason === "notice" && wait.cause === "copy" ? wait.cause : wait?.reason;
}
