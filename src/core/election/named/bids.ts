/**
 * Acquiring, holding and giving up leadership in named elections.
 *
 * @module
 */

import { LIMITS } from "../../../base/limits.ts";
import type { ResignReason } from "../../effect.ts";
import { drop } from "../../drop.ts";
import { nameOf, type Peer } from "../../membership/peer.ts";
import type { ElectionName, Vote } from "../../message/message.ts";
import { nextRandom } from "../../util/random.ts";
import { backingOf } from "../asking.ts";
import { isAbsurd } from "../announce/leader.ts";
import { leaseLength } from "../lease.ts";
import { askingTime, backoffAfter, isOutdated, RETRY, turnOf, WALL_GRAIN } from "../patience.ts";
import { sendReleases } from "../releases.ts";
import type { PromiseId } from "../promise_id.ts";
import { type ElectionState, isQuorum, type Support } from "../state.ts";
import { forgetDistantPromise, nextTerm, noteNamedTerm } from "../terms.ts";
import { ballotOf, noteStood, release, voteForSelf } from "../voter.ts";
import { adjustWindow, claimOf } from "./claims.ts";
import { countLease, isGranted, leanAnew, leave } from "./leases.ts";
import { reviewLead, scheduleRebalance, updateEntry } from "../announce/lists.ts";
import type { Bid, Contest, Heir, SharedLease } from "./state.ts";

/** Starts a bid with a new term. `heir` is set if the last leader named this member. */
export function bid(self: ElectionState, contest: Contest, heir: Pick<Heir, "released" | "chosen"> | undefined): void {
  const { named, context: { now }, membership: { voters } } = self;
  const { election } = contest;
  const term = nextTerm(self, election);
  const made: Bid = {
    ...{
      contest,
      election,
      term,
      succeeds: heir?.released,
      chosen: heir?.chosen === true,
      startedAt: now,
      granted: new Map(),
      claimed: new Map(),
      answered: new Set(),
    },
    ...{ refusedAt: undefined, elected: false, lease: undefined, told: undefined },
  };
  noteStood(self, election, term);
  contest.bid = made;
  contest.heir = undefined;
  named.open.delete(contest);
  named.bids.add(made);
  named.candidates += 1;
  named.fresh.add(made);
  for (const { address } of voters.items) owe(self, address, made);
}

/** Records that the voter has not granted the bid in its current epoch. */
export function owe({ named: { owed } }: ElectionState, address: string, made: Bid): void {
  const known = owed.get(address);
  if (known === undefined) owed.set(address, new Set([made]));
  else known.add(made);
}

/**
 * Votes for this member's own bids, under the same rules as for peers. `isAnother` means that its promise to itself has
 * been replaced.
 */
export function voteForOwn(self: ElectionState, own: Support, promise: PromiseId, isAnother: boolean): void {
  const { named: { bids, fresh }, context: { config } } = self;
  if (bids.size === 0) return;
  // `fresh` is empty in steady state, so nothing is scanned.
  const all = isAnother ? bids : fresh;
  for (const made of [...all]) {
    if (isGranted(self, made, config.address)) continue;
    if (voteForSelf(self, own, claimOf(made))) made.granted.set(config.address, promise);
    reviewBid(self, made);
  }
  countAll(self);
}

/**
 * Counts a voter's answer. `isAnother` means that its promise has been replaced, so its earlier votes are void and must
 * be claimed again. `promise` is undefined if the answer carries no valid promise.
 */
export function countAnswer(
  self: ElectionState,
  peer: Peer,
  votes: readonly Vote[],
  promise: PromiseId | undefined,
  isAnother: boolean,
): void {
  const { named } = self;
  if (named.bids.size === 0 && votes.length === 0) return;
  const { address } = peer;
  const touched = new Set<Bid>();
  if (isAnother) {
    for (const made of named.bids) {
      if (isGranted(self, made, address)) continue;
      owe(self, address, made);
      if (made.granted.has(address)) touched.add(made);
    }
  }
  for (const vote of votes) if (vote.election !== "") countVote(self, peer, promise, vote, touched);
  for (const made of touched) if (named.bids.has(made)) reviewBid(self, made);
  for (const lease of named.leases) {
    if (lease !== undefined && (touched.size > 0 || lease.voters.includes(address))) review(self, lease);
  }
}

function countVote(
  self: ElectionState,
  peer: Peer,
  promise: PromiseId | undefined,
  { election, term, refusal, limit }: Vote,
  touched: Set<Bid>,
): void {
  const made = self.named.contests.get(election)?.bid;
  if (made?.term !== term) {
    // Release the unused vote. There is none to release if this member never stood in the election.
    if (refusal === undefined && self.named.list.entries.has(election)) {
      const released = { election, term, successor: undefined, unanswered: false };
      self.named.surrendered.push({ released, told: new Set([peer]) });
    }
    return;
  }
  if (refusal === "future-term") return noteDistant(self, made, peer, limit);
  made.answered.add(peer.address);
  if (refusal === undefined) {
    if (promise === undefined) return;
    made.granted.set(peer.address, promise);
    self.named.owed.get(peer.address)?.delete(made);
    touched.add(made);
    return;
  }
  if (refusal === "forgotten" || refusal === "stale-term") learnTerm(self, election, limit);
  if (refusal === "too-many") {
    self.context.effects.push({
      kind: "mismatch",
      what: "too-many-elections",
      member: nameOf(peer),
      value: LIMITS.elections,
    });
  }
  if (!made.elected && (refusal === "forgotten" || refusal === "stale-term")) standHigher(self, made);
}

/** Records that the term is far ahead of a voter's clock, which reads `wall`. The other voters may still elect it. */
function noteDistant({ context }: ElectionState, made: Bid, peer: Peer, wall: number): void {
  made.refusedAt = wall;
  context.effects.push({ kind: "mismatch", what: "own-clock-ahead", member: nameOf(peer), value: context.wall - wall });
}

/** Records a term that a voter requires claims to exceed. */
function learnTerm(self: ElectionState, election: ElectionName, term: number): void {
  if (isAbsurd(self, term)) drop(self.context, "absurd-term");
  else noteNamedTerm(self, election, term);
}

/** Retries after a short delay. The next term will exceed the one that the voter has promised. */
function standHigher(self: ElectionState, made: Bid): void {
  const { now, config, random } = self.context;
  makeWay(self, made);
  made.contest.notBefore = now + config.interval * nextRandom(random);
}

/** Recounts all leases, because the voters may have changed. */
export function recount(self: ElectionState): void {
  const { named } = self;
  if (named.bids.size === 0) return;
  for (const made of named.bids) reviewBid(self, made);
  for (const { address } of self.membership.voters.items) {
    for (const made of named.bids) if (!isGranted(self, made, address)) owe(self, address, made);
  }
  countAll(self);
}

function countAll(self: ElectionState): void {
  for (const lease of self.named.leases) if (lease !== undefined) review(self, lease);
}

/** Recounts a lease. Its bids take or leave office accordingly. */
function review(self: ElectionState, lease: SharedLease): void {
  if (countLease(self, lease)) {
    for (const made of [...lease.newcomers]) {
      if (isOutdated(self, made)) abandon(self, made);
      else takeOffice(self, made, lease);
    }
    lease.newcomers.clear();
    return;
  }
  for (const made of [...lease.bids]) if (made.elected) vacate(self, made, "lease-expired", undefined);
}

/**
 * Finds the lease of a bid whose votes have changed. A lead moves or ends at once, because other threads read the view between
 * two effects: its old lease may be renewed next, or lose its slot.
 */
function reviewBid(self: ElectionState, made: Bid): void {
  leanAnew(self, made);
  const { lease, elected } = made;
  if (!elected) return;
  // Only a new lease is counted here. An older one may still have leads that are about to leave it.
  if (lease !== undefined && (lease.deadline > self.context.now || countLease(self, lease))) {
    tellLease(self, made, lease);
  } else vacate(self, made, "lease-expired", undefined);
}

/** Points the election's view at the lease that holds its deadline. */
function tellLease({ context: { effects } }: ElectionState, made: Bid, lease: SharedLease): void {
  if (made.told === lease) return;
  made.told = lease;
  const { slot, generation } = lease;
  effects.push({ kind: "lead", election: made.election, leading: true, term: made.term, slot, generation });
}

function takeOffice(self: ElectionState, made: Bid, lease: SharedLease): void {
  const { named, context: { config, effects } } = self;
  adjustWindow(self, made);
  made.elected = true;
  named.candidates -= 1;
  named.isDirty = true;
  tellLease(self, made, lease);
  effects.push({ kind: "elected", election: made.election, id: config.id, token: made.term });
  noteNamedTerm(self, made.election, made.term);
  updateEntry(self, made.contest);
  reviewLead(self, made.election);
  // A higher-ranked member may have missed its turn without ever being removed.
  scheduleRebalance(self);
}

/**
 * Steps down. Clears the view first, then notifies the voters and asks the successor to claim. `isLeaving` means that
 * this step also sends the leave message, which releases all votes for this member.
 */
export function vacate(
  self: ElectionState,
  made: Bid,
  reason: ResignReason,
  heir: Pick<Heir, "boot" | "chosen"> | undefined,
  isLeaving = false,
): void {
  const { contest, term, election } = made;
  const { context: { config, effects, now } } = self;
  effects.push(
    { kind: "lead", election, leading: false, term, slot: 0, generation: 0 },
    { kind: "resigned", election, id: config.id, token: term, reason },
  );
  end(self, made, heir, isLeaving);
  updateEntry(self, contest);
  reviewLead(self, election);
  if (heir === undefined) contest.notBefore = Math.max(contest.notBefore, now + config.interval);
  else contest.heir = { boot: heir.boot, released: { term, boot: config.boot }, until: now + config.interval };
}

/**
 * Abandons a bid that missed the quorum. Retries soon if rivals held the votes, and backs off exponentially otherwise.
 */
export function abandon(self: ElectionState, made: Bid): void {
  const { membership: { electorate }, context: { now, random } } = self;
  const { contest } = made;
  const answered = made.answered.size + (electorate.votes ? 1 : 0);
  const isAnswered = isQuorum(self, answered, answered);
  if (!isAnswered) adjustWindow(self, made);
  end(self, made, undefined, false);
  const wait = isAnswered ? RETRY * turnOf(self) : backoffAfter(self, contest.failures);
  if (!isAnswered) {
    contest.failures += 1;
    self.steadySince = undefined;
  }
  contest.notBefore = now + wait * (isAnswered ? nextRandom(random) : 0.5 + nextRandom(random) / 2);
}

/** Ends a candidacy without backoff. The member may stand again immediately. */
export function makeWay(self: ElectionState, made: Bid): void {
  if (!made.elected) end(self, made, undefined, false);
}

function end(
  self: ElectionState,
  made: Bid,
  heir: Pick<Heir, "boot" | "chosen"> | undefined,
  isLeaving: boolean,
): void {
  const { named, membership, context: { config } } = self;
  const { contest, election, term } = made;
  leave(self, made);
  named.bids.delete(made);
  named.fresh.delete(made);
  for (const bids of named.owed.values()) bids.delete(made);
  if (!made.elected) named.candidates -= 1;
  contest.bid = undefined;
  if (named.contests.get(election) === contest && contest.openSince !== undefined) named.open.add(contest);
  named.isDirty = true;
  release(self, config.boot, election, term);
  const ballot = ballotOf(self, election);
  if (!made.elected && ballot !== undefined) forgetDistantPromise(self, ballot, made.refusedAt ?? self.context.wall);
  if (isLeaving) return;
  const heard = new Set(made.claimed.keys());
  const next = heir === undefined ? undefined : membership.byBoot.get(heir.boot);
  if (next !== undefined) heard.add(next);
  const released = { election, term, successor: heir?.boot, unanswered: false };
  named.surrendered.push({ released: heir?.chosen ? { ...released, chosen: true } : released, told: heard });
}

/** Releases all terms given up in this step, in as few messages as possible. */
export function tellSurrendered(self: ElectionState): void {
  const { named } = self;
  if (named.surrendered.length === 0) return;
  const { surrendered } = named;
  named.surrendered = [];
  const peers = new Set(surrendered.flatMap(({ told }) => [...told]));
  for (const peer of peers) {
    sendReleases(self, peer, surrendered.filter(({ told }) => told.has(peer)).map(({ released }) => released));
  }
}

/** Ends the bids whose leases have expired. Runs before any input is processed. */
export function endLapsedLeases(self: ElectionState): void {
  const { named: { leases }, context: { now, wall } } = self;
  for (const lease of leases) {
    if (lease === undefined || lease.deadline === -Infinity) continue;
    if (now < lease.deadline && wall < lease.wallDeadline) continue;
    // If only the wall clock passed its deadline, the machine slept or its clock was set.
    const isOrdinary = now >= lease.deadline - WALL_GRAIN;
    for (const made of [...lease.bids]) {
      if (made.elected) vacate(self, made, isOrdinary ? "lease-expired" : "suspended", undefined);
      else makeWay(self, made);
    }
  }
}

/** Abandons bids that have timed out, or that are old enough to win after a newer term was forgotten. */
export function endExhausted(self: ElectionState): void {
  const { named, context: { now } } = self;
  if (named.candidates === 0) return;
  const patience = askingTime(self);
  for (const made of [...named.bids]) {
    if (!made.elected && (now >= made.startedAt + patience || isOutdated(self, made))) abandon(self, made);
  }
}

/** Returns when the next lease expires or pending bids must be checked for a timeout. */
export function nextBidDue({ named, context: { now, config } }: ElectionState): number {
  let due = Infinity;
  for (const lease of named.leases) {
    if (lease !== undefined && lease.deadline > now && lease.deadline < due) due = lease.deadline;
  }
  return named.candidates > 0 ? Math.min(due, now + config.interval) : due;
}

/** Whether a bid awaits votes, or the last request to all voters has not yet renewed every lease. */
export function awaitsAnswers({ named, asking, context: { config } }: ElectionState): boolean {
  if (named.candidates > 0) return true;
  const length = leaseLength(config.timeout, config.drift);
  return named.leases.some((lease) => lease !== undefined && lease.deadline < asking.askedAt + length);
}

/** Whether a voter owes an answer to the last full round, or votes for pending bids. */
export function owesAnswer(self: ElectionState, { address, voter }: Peer): boolean {
  const { named, asking } = self;
  if (!voter || named.bids.size === 0) return false;
  if (named.candidates > 0 && (named.owed.get(address)?.size ?? 0) > 0) return true;
  return (backingOf(self, address)?.sentAt.now ?? -Infinity) < asking.askedAt;
}

/** Returns this member's bid if it leads the election. */
export function leadIn({ named: { contests } }: ElectionState, election: ElectionName): Bid | undefined {
  const made = contests.get(election)?.bid;
  return made?.elected === true ? made : undefined;
}
