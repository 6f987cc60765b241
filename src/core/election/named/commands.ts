/**
 * Commands from the application for named elections.
 *
 * @module
 */

import { LIMITS } from "../../../base/limits.ts";
import type { ElectionName } from "../../message/message.ts";
import type { ContestTerms, Resignation } from "../../input.ts";
import type { ResignReason } from "../../effect.ts";
import { mayLead } from "../eligibility.ts";
import { RETIREMENT } from "../patience.ts";
import { type ElectionState, isWithholding } from "../state.ts";
import { noteNamedTerm } from "../terms.ts";
import { bid, leadIn, makeWay, vacate } from "./bids.ts";
import { reviewLead, scheduleRebalance, setEntry, updateEntry } from "../announce/lists.ts";
import { heirOf, newContest, rankedRivals } from "./standing.ts";
import type { Bid, Contest } from "./state.ts";

/** Enters an election as a candidate. */
export function enter(self: ElectionState, election: ElectionName, { byWeight, rebalances }: ContestTerms): void {
  const { named } = self;
  if (named.contests.has(election)) return;
  const contest = newContest(self, election, { byWeight, rebalances });
  named.contests.set(election, contest);
  updateEntry(self, contest);
  reviewLead(self, election);
  scheduleRebalance(self);
}

/** Hands over leadership of an election and stops standing in it. */
export function withdrawFrom(self: ElectionState, election: ElectionName): void {
  const { named } = self;
  const contest = named.contests.get(election);
  if (contest === undefined) return;
  resignFrom(self, election, {});
  if (contest.bid !== undefined) makeWay(self, contest.bid);
  named.contests.delete(election);
  named.open.delete(contest);
  named.retired.delete(contest);
  setEntry(self, { election, stands: false, term: 0 });
}

/**
 * Hands leadership of an election to a peer and stands aside for a while. Does nothing if this member is not its
 * leader.
 */
export function resignFrom(
  self: ElectionState,
  election: ElectionName,
  { reason = "requested", to, aside = 1 }: Resignation,
): void {
  const { context: { now, config } } = self;
  const made = leadIn(self, election);
  if (made === undefined) return;
  const { contest } = made;
  if (reason !== "outweighed" && aside > 0) {
    contest.retiredUntil = now + Math.max(aside, RETIREMENT * config.timeout);
    self.named.retired.add(contest);
  }
  const heir = heirOf(self, contest, rankedRivals(self), to);
  vacate(self, made, reason, heir && { boot: heir.boot, chosen: to !== undefined && reason === "requested" });
}

/** Sets whether this member leads a named election only while no other member can. */
export function setLastResortIn(self: ElectionState, election: ElectionName, isLastResort: boolean): void {
  const contest = self.named.contests.get(election);
  if (contest === undefined) return;
  contest.isLastResort = isLastResort;
  if (isLastResort && contest.bid !== undefined) makeWay(self, contest.bid);
  updateEntry(self, contest);
  scheduleRebalance(self);
  self.named.isDirty = true;
}

/** Returns the reason why leadership of an election cannot be handed to member `id`, or undefined if it can. */
export function obstacleIn(self: ElectionState, election: ElectionName, id: string): string | undefined {
  const contest = self.named.contests.get(election);
  if (contest === undefined || heirOf(self, contest, rankedRivals(self), id) !== undefined) return undefined;
  if (id === self.context.config.id) return "it is this member itself";
  return self.membership.byId.has(id)
    ? "it is not a candidate in that election, has just resigned, or is not ready to lead"
    : "no member with that id is alive";
}

/**
 * Hands every leadership to the next in rank. If this member leaves in this step, its leave message releases them all.
 */
export function giveUpAll(self: ElectionState, reason: ResignReason, isLeaving = false): void {
  giveUp(self, [...self.named.bids], reason, isLeaving);
  if (isLeaving) self.named.list.told = self.named.list.version;
}

/** Gives up all candidacies, and all leads except those in `keep`. */
export function giveUpExcept(self: ElectionState, reason: ResignReason, keep: ReadonlySet<ElectionName>): void {
  const bids = [...self.named.bids].filter(({ elected, election }) => !elected || !keep.has(election));
  giveUp(self, bids, reason, false);
}

function giveUp(self: ElectionState, bids: readonly Bid[], reason: ResignReason, isLeaving: boolean): void {
  if (bids.length === 0) return;
  const others = rankedRivals(self);
  for (const made of bids) {
    if (!made.elected) makeWay(self, made);
    else {
      const heir = reason === "suspended" ? undefined : heirOf(self, made.contest, others);
      vacate(self, made, reason, heir, isLeaving);
    }
  }
}

/** Ends all bids that have not won yet. */
export function endCandidacies(self: ElectionState): void {
  for (const made of [...self.named.bids]) makeWay(self, made);
}

/**
 * Handles an election's external token reaching `term`. A leader at or below that term immediately stands for a newer
 * one.
 */
export function advanceTermIn(self: ElectionState, election: ElectionName, term: number): void {
  noteNamedTerm(self, election, term);
  const contest = self.named.contests.get(election);
  const made = contest?.bid;
  if (contest === undefined || made === undefined || made.term > term) return;
  if (self.context.config.quorum === "none") return advanceBid(self, made, term + 1);
  standAnew(self, contest, made);
}

/** As its own successor, the member keeps a higher-ranked one from taking the lead in between. */
function standAnew(self: ElectionState, contest: Contest, made: Bid): void {
  const { boot } = self.context.config;
  const stands = mayLead(self) && !isWithholding(self);
  if (made.elected) vacate(self, made, "outweighed", stands ? { boot } : undefined);
  else makeWay(self, made);
  if (!stands) return;
  contest.heir &&= { ...contest.heir, chosen: made.chosen };
  if (self.named.candidates < LIMITS.candidacies) bid(self, contest, contest.heir);
}

/** Continues leading under a higher term. With quorum "none" there are no votes to lose. */
export function advanceBid(self: ElectionState, made: Bid, term: number): void {
  const { election, lease } = made;
  made.term = term;
  noteNamedTerm(self, election, term);
  if (!made.elected || lease === undefined) return;
  const { slot, generation } = lease;
  self.context.effects.push({ kind: "lead", election, leading: true, term, slot, generation });
  updateEntry(self, made.contest);
  reviewLead(self, election);
}
