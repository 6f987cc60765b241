/**
 * The voter: gives its vote in an election to one candidate at a time. PaxosLease, arXiv:1209.4187.
 *
 * @module
 */

import type { MismatchKind } from "../effect.ts";
import { nameOf, type Peer } from "../membership/peer.ts";
import { ack, ping } from "../membership/sending.ts";
import { audience, electorateSize } from "../membership/state.ts";
import {
  type Boot,
  type Claim,
  DEFAULT_ELECTION,
  type ElectionName,
  type Refusal,
  type Request,
  type Vote,
} from "../message/message.ts";
import { LIMITS } from "../../base/limits.ts";
import { type Ballot, type Holder, isVoteFor, newBallot } from "./ballot.ts";
import { outranks } from "./rank.ts";
import { type ElectionState, isQuarantined, isWithholding, type PeerRecord, recordOf, type Support } from "./state.ts";
import { answerWith, holderOf, isInForce, support } from "./support.ts";
import { noteNamedTerm } from "./terms.ts";

/** Timeouts after which a wasted vote is forgiven. */
const FORGIVEN = 10;

/** Stands in for the ballot of an election that is new to this voter. */
const BLANK: Readonly<Ballot> = newBallot();

/** Whether this member's vote is available. */
export function isVoteFree(self: ElectionState): boolean {
  return !isWithholding(self) && !isInForce(self, self.ballot);
}

/**
 * With `"until-idle"`, ends the quarantine early once all other voters have reported to this boot that they are idle.
 * No lease can then rest on a forgotten vote, provided that voter lists never shrink. A member dropped from the list
 * could lead on forgotten votes while all remaining voters are idle.
 *
 * Ending early is never safe if non-voters can stand. Such a candidate may hold the forgotten vote and then collect
 * votes from peers that were idle when asked.
 *
 * With quorum "none", the member only waits until all voters are alive.
 */
export function reviewQuarantine(self: ElectionState): void {
  const { voting, context: { config, now }, membership: { electorate, voters } } = self;
  if (isQuarantined(self)) {
    const plain = config.quorum === "none";
    if (!plain && (config.quarantine !== "until-idle" || !electorate.isAll)) return;
    const others = voters.items;
    const ready = others.every((peer) => peer.alive && (plain || recordOf(self, peer).toldIdleAt >= peer.aliveSince));
    if (!ready || others.length < electorateSize(self.membership).all - (electorate.votes ? 1 : 0)) return;
    voting.quarantineUntil = now;
  } else if (voting.floorTerm > 0) {
    return;
  }
  voting.floorTerm = Math.max(self.seenTerm, 1);
  if (self.leader === undefined && electorate.votes) tellVoting(self);
}

/** Announces that this member can vote, ahead of the next heartbeat. A candidate may need only this vote. */
function tellVoting(self: ElectionState): void {
  for (const peer of audience(self.membership)) ping(self.membership, peer);
}

/** Returns this member's ballot for an election. */
export function ballotOf({ voting: { ballots } }: ElectionState, election: ElectionName): Ballot | undefined {
  return ballots.get(election);
}

/** A claim and its sender. */
export interface Voteless {
  readonly peer: Peer;
  readonly from: Boot;
  readonly claim: Claim;
  readonly lease: number;
}

/**
 * Returns the reason to refuse a request all support and votes regardless of its claims, or undefined if there is none.
 */
export function obstacleFor(self: ElectionState, peer: Peer, { lease }: Request): Refusal | undefined {
  if (!peer.configured || !self.membership.electorate.votes) return "not-a-voter";
  // Saved votes are not prolonged either: peers stop counting a delisted voter a timeout after it has ceased to vote.
  if (self.durability?.isFailing === true) return "quarantined";
  // The candidate's lease would outlast this voter's promise, or its quarantine after a restart.
  return lease > self.context.config.timeout ? "longer-lease" : undefined;
}

/** Answers a claim from the process `from`. A granted vote is backed by the support `known`. */
export function vote(self: ElectionState, peer: Peer, from: Boot, known: Support, claim: Claim): Vote {
  const refusal = refusalOf(self, peer, from, known, claim);
  if (refusal !== undefined) return answerTo(self, claim, refusal);
  promise(self, from, known, claim);
  if (claim.election === DEFAULT_ELECTION) {
    recordOf(self, peer).askedAt = -Infinity;
    if (claim.inOffice) self.voting.isUndecided = false;
  }
  return answerTo(self, claim, undefined);
}

/** Builds the answer to a claim, including any limit that the claim exceeded. */
export function answerTo(self: ElectionState, { election, term }: Claim, refusal: Refusal | undefined): Vote {
  return { election, term, refusal, limit: limitOf(self, election, refusal) };
}

function limitOf(self: ElectionState, election: ElectionName, refusal: Refusal | undefined): number {
  const { voting, context: { config, wall } } = self;
  switch (refusal) {
    case "longer-lease":
      return config.timeout;
    case "future-term":
      return wall;
    case "forgotten":
      return voting.forgottenTerm;
    case "stale-term":
      return Math.max(ballotOf(self, election)?.promisedTerm ?? 0, voting.floorTerm - 1);
    default:
      return 0;
  }
}

/** Reports a timeout mismatch between a voter and a candidate. */
export function tellTimeout({ context }: ElectionState, peer: Peer, what: MismatchKind, timeout: number): void {
  context.effects.push({ kind: "mismatch", what, member: nameOf(peer), value: timeout });
}

/**
 * Supports this process under the same rules as for peers. Returns undefined if this member is not a voter or
 * withholds its vote.
 */
export function supportSelf(self: ElectionState, sequence: number): Support | undefined {
  if (!self.membership.electorate.votes || isWithholding(self)) return undefined;
  return support(self, self.context.config.boot, { sequence, part: 0 });
}

/** Votes for this member under the same rules as for peers. Returns whether the vote was granted. */
export function voteForSelf(self: ElectionState, known: Support, claim: Claim): boolean {
  const { boot } = self.context.config;
  const ballot = ballotOf(self, claim.election);
  const isHeld = ballot !== undefined && ballot.holder?.boot !== boot && isInForce(self, ballot);
  if (isHeld && !isReleasedTo(self, ballot, claim)) return false;
  promise(self, boot, known, claim);
  return true;
}

/** Grants or renews this member's vote for the process `from`. */
function promise(self: ElectionState, from: Boot, known: Support, claim: Claim): void {
  const { election, term } = claim;
  const ballot = raisePromise(self, election, term);
  if (isVoteFor(ballot, from, term) && ballot.holder?.epoch === known.epoch) return;
  if (ballot === self.ballot) {
    reviewVote(self, true);
    self.voting.isUndecided = true;
  }
  requireSave(self, ballot, from, claim);
  setVote(self, ballot, holderOf(known, from, known.epoch), term);
}

/** Raises the promised term of an election to `term`, and returns its ballot. */
function raisePromise(self: ElectionState, election: ElectionName, term: number): Ballot {
  const ballot = ballotOf(self, election) ?? addBallot(self, election);
  ballot.promisedTerm = Math.max(ballot.promisedTerm, term);
  return ballot;
}

/** Ensures that a new vote is saved before it counts. A vote that is in force was saved when it was first given. */
function requireSave(self: ElectionState, ballot: Ballot, from: Boot, { term, inOffice }: Claim): void {
  const { durability, context: { config } } = self;
  if (durability === undefined || (from === config.boot && !inOffice)) return;
  if (isVoteFor(ballot, from, term) && isInForce(self, ballot)) return;
  durability.term = Math.max(durability.term, term);
  durability.isUrgent = true;
}

/** Puts back a vote that was given before a restart. Its outcome is unknown, so it never counts as wasted. */
export function restoreVote(self: ElectionState, election: ElectionName, holder: Holder, term: number): void {
  setVote(self, raisePromise(self, election, term), holder, term);
}

/** Sets or clears a ballot's vote, and updates the number of elections in which each process holds a vote. */
function setVote(self: ElectionState, ballot: Ballot, holder: Holder | undefined, term = 0): void {
  const { durability, voting: { supports } } = self;
  const before = ballot.holder && supports.get(ballot.holder.boot);
  if (before !== undefined) before.elections -= 1;
  ballot.holder = holder;
  ballot.term = term;
  ballot.contestedAt = undefined;
  if (durability !== undefined) durability.isStale = true;
  const after = holder && supports.get(holder.boot);
  if (after !== undefined) after.elections += 1;
}

/** Adds a ballot for an election that is new to this voter. */
function addBallot(self: ElectionState, election: ElectionName): Ballot {
  if (isCrowded(self)) forget(self);
  const ballot = newBallot();
  self.voting.ballots.set(election, ballot);
  return ballot;
}

/**
 * Discards the ballots of named elections with no vote in force. Their promised terms collapse into `forgottenTerm`, up
 * to which nothing is granted. Ballots with terms above the local wall clock stay, because collapsing them would lock
 * out new candidates.
 */
function forget(self: ElectionState): void {
  const { voting, ballot: kept, context: { wall } } = self;
  for (const [election, ballot] of voting.ballots) {
    if (ballot === kept || isInForce(self, ballot) || ballot.promisedTerm > wall) continue;
    voting.forgottenTerm = Math.max(voting.forgottenTerm, ballot.promisedTerm);
    setVote(self, ballot, undefined);
    voting.ballots.delete(election);
  }
}

/** Records a wasted vote against its holder if the vote expired or is being replaced without having elected it. */
export function reviewVote(self: ElectionState, isReplaced: boolean): void {
  const { ballot: { holder }, voting, membership: { byBoot } } = self;
  if (holder === undefined || !voting.isUndecided) return;
  if (!isReplaced && isInForce(self, self.ballot)) return;
  voting.isUndecided = false;
  const peer = byBoot.get(holder.boot);
  if (peer !== undefined) noteWaste(self, recordOf(self, peer));
}

/** Counts a wasted vote against a process. Old ones are forgiven. */
export function noteWaste({ context: { now, config } }: ElectionState, record: PeerRecord): void {
  if (now - record.wastedAt > FORGIVEN * config.timeout) record.wasted = 0;
  record.wasted += 1;
  record.wastedAt = now;
}

/** Records that a process is waiting for this member's vote, regardless of the current holder. */
function noteAsking({ context: { now, config } }: ElectionState, record: PeerRecord): void {
  if (now - record.askedAt > config.timeout) record.asksSince = now;
  record.askedAt = now;
}

/** Whether the process has wasted votes recently. */
function isWasteful({ context: { now, config } }: ElectionState, { wasted, wastedAt }: PeerRecord): boolean {
  return wasted > 0 && now - wastedAt <= FORGIVEN * config.timeout;
}

/**
 * Whether the candidate must let others go first. A candidate that wasted votes must keep asking until its rivals have
 * had time to ask too. The wait doubles with each wasted vote, up to one timeout.
 */
function comesLater(self: ElectionState, record: PeerRecord): boolean {
  const { context: { now, config } } = self;
  if (!isWasteful(self, record)) return false;
  return now - record.asksSince < Math.min(2 ** (record.wasted - 1) * config.interval, config.timeout);
}

function refusalOf(self: ElectionState, peer: Peer, from: Boot, known: Support, claim: Claim): Refusal | undefined {
  const { voting, voting: { floorTerm } } = self;
  const { term, inOffice } = claim;
  if (isQuarantined(self)) return "quarantined";
  const record = recordOf(self, peer);
  const isDefault = claim.election === DEFAULT_ELECTION;
  if (isDefault) noteAsking(self, record);
  const ballot = ballotOf(self, claim.election) ?? BLANK;
  const { holder, promisedTerm } = ballot;
  if (ballot.endedBy === from && term <= ballot.endedTerm) return "stale-term";
  const isHeld = isInForce(self, ballot);
  if (isHeld && isVoteFor(ballot, from, term)) return undefined;
  if (isHeld && holder?.boot !== from && !isReleasedTo(self, ballot, claim)) {
    return isDefault && !inOffice && term <= promisedTerm && isInTheWay(self, peer, claim) ? "stale-term" : "held";
  }
  if (!isDefault && holder?.boot !== from && known.elections >= LIMITS.elections) return "too-many";
  if (holder?.boot === from && term < ballot.term) return "stale-term";
  // Grant again to the holder of a lease for this term. No other candidate can have been elected since.
  if (inOffice) return undefined;
  if (term <= promisedTerm || term < floorTerm) return "stale-term";
  if (term <= voting.forgottenTerm) return "forgotten";
  return isDefault && claim.succeeds === undefined && comesLater(self, record) ? "held" : undefined;
}

/**
 * Whether a rival with an outdated term should give up. Two candidates that wait for each other's vote would block until
 * they time out. This applies to a rival that wasted votes, and to the heavier of two successors, which never yields.
 */
function isInTheWay(self: ElectionState, rival: Peer, { succeeds }: Claim): boolean {
  const { candidacy, context: { config } } = self;
  if (candidacy?.elected !== false) return false;
  const bothSucceed = succeeds !== undefined && candidacy.succeeds !== undefined;
  return isWasteful(self, recordOf(self, rival)) || (bothSucceed && outranks(rival, config));
}

/** Records that this member stands with `term`, whether or not it votes. It grants no lower term from now on. */
export function noteStood(self: ElectionState, election: ElectionName, term: number): void {
  raisePromise(self, election, term);
}

/** Records that a process released a term, so that late claims for it are refused. */
export function noteEnd(self: ElectionState, from: Boot, election: ElectionName, term: number): void {
  if (election === DEFAULT_ELECTION) self.seenTerm = Math.max(self.seenTerm, term);
  else noteNamedTerm(self, election, term);
  const ballot = ballotOf(self, election) ?? (isCrowded(self) ? undefined : addBallot(self, election));
  if (ballot === undefined) return;
  ballot.promisedTerm = Math.max(ballot.promisedTerm, term);
  if (ballot.endedBy === from && ballot.endedTerm >= term) return;
  ballot.endedBy = from;
  ballot.endedTerm = term;
}

/** Whether the ballot table has no room for a new election. */
function isCrowded({ voting: { ballots } }: ElectionState): boolean {
  return ballots.size >= LIMITS.elections;
}

/** Releases a vote. Only its holder can do so. */
export function release(self: ElectionState, from: Boot, election: ElectionName, term: number): void {
  const ballot = ballotOf(self, election);
  if (ballot === undefined) return;
  if (ballot.holder?.boot === from && ballot.term <= term) setVote(self, ballot, undefined);
  const { voting, voting: { deferred } } = self;
  if (ballot === self.ballot && deferred?.boot === from && deferred.claim.term <= term) voting.deferred = undefined;
}

/** Stores a claim that may be granted soon. Prefers the heavier candidate, then the newer claim. */
export function deferClaim(self: ElectionState, peer: Peer, from: Boot, claim: Claim, nonce: number): void {
  // A candidate in a named election retries soon enough.
  if (claim.election !== DEFAULT_ELECTION) return;
  const { voting, voting: { deferred } } = self;
  const kept = deferred === undefined ? undefined : self.membership.byBoot.get(deferred.boot);
  const fresh = deferred !== undefined && self.context.now - deferred.receivedAt <= self.context.config.interval;
  if (fresh && kept !== undefined && kept !== peer && outranks(kept, peer)) return;
  // Copy the claim, because the next packet overwrites it.
  const { succeeds } = claim;
  const copy = { ...claim, succeeds: succeeds && { ...succeeds } };
  voting.deferred = { address: peer.address, boot: from, claim: copy, nonce, receivedAt: self.context.now };
}

/**
 * Grants the deferred claim when the vote has become free. A claim older than an interval is dropped instead: its
 * candidate has sent a newer one, or has given up.
 */
export function reviewDeferred(self: ElectionState): void {
  const { voting, voting: { deferred } } = self;
  if (deferred === undefined) return;
  const peer = self.membership.peers.get(deferred.address);
  const known = voting.supports.get(deferred.boot);
  const stale = self.context.now - deferred.receivedAt > self.context.config.interval;
  if (stale || peer === undefined || known === undefined || self.context.now >= known.expiresAt) {
    voting.deferred = undefined;
  } else if (isVoteFree(self) && self.candidacy === undefined) {
    voting.deferred = undefined;
    // The lease that the candidate held when it sent the claim may have ended.
    const answer = vote(self, peer, deferred.boot, known, { ...deferred.claim, inOffice: false });
    ack(self.membership, peer, deferred.boot, deferred.nonce).answer = answerWith(self, known, [answer]);
  }
}

/** Whether the claim succeeds the term that holds the vote. False if this member itself still holds that term. */
function isReleasedTo(
  { candidacy, named, context: { config } }: ElectionState,
  { holder, term }: Ballot,
  { election, succeeds }: Claim,
): boolean {
  if (succeeds === undefined || succeeds.term !== term || succeeds.boot !== holder?.boot) return false;
  const own = election === DEFAULT_ELECTION ? candidacy : named.contests.get(election)?.bid;
  return holder?.boot !== config.boot || own?.term !== term;
}
