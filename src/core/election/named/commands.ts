/**
 * Commands from the application for named elections.
 *
 * @module
 */

import { LIMITS } from "../../../limits.ts";
import type { ElectionName } from "../../message/message.ts";
import type { ContestTerms, Resignation } from "../../input.ts";
import type { ResignReason } from "../../effect.ts";
import { RETIREMENT } from "../patience.ts";
import type { Election } from "../state.ts";
import { bid, leadIn, makeWay, vacate } from "./bids.ts";
import { enrol, noteUnrest, reviewLead } from "./rolls.ts";
import { heirOf, newContest, rankedRivals } from "./standing.ts";
import type { Bid, Contest } from "./state.ts";

/** Enters an election as a candidate. */
export function enter(self: Election, election: ElectionName, { byWeight, rebalances }: ContestTerms): void {
  const { named } = self;
  if (named.contests.has(election)) return;
  const contest = newContest(self, election, { byWeight, rebalances });
  named.contests.set(election, contest);
  enrol(self, { election, stands: true, term: 0 });
  reviewLead(self, election);
  noteUnrest(self);
}

/** Hands over leadership of an election and stops standing in it. */
export function withdrawFrom(self: Election, election: ElectionName): void {
  const { named } = self;
  const contest = named.contests.get(election);
  if (contest === undefined) return;
  resignFrom(self, election, {});
  if (contest.bid !== undefined) makeWay(self, contest.bid);
  named.contests.delete(election);
  named.open.delete(contest);
  named.retired.delete(contest);
  enrol(self, { election, stands: false, term: 0 });
}

/**
 * Hands leadership of an election to a peer and stands aside for a while. Does nothing if this member is not its
 * leader.
 */
export function resignFrom(
  self: Election,
  election: ElectionName,
  { reason = "requested", to, aside = 0 }: Resignation,
): void {
  const { ground: { now, config } } = self;
  const made = leadIn(self, election);
  if (made === undefined) return;
  const { contest } = made;
  if (reason !== "outweighed" && config.eligible) {
    contest.retiredUntil = now + Math.max(aside, RETIREMENT * config.timeout);
    self.named.retired.add(contest);
    enrol(self, { election, stands: false, term: made.term });
  }
  vacate(self, made, reason, heirOf(self, contest, rankedRivals(self), to)?.boot);
}

/** Returns the reason why leadership of an election cannot be handed to member `id`, or undefined if it can. */
export function obstacleIn(self: Election, election: ElectionName, id: string): string | undefined {
  const contest = self.named.contests.get(election);
  if (contest === undefined || heirOf(self, contest, rankedRivals(self), id) !== undefined) return undefined;
  if (id === self.ground.config.id) return "it is this member itself";
  return self.membership.byId.has(id)
    ? "it is not a candidate in that election, or is not ready to lead"
    : "no member with that id is alive";
}

/**
 * Hands every leadership to the next in rank. If this member leaves in this step, its leave message releases them all.
 */
export function giveUpAll(self: Election, reason: ResignReason, isLeaving = false): void {
  giveUp(self, [...self.named.bids], reason, isLeaving);
  if (isLeaving) self.named.roll.told = self.named.roll.version;
}

/** Gives up all candidacies, and the leads that may move without asking the application. */
export function giveUpUnasked(self: Election, reason: ResignReason): void {
  const bids = [...self.named.bids].filter(({ elected, contest }) => !elected || contest.rebalances !== "asked");
  giveUp(self, bids, reason, false);
}

function giveUp(self: Election, bids: readonly Bid[], reason: ResignReason, isLeaving: boolean): void {
  if (bids.length === 0) return;
  const others = rankedRivals(self);
  for (const made of bids) {
    if (!made.elected) makeWay(self, made);
    else {
      const heir = reason === "suspended" ? undefined : heirOf(self, made.contest, others)?.boot;
      vacate(self, made, reason, heir, isLeaving);
    }
  }
}

/** Ends all bids that have not won yet. */
export function endCandidacies(self: Election): void {
  for (const made of [...self.named.bids]) makeWay(self, made);
}

/**
 * Handles an election's external token reaching `term`. A leader at or below that term immediately stands for a newer
 * one.
 */
export function advanceTermIn(self: Election, election: ElectionName, term: number): void {
  self.named.seenTerm = Math.max(self.named.seenTerm, term);
  const contest = self.named.contests.get(election);
  const made = contest?.bid;
  if (contest === undefined || made === undefined || made.term > term) return;
  if (self.ground.config.quorum === "none") return advanceBid(self, made, term + 1);
  standAnew(self, contest, made);
}

function standAnew(self: Election, contest: Contest, made: Bid): void {
  if (made.elected) vacate(self, made, "outweighed", undefined);
  else makeWay(self, made);
  if (self.closing || !self.ground.config.eligible || self.named.candidates >= LIMITS.candidacies) return;
  bid(self, contest, Math.max(self.seenTerm, self.named.seenTerm) + 1, undefined);
}

/** Continues leading under a higher term. With quorum "none" there are no votes to lose. */
export function advanceBid(self: Election, made: Bid, term: number): void {
  const { election, lease } = made;
  made.term = term;
  self.named.seenTerm = Math.max(self.named.seenTerm, term);
  if (!made.elected || lease === undefined) return;
  const { slot, generation } = lease;
  self.ground.effects.push({ kind: "lead", election, leading: true, term, slot, generation });
  enrol(self, { election, stands: true, term });
  reviewLead(self, election);
}
