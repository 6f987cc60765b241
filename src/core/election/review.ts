/**
 * Reacts to elapsed time and state changes after every input.
 *
 * @module
 */

import { isVoteFor } from "./ballot.ts";
import { reviewDelisting } from "./commands.ts";
import { setLeader } from "./announce/leader.ts";
import { askForFresh } from "./candidate.ts";
import { nextBidDue, tellSurrendered } from "./named/bids.ts";
import { nextTelling, tellAside, tellChanges } from "./announce/lists.ts";
import { considerNamed } from "./named/standing.ts";
import { reviewReadiness } from "./readiness.ts";
import { considerStanding } from "./standing.ts";
import type { ElectionState, KnownLeader } from "./state.ts";
import { reviewSuccession } from "./succession.ts";
import { forceEnds, isInForce } from "./support.ts";
import { reviewDeferred, reviewQuarantine, reviewVote } from "./voter.ts";

/** Forgets a silent leader, grants the vote if it has become free, and stands when due. */
export function review(self: ElectionState, anew: boolean): void {
  reviewDelisting(self);
  const { leader, context: { now } } = self;
  if (leader !== undefined && isGone(self, leader)) setLeader(self, undefined);
  else if (leader !== undefined && now >= leader.until && !isPromised(self, leader)) setLeader(self, undefined);
  reviewVote(self, false);
  reviewQuarantine(self);
  reviewDeferred(self);
  reviewSuccession(self);
  considerStanding(self, anew);
  considerNamed(self);
  askForFresh(self);
  tellSurrendered(self);
  tellAside(self);
  tellChanges(self);
  reviewReadiness(self);
}

/** Whether the leader has announced that it is leaving. */
function isGone({ membership }: ElectionState, { address, boot }: KnownLeader): boolean {
  return membership.peers.get(address)?.departed === boot;
}

/**
 * Whether this member's vote is promised to the leader. The leader's latest status predates the renewal that this vote
 * gave it, and this member cannot vote for another candidate until the promise ends.
 */
function isPromised(self: ElectionState, { boot, term }: KnownLeader): boolean {
  return isVoteFor(self.ballot, boot, term) && isInForce(self, self.ballot);
}

/** Returns the election's earliest future deadline. */
export function nextDue(self: ElectionState): number {
  const { ballot, voting, candidacy, leader, successor, standsAt, context: { now } } = self;
  let due = sooner(nextNamedDue(self), voting.quarantineUntil, now);
  if (candidacy?.elected === true) due = sooner(due, candidacy.deadline, now);
  if (leader !== undefined) due = sooner(due, leader.until, now);
  if (ballot.holder !== undefined) due = sooner(due, forceEnds(self, ballot.holder), now);
  if (successor?.answerDue !== undefined) due = sooner(due, successor.answerDue, now);
  return standsAt === undefined ? due : sooner(due, standsAt, now);
}

function nextNamedDue(self: ElectionState): number {
  const { named, context: { now } } = self;
  const due = named.bids.size > 0 ? nextBidDue(self) : Infinity;
  return sooner(sooner(due, named.dueAt, now), nextTelling(self), now);
}

function sooner(due: number, at: number, now: number): number {
  return at > now && at < due ? at : due;
}
