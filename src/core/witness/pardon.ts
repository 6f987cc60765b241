/**
 * A leader whose work fails resigns, and as a penalty stands aside for a while. But the work often uses the database
 * that is also the witness. If the work failed while that database was away, the failure says nothing about the work or
 * this member. So the penalty is lifted when the witness returns.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { pardon } from "../election/commands.ts";
import type { Resignation, Ticket } from "../input.ts";
import { DEFAULT_ELECTION } from "../message/message.ts";
import { evictOldest } from "../util/small_set.ts";
import { isSilent, type WitnessState } from "./state.ts";

/** Timeouts between two reads that failed work causes. */
const INQUIRY_PAUSE = 5;

/** Notes a resignation, if it comes with a penalty. */
export function noteResignation(self: WitnessState, { election = DEFAULT_ELECTION, reason, aside }: Resignation): void {
  if (reason !== "failed" || aside === undefined) return;
  self.failedWork.set(election, self.context.now);
  evictOldest(self.failedWork, LIMITS.elections + 1);
}

/**
 * Whether to read now, to find out if the witness has failed together with the work. A short absence of the witness
 * could fall between two regular reads.
 */
export function isInquiryDue({ failedWork, askedAt, context: { now, config } }: WitnessState): boolean {
  return failedWork.size > 0 && now - askedAt >= INQUIRY_PAUSE * config.timeout;
}

/**
 * Lifts the penalties if this answer ends an absence of the witness. A witness that was only slow, or failed for a
 * moment, excuses nothing. Call it before `answeredAt` and `unanswered` are updated for the answer.
 */
export function judgeFailedWork(self: WitnessState, { sentAt }: Ticket): void {
  const wasAway = isSilent(self) && self.failedAt > self.answeredAt;
  for (const [election, failedAt] of self.failedWork) {
    if (wasAway) pardon(self.election, election, failedAt);
    if (wasAway || failedAt <= sentAt.now) self.failedWork.delete(election);
  }
}
