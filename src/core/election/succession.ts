/**
 * The hand-over to a successor. A successor may have crashed unnoticed, so the former leader names a second one if the
 * first does not answer.
 *
 * @module
 */

import type { ResignReason } from "../effect.ts";
import { answerTime } from "../membership/round_trip.ts";
import { type Boot, DEFAULT_ELECTION } from "../message/message.ts";
import { leaveOffice } from "./candidate.ts";
import { heaviest } from "./rank.ts";
import { sendRelease } from "./releases.ts";
import { findSuccessor, isReady, rivals } from "./standing.ts";
import type { ElectionState } from "./state.ts";

/** Round trips that a successor has to answer in. The second successor needs as many again to take office. */
const ANSWER_TRIPS = 1.5;
/** The minimum wait for that answer, in ms. A healthy process can wait this long for a CPU or its garbage collector. */
const LEAST_WAIT = 50;

/** Leaves office, if this member leads, and names a successor. The member `to` is never replaced by a second one. */
export function handOver(self: ElectionState, reason: ResignReason, to?: string): void {
  if (self.candidacy?.elected !== true) return;
  leaveOffice(self, reason, findSuccessor(self, to));
  const { successor, membership: { roundTrips }, context: { now, config } } = self;
  // With quorum "none" no vote decides between two successors, so both would lead.
  if (successor === undefined || to !== undefined || config.quorum === "none") return;
  successor.answerDue = now + Math.max(LEAST_WAIT, ANSWER_TRIPS * (roundTrips.mean || 0), answerTime(roundTrips));
}

/** Names a second successor if the first has not acknowledged the release in time, and no member has stood. */
export function reviewSuccession(self: ElectionState): void {
  const { successor } = self;
  if (successor?.answerDue === undefined || self.context.now < successor.answerDue) return;
  successor.answerDue = undefined;
  const { term } = successor.released;
  if (self.seenTerm > term || !owesAck(self, successor.boot)) return;
  const second = heaviest(rivals(self).filter((peer) => isReady(self, peer) && !owesAck(self, peer.boot)));
  if (second === undefined) return;
  sendRelease(self, second, { election: DEFAULT_ELECTION, term, successor: second.boot, unanswered: false });
}

/** Whether the process has yet to acknowledge the release of the default election. */
function owesAck({ releases }: ElectionState, by: Boot): boolean {
  return releases.some(({ boot, message }) => boot === by && message.terms[0]?.election === DEFAULT_ELECTION);
}
