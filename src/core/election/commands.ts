/**
 * Commands from the application: stepping down on request, on a stall or on close, and advancing past an external
 * token.
 *
 * @module
 */

import { advanceLead, leaveOffice, stand, stepBack } from "./candidate.ts";
import type { ResignReason } from "../effect.ts";
import type { Resignation } from "../input.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../message/message.ts";
import { mayLead } from "./eligibility.ts";
import { endCandidacies, giveUpAll, giveUpExcept } from "./named/commands.ts";
import { RETIREMENT } from "./patience.ts";
import { noteOffer } from "./preemption.ts";
import { type ElectionState, isQuarantined, isWithholding } from "./state.ts";
import { handOver } from "./succession.ts";
import { isInForce } from "./support.ts";

/** Hands leadership to a peer and stands aside for a while. Does nothing if this member is not the leader. */
export function resign(self: ElectionState, { reason = "requested", to, aside = 1 }: Resignation): void {
  if (self.candidacy?.elected !== true) return;
  const { now, config } = self.context;
  if (reason === "outweighed") noteOffer(self, to);
  else if (aside > 0) self.retiredUntil = now + Math.max(aside, RETIREMENT * config.timeout);
  handOver(self, reason, to);
}

/**
 * Handles an external token that has reached `term`. A leader at or below that term immediately stands for a newer one,
 * and its voters vote for it again.
 */
export function advanceTerm(self: ElectionState, term: number): void {
  self.seenTerm = Math.max(self.seenTerm, term);
  if (self.candidacy === undefined || self.candidacy.term > term) return;
  if (!self.candidacy.elected) return stepBack(self);
  if (self.context.config.quorum === "none") return advanceLead(self, term);
  if (isWithholding(self) || !mayLead(self)) return handOver(self, "outweighed");
  // As its own successor it keeps a heavier member from taking the lead in between.
  leaveOffice(self, "outweighed", self.context.config);
  stand(self, self.successor?.released);
}

/** Hands over leadership and stops standing because this member is closing. */
export function withdraw(self: ElectionState, isLeaving: boolean): void {
  self.closing = true;
  handOver(self, "closed");
  stepBack(self);
  giveUpAll(self, "closed", isLeaving);
}

/** Begins to close. See {@linkcode standDown}. */
export function stepDown(self: ElectionState, keep: readonly ElectionName[] | undefined): void {
  self.closing = true;
  standDown(self, "closed", keep);
}

/** Stops making promises. Returns true if, as far as this member remembers, none of its promises is in force. */
export function endVoting(self: ElectionState): boolean {
  const { voting } = self;
  voting.deferred = undefined;
  return !isQuarantined(self) && ![...voting.ballots.values()].some((ballot) => isInForce(self, ballot));
}

/** Gives up leadership when the application thread stalls. The member may stand again once the thread resumes. */
export function setStalled(self: ElectionState, stalled: boolean): void {
  self.stalled = stalled;
  if (!stalled) return;
  handOver(self, "stalled");
  stepBack(self);
  giveUpAll(self, "stalled");
}

/** Ends all candidacies, and hands over every lead except those in `keep`. */
export function standDown(self: ElectionState, reason: ResignReason, keep: readonly ElectionName[] = []): void {
  if (!keep.includes(DEFAULT_ELECTION)) handOver(self, reason);
  stepBack(self);
  giveUpExcept(self, reason, new Set(keep));
}

/** Once this member is no longer listed, ends its candidacies and asks for all its leads to move. */
export function reviewDelisting(self: ElectionState): void {
  const { membership: { electorate: { isDelisted } }, context: { effects } } = self;
  if (isDelisted === self.wasDelisted) return;
  self.wasDelisted = isDelisted;
  effects.push({ kind: "listing", isDelisted });
  if (!isDelisted) return;
  stepBack(self);
  endCandidacies(self);
  if (self.candidacy !== undefined) effects.push({ kind: "relocate" });
  for (const { election } of self.named.bids) effects.push({ kind: "relocate", election });
}

/** Sets whether this member leads the default election only while no other member can. */
export function setLastResort(self: ElectionState, isLastResort: boolean): void {
  self.isLastResort = isLastResort;
  if (isLastResort) stepBack(self);
}
