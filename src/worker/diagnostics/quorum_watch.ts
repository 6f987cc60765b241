/**
 * Logs that a cluster cannot elect a leader, why, and when it has one.
 *
 * @module
 */

import type { Log } from "../../base/log/events.ts";
import { LASTING, TroubleLog } from "../../base/log/trouble.ts";
import { listsTooFew, type QuorumReport, reasonOf } from "../../ipc/quorum.ts";

/** Timeouts without a quorum before the first warning, since members start at different times. */
const QUIET_TIMEOUTS = 2;
/** How many times as long a leader must last to end a trouble with late answers. */
const LASTING_LEAD = 5;

/** Watches a member's default election. Times are monotonic ms. */
export class QuorumWatch {
  readonly #quietTime: number;
  readonly #trouble: TroubleLog;
  /** Since when there is no timely quorum, or the record keeps the members waiting. */
  #blockedSince: number | undefined;
  #vacantSince: number | undefined;
  #lateAt = -Infinity;
  #topic = "";

  /** `timeout` is the member's timeout, in ms. */
  constructor(timeout: number, log: Log) {
    this.#quietTime = QUIET_TIMEOUTS * timeout;
    this.#trouble = new TroubleLog(log, "election");
  }

  /** Logs what is due. `wall` is in ms since 1970. `isStarting` holds a warning back. Call it on every tick. */
  look(report: QuorumReport, hasLeader: boolean, now: number, wall: number, isStarting: boolean = false): void {
    // An old pod leads.
    if (report.errorKind === "former-lock") return this.#blockedSince = this.#vacantSince = undefined;
    const { isQuorum, isLate, wait, reachable, needed } = report;
    const isBlocked = !isQuorum || isLate || wait !== undefined;
    this.#blockedSince = isBlocked ? this.#blockedSince ?? now : undefined;
    // Voters that are out of reach have a leader among them.
    this.#vacantSince = hasLeader || (wait?.reason === "unreachable" && !isLate) ? undefined : this.#vacantSince ?? now;
    if (isLate) this.#lateAt = now;
    // Under late answers, leaders come and go.
    if (hasLeader && !isBlocked && this.#topic === "late" && now - this.#lateAt < LASTING_LEAD * this.#quietTime) {
      return;
    }
    if (hasLeader && !isBlocked) return this.#trouble.recover(now, "This member has a quorum and knows the leader");
    const [blockedSince, vacantSince] = [this.#blockedSince ?? now, this.#vacantSince ?? now];
    const isError = now - vacantSince >= Math.max(LASTING, 2 * this.#quietTime);
    // The warning that the witness cannot be used says the same.
    const isSaid = wait?.reason === "unread" && Boolean(report.witness?.error);
    if (!isError && (isSaid || isStarting || now - blockedSince < this.#quietTime)) return;
    // The election that ends a long wait is no new trouble.
    const topic = this.#topic = isBlocked ? topicOf(report) : this.#topic;
    const fields = { reachable, needed, ...wait && { waitsFor: wait.reason } };
    const since = Math.min(blockedSince, vacantSince);
    this.#trouble.fail(now, { text: reasonOf(report, wall), fields, since, topic, isError });
  }
}

/** Discovery may drop voters long after they fell silent. A refusal may come as late, and explains their silence. */
function topicOf(report: QuorumReport): string {
  const { wait } = report;
  if (report.isLate) return "late";
  if (wait === undefined) return listsTooFew(report) ? "too few" : "";
  if (wait.reason !== "notice") return wait.reason;
  return wait.cause === "copy" ? "copy" : wait.seemGone ? "gone" : "notice";
}
