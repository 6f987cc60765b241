/**
 * The candidate: acquiring, holding and giving up leadership.
 *
 * @module
 */

import { drop } from "../drop.ts";
import type { ResignReason } from "../effect.ts";
import { nameOf, type Peer } from "../membership/peer.ts";
import { ping } from "../membership/sending.ts";
import { audience } from "../membership/state.ts";
import {
  type Answer,
  type Boot,
  DEFAULT_ELECTION,
  type ReleasedTerm,
  type TermId,
  type Vote,
} from "../message/message.ts";
import { backingOf, isBacked, mayWait, noteBacking, noteShorterLease, openRequest, requestTo } from "./asking.ts";
import { nextRandom } from "../util/random.ts";
import { empty, SmallSet } from "../util/small_set.ts";
import { isAbsurd, setLeader } from "./announce/leader.ts";
import { leaseFrom, leaseLength, type SendTime } from "./lease.ts";
import { countAnswer, voteForOwn } from "./named/bids.ts";
import { sendClaims } from "./named/claims.ts";
import { askingTime, backoffAfter, isOutdated, RETRY, WALL_GRAIN } from "./patience.ts";
import { sendRelease } from "./releases.ts";
import type { PromiseId } from "./promise_id.ts";
import { type Candidacy, type ElectionState, isQuorum, quorum, type Support } from "./state.ts";
import { nextTerm, noteDistantTerm } from "./terms.ts";
import { isVoteFree, release, supportSelf, voteForSelf } from "./voter.ts";

/**
 * Starts a candidacy with a new highest term and asks all voters. `succeeds` is the term released to this member, if
 * any.
 */
export function stand(self: ElectionState, succeeds: TermId | undefined): void {
  const term = nextTerm(self, DEFAULT_ELECTION);
  const before = { seenTerm: self.seenTerm, promisedTerm: self.ballot.promisedTerm };
  self.seenTerm = term;
  self.ballot.promisedTerm = term;
  self.voting.deferred = undefined;
  self.readySince = undefined;
  self.standsAt = undefined;
  self.candidacy = {
    election: DEFAULT_ELECTION,
    term,
    succeeds,
    startedAt: self.context.now,
    granted: new Map(),
    claimed: new SmallSet(),
    answered: new SmallSet(),
    kept: new Set(),
    distant: new SmallSet(),
    before,
    counting: { named: [], all: [] },
    elected: false,
    deadline: -Infinity,
    wallDeadline: -Infinity,
  };
  const asks = ask(self, true);
  for (const peer of self.membership.voters.items) {
    if (peer.alive && asks) ping(self.membership, peer).request = requestTo(self, peer);
  }
  countGrants(self);
}

/**
 * Starts a round of requests to `all` voters, or only to those that owe an answer. Records this member's own support
 * and vote first. Returns whether peers must be asked. With quorum "none", its own vote is enough.
 */
export function ask(self: ElectionState, all: boolean): boolean {
  const { asking, candidacy, context: { now, config } } = self;
  const sentAt = openRequest(self);
  asking.isUrgent = !all || !mayWait(self);
  if (all && asking.isUrgent) asking.askedAt = sentAt.now;
  const own = supportSelf(self, asking.sequence);
  if (own !== undefined) {
    const { epoch } = own;
    const before = backingOf(self, config.address);
    const promise = noteBacking(self, config.address, { boot: config.boot, epoch, sequence: asking.sequence, sentAt });
    if (promise !== undefined) {
      if (candidacy !== undefined) voteForCandidacy(self, candidacy, own, promise);
      voteForOwn(self, own, promise, promise !== before);
    }
  }
  if (config.quorum === "none") return false;
  asking.lastAt = now;
  return true;
}

function voteForCandidacy(self: ElectionState, candidacy: Candidacy, own: Support, promise: PromiseId): void {
  const { election, term, succeeds, elected: inOffice } = candidacy;
  if (voteForSelf(self, own, { election, term, succeeds, inOffice })) {
    candidacy.granted.set(self.context.config.address, promise);
  }
}

/** Sends the first claims for the bids made in this step. */
export function askForFresh(self: ElectionState): void {
  if (self.named.fresh.size === 0) return;
  self.named.claimedAt = self.context.now;
  if (ask(self, false)) sendClaims(self, true);
  else self.named.fresh.clear();
}

/**
 * Handles an answer from the voter `from`. Records its promise and then its votes, which last as long as the promise.
 */
export function takeAnswer(self: ElectionState, peer: Peer, from: Boot, { sequence, epoch, votes }: Answer): void {
  if (votes[0]?.refusal === "longer-lease") noteShorterLease(self, peer, votes[0].limit);
  const sentAt = self.asking.sent.get(sequence);
  const isPromise = epoch > 0 && sentAt !== undefined;
  const before = backingOf(self, peer.address);
  const promise = isPromise ? noteBacking(self, peer.address, { boot: from, epoch, sequence, sentAt }) : undefined;
  for (const vote of votes) if (vote.election === DEFAULT_ELECTION) countVote(self, peer, promise, vote);
  countAnswer(self, peer, votes, promise, promise !== undefined && promise !== before);
  countGrants(self);
}

/**
 * Keeps the vote of the departing process `from`. If this candidate holds the vote now, no other candidate can ever get
 * it, so it counts as long as the voter does. Otherwise the voter's replacement would raise the quorum above the
 * remaining votes.
 */
export function keepVote(self: ElectionState, { address }: Peer, from: Boot): void {
  const { candidacy, context: { now, wall, config } } = self;
  const sentAt = candidacy && countedFrom(self, candidacy, address);
  if (sentAt === undefined || candidacy?.granted.get(address)?.boot !== from) return;
  const length = leaseLength(config.timeout, config.drift);
  if (now < sentAt.now + length && wall < sentAt.wall + length) candidacy.kept.add(from);
}

/** Counts a vote. `promise` is undefined if the answer carries no valid promise. */
function countVote(self: ElectionState, peer: Peer, promise: PromiseId | undefined, vote: Vote): void {
  const { candidacy } = self;
  if (vote.term !== candidacy?.term) {
    // Release the vote, or the voter would hold it for an abandoned term.
    const { election, term } = vote;
    if (vote.refusal === undefined) {
      sendRelease(self, peer, { election, term, successor: undefined, unanswered: false });
    }
    return;
  }
  candidacy.answered.add(peer);
  noteLimit(self, candidacy, peer, vote);
  const isLost = vote.refusal === "stale-term" || vote.refusal === "forgotten";
  if (isLost && !candidacy.elected) return abandon(self);
  if (vote.refusal === undefined && promise !== undefined) candidacy.granted.set(peer.address, promise);
}

/** Handles a refusal that reports the limit a claim exceeded. */
function noteLimit(self: ElectionState, { distant }: Candidacy, peer: Peer, { refusal, limit }: Vote): void {
  const { context } = self;
  const member = nameOf(peer);
  if (refusal === "forgotten") {
    if (isAbsurd(self, limit)) drop(context, "absurd-term");
    else self.seenTerm = Math.max(self.seenTerm, limit);
  }
  if (refusal !== "future-term") return;
  distant.add(peer);
  context.effects.push({ kind: "mismatch", what: "own-clock-ahead", member, value: context.wall - limit });
}

/** Counts the grants, then takes office or extends the lease. The lease can also shrink if voters were added. */
export function countGrants(self: ElectionState): void {
  const { candidacy, context: { config } } = self;
  if (candidacy === undefined) return;
  findCounting(self, candidacy);
  const from = grantedFrom(self, candidacy);
  const length = leaseLength(config.timeout, config.drift);
  const deadline = from === undefined ? -Infinity : from.now + length;
  const wallDeadline = from === undefined ? -Infinity : from.wall + length;
  if (deadline <= self.context.now || wallDeadline <= self.context.wall) {
    if (candidacy.elected) leaveOffice(self, "lease-expired", undefined);
    return;
  }
  if (deadline === candidacy.deadline && wallDeadline === candidacy.wallDeadline) return;
  candidacy.deadline = deadline;
  candidacy.wallDeadline = wallDeadline;
  self.context.effects.push({ kind: "view", leading: true, term: candidacy.term, deadline, wallDeadline });
  if (!candidacy.elected) takeOffice(self, candidacy);
}

/**
 * Steps down if the lease has expired. Runs before any input is processed. An expired term is never resumed. A
 * candidacy that has lost its own vote also ends, because another candidate may get that vote next.
 */
export function endLapsedLease(self: ElectionState): void {
  const { candidacy } = self;
  if (candidacy === undefined) return;
  if (!candidacy.elected) {
    if (isOutdated(self, candidacy) || (self.membership.electorate.votes && isVoteFree(self))) abandon(self);
  } else if (self.context.now >= candidacy.deadline) {
    leaveOffice(self, "lease-expired", undefined);
  } else if (self.context.wall >= candidacy.wallDeadline) {
    const isOrdinary = self.context.now >= candidacy.deadline - WALL_GRAIN;
    if (isOrdinary) return leaveOffice(self, "lease-expired", undefined);
    // The wall clock advanced but the monotonic clock did not: the machine slept or its clock was set.
    leaveOffice(self, "suspended", undefined);
  }
}

/** Steps down. Clears the view first, then notifies the voters and asks the successor to claim. */
export function leaveOffice(
  self: ElectionState,
  reason: ResignReason,
  successor: Pick<Peer, "boot"> | undefined,
): void {
  const { candidacy, context: { config } } = self;
  if (candidacy?.elected !== true) return;
  self.context.effects.push(
    { kind: "view", leading: false, term: candidacy.term, deadline: -Infinity, wallDeadline: -Infinity },
    { kind: "resigned", id: config.id, token: candidacy.term, reason },
  );
  setLeader(self, undefined);
  endCandidacy(self, candidacy, { successor: successor?.boot, unanswered: false });
  if (successor === undefined) self.standNotBefore = self.context.now + config.interval;
  else {
    const released = { term: candidacy.term, boot: config.boot };
    self.successor = { boot: successor.boot, released, until: self.context.now + config.interval };
  }
}

/**
 * Abandons a candidacy that missed the quorum. If a quorum answered, rivals held the votes, so it retries soon.
 * Otherwise votes or claims are being lost, so it roughly doubles its wait each time to give other candidates a chance.
 */
export function abandon(self: ElectionState): void {
  const { candidacy, membership: { electorate }, context: { config, now, random } } = self;
  if (candidacy === undefined || candidacy.elected) return;
  const answered = candidacy.answered.size - candidacy.distant.size + (electorate.votes ? 1 : 0);
  const isAnswered = isQuorum(self, answered, answered);
  endCandidacy(self, candidacy, { successor: undefined, unanswered: !isAnswered });
  const wait = isAnswered ? RETRY * config.interval : backoffAfter(self, self.failures);
  if (!isAnswered) {
    self.failures += 1;
    self.steadySince = undefined;
  }
  self.standNotBefore = now + wait * (isAnswered ? nextRandom(random) : 0.5 + nextRandom(random) / 2);
}

/**
 * Election lists back a failed term that was far ahead of the peers' clocks, so it neither blocks this member's vote nor
 * inflates its later terms.
 */
function forgetTerm(self: ElectionState, { term, before }: Candidacy): void {
  self.seenTerm = before.seenTerm;
  self.ballot.promisedTerm = before.promisedTerm;
  noteDistantTerm(self, term);
}

/**
 * Ends a candidacy without backoff, to yield to a rival or for a local reason. The member may stand again immediately.
 */
export function stepBack(self: ElectionState): void {
  const { candidacy } = self;
  if (candidacy !== undefined && !candidacy.elected) {
    endCandidacy(self, candidacy, { successor: undefined, unanswered: false });
  }
}

/** Whether the last request to all voters still lacks a quorum. */
export function isUnanswered(self: ElectionState, candidacy: Candidacy): boolean {
  const { timeout, drift } = self.context.config;
  return candidacy.deadline < self.asking.askedAt + leaseLength(timeout, drift);
}

/** Whether a voter has yet to grant its vote or answer the last request. */
export function owesVote(self: ElectionState, candidacy: Candidacy, peer: Peer): boolean {
  if (!peer.voter) return false;
  return !isBacked(self, candidacy, peer.address) || backingOf(self, peer.address)!.sentAt.now < self.asking.askedAt;
}

/** Whether the candidacy has timed out. */
export function isExhausted(self: ElectionState, candidacy: Candidacy): boolean {
  return !candidacy.elected && self.context.now >= candidacy.startedAt + askingTime(self);
}

/**
 * Continues leading under a higher term. When two leaders meet under quorum "none", the heavier one takes a term above
 * both, so its token fences the other's.
 */
export function advanceLead(self: ElectionState, term: number): void {
  const { candidacy } = self;
  if (candidacy?.elected !== true || term < candidacy.term) return;
  candidacy.term = term + 1;
  self.seenTerm = Math.max(self.seenTerm, candidacy.term);
  const { deadline, wallDeadline } = candidacy;
  self.context.effects.push({ kind: "view", leading: true, term: candidacy.term, deadline, wallDeadline });
  ask(self, false);
  followSelf(self, candidacy);
  announce(self);
}

function takeOffice(self: ElectionState, candidacy: Candidacy): void {
  candidacy.elected = true;
  self.context.effects.push({ kind: "elected", id: self.context.config.id, token: candidacy.term });
  followSelf(self, candidacy);
  announce(self);
}

function followSelf(self: ElectionState, candidacy: Candidacy): void {
  const { id, address, boot } = self.context.config;
  const { term } = candidacy;
  setLeader(self, { id, address, boot, term, beat: 0, leaseEnd: Infinity, until: Infinity });
}

function announce(self: ElectionState): void {
  for (const peer of audience(self.membership)) ping(self.membership, peer);
}

/** Collects the grants that still count. A peer that granted a vote may no longer be a voter. */
function findCounting(self: ElectionState, candidacy: Candidacy): void {
  const { counting } = candidacy;
  const { context: { config } } = self;
  const { electorate, voters } = self.membership;
  empty(counting.named);
  empty(counting.all);
  const own = electorate.votes ? countedFrom(self, candidacy, config.address) : undefined;
  if (own !== undefined) {
    if (!electorate.isLeaving) counting.named.push(own);
    counting.all.push(own);
  }
  const { items } = voters;
  for (let place = 0; place < items.length; place++) {
    const { address, leaving, departed } = items[place]!;
    const isKept = leaving && candidacy.kept.has(departed);
    const sentAt = isKept ? self.asking.newest : countedFrom(self, candidacy, address);
    if (sentAt === undefined) continue;
    counting.all.push(sentAt);
    if (!leaving) counting.named.push(sentAt);
  }
}

/** Returns the send time that a voter's promise counts from, or undefined if that promise does not back its vote. */
function countedFrom(self: ElectionState, candidacy: Candidacy, address: string): SendTime | undefined {
  return isBacked(self, candidacy, address) ? backingOf(self, address)!.sentAt : undefined;
}

/**
 * Returns the send time at which the lease starts. It needs a quorum of the listed voters and a quorum of all voters.
 */
function grantedFrom(self: ElectionState, { counting }: Candidacy): SendTime | undefined {
  const needed = quorum(self);
  const named = leaseFrom(counting.named, needed.named);
  const all = leaseFrom(counting.all, needed.all);
  if (named === undefined || all === undefined) return undefined;
  return named.now < all.now ? named : all;
}

function endCandidacy(
  self: ElectionState,
  candidacy: Candidacy,
  end: Pick<ReleasedTerm, "successor" | "unanswered">,
): void {
  const { election, term, claimed } = candidacy;
  const { successor } = end;
  self.candidacy = undefined;
  if (!candidacy.elected && candidacy.distant.size > 0) forgetTerm(self, candidacy);
  release(self, self.context.config.boot, election, term);
  const heir = successor === undefined ? undefined : self.membership.byBoot.get(successor);
  // Notify the successor first, because it has the most work to do.
  const told = new Set([...heir === undefined ? [] : [heir], ...audience(self.membership)]);
  // Release every requested vote. A grant whose answer was lost would otherwise last as long as the support.
  for (const peer of claimed.items) told.add(peer);
  for (const peer of told) sendRelease(self, peer, { election, term, ...end });
}
