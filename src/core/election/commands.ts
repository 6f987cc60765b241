/**
 * Commands from the application: stepping down on request, on a stall or on close, and advancing past an external
 * token.
 *
 * @module
 */

import { advanceLead, leaveOffice, stand, stepBack } from "./candidate.ts";
import type { Resignation } from "../input.ts";
import { giveUpAll, giveUpUnasked } from "./named/commands.ts";
import { RETIREMENT } from "./patience.ts";
import { type Election, isQuarantined } from "./state.ts";
import { handOver } from "./succession.ts";
import { isInForce } from "./support.ts";

/** Hands leadership to a peer and stands aside for a while. Does nothing if this member is not the leader. */
export function resign(self: Election, { reason = "requested", to, aside = 0 }: Resignation): void {
  if (self.candidacy?.elected !== true) return;
  self.retiredUntil = self.ground.now + Math.max(aside, RETIREMENT * self.ground.config.timeout);
  handOver(self, reason, to);
}

/**
 * Handles an external token that has reached `term`. A leader at or below that term immediately stands for a newer one,
 * and its voters vote for it again.
 */
export function advanceTerm(self: Election, term: number): void {
  self.seenTerm = Math.max(self.seenTerm, term);
  if (self.candidacy === undefined || self.candidacy.term > term) return;
  if (!self.candidacy.elected) return stepBack(self);
  if (self.ground.config.quorum === "none") return advanceLead(self, term);
  leaveOffice(self, "outweighed", undefined);
  if (!isQuarantined(self)) stand(self, undefined);
}

/** Hands over leadership and stops standing because this member is closing. */
export function withdraw(self: Election, isLeaving: boolean): void {
  beginClosing(self);
  giveUpAll(self, "closed", isLeaving);
}

/** Ends all candidacies and hands over every lead, except those whose work the application must stop first. */
export function stepDown(self: Election): void {
  beginClosing(self);
  giveUpUnasked(self, "closed");
}

function beginClosing(self: Election): void {
  self.closing = true;
  handOver(self, "closed");
  stepBack(self);
}

/** Stops making promises. Returns true if, as far as this member remembers, none of its promises is in force. */
export function endVoting(self: Election): boolean {
  const { voting } = self;
  voting.deferred = undefined;
  return !isQuarantined(self) && ![...voting.ballots.values()].some((ballot) => isInForce(self, ballot));
}

/** Gives up leadership when the application thread stalls. The member may stand again once the thread resumes. */
export function setStalled(self: Election, stalled: boolean): void {
  self.stalled = stalled;
  if (!stalled) return;
  handOver(self, "stalled");
  stepBack(self);
  giveUpAll(self, "stalled");
}

/** Hands over and ends all candidacies, because the member is no longer eligible. */
export function standDown(self: Election): void {
  handOver(self, "requested");
  stepBack(self);
  giveUpUnasked(self, "requested");
}
