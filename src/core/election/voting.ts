/**
 * A voter's policy: to whom it yields, whom it lets wait, and when it answers. It can refuse or delay a vote, and only
 * the kernel grants one.
 *
 * @module
 */

import { drop } from "../drop.ts";
import {
  answerWith,
  barTo,
  deferredClaim,
  isInForce,
  isQuarantined,
  isWithholding,
  leave,
  type PeerClaim,
  refusalTo,
  stateIn,
  supportRequest,
  vote,
} from "../lease/mod.ts";
import { nameOf, type Peer } from "../membership/peer.ts";
import { ack } from "../membership/sending.ts";
import { mayClaim } from "../membership/state.ts";
import { votersApart } from "../membership/voter_lists.ts";
import { NO_VOTES } from "../message/blank.ts";
import {
  type Answer,
  type Boot,
  type Claim,
  DEFAULT_ELECTION,
  type Refusal,
  type Request,
  type Status,
  type Vote,
} from "../message/message.ts";
import { stepBack } from "./candidacy.ts";
import { objectsTo } from "./finishing.ts";
import { precedesSelf } from "./named/rank.ts";
import { outranks } from "./rank.ts";
import { remindHolders } from "./reminders.ts";
import { candidacyIn, type ElectionState, recordOf } from "./state.ts";
import { comesLater, isWasteful, noteAsking } from "./wasted_votes.ts";

/** The sender of a request. */
export interface Asker {
  readonly peer: Peer;
  readonly from: Boot;
  readonly nonce: number;
  /** Undefined if the request does not ride on a ping. */
  readonly status: Status | undefined;
}

const NO_CLAIM: Claim = { election: DEFAULT_ELECTION, term: 0, succeeds: undefined, inOffice: false };

/** Whether this member's vote in the default election is available. */
export function isVoteFree({ lease }: ElectionState): boolean {
  return !isWithholding(lease) && !isInForce(lease, stateIn(lease, DEFAULT_ELECTION));
}

/** Handles a request. Duplicate and superseded requests get no answer. */
export function takeRequest(self: ElectionState, request: Request, asker: Asker): Answer | undefined {
  const { peer, from } = asker;
  if (!self.context.voters.kind.hasVotes) return undefined;
  const outcome = mayClaim(self.membership, peer) ? supportRequest(self.lease) : "not-a-voter";
  if (typeof outcome !== "object") return outcome && refuseAll(self, peer, request, outcome);
  const votes = outcome.length === 0 ? NO_VOTES : outcome.map((claim) => takeClaim(self, claim, asker));
  if (votes.length > 0) {
    remindHolders(
      self,
      votes.flatMap(({ election, refusal }) => refusal === "held" ? election : []),
    );
  }
  if (peer.boot === from) recordOf(self, peer).awaitsAnswer = !request.urgent;
  return answerWith(self.lease, from, votes);
}

function refuseAll({ lease, context }: ElectionState, peer: Peer, request: Request, refusal: Refusal): Answer {
  let { claims } = request;
  if (refusal === "longer-lease") {
    context.effects.push({ kind: "mismatch", what: "longer-timeout", member: nameOf(peer), value: request.lease });
    // The refusal of a claim carries this voter's timeout. A leader that only renews its lease sends no claim, so it
    // gets the refusal of an empty one.
    if (claims.length === 0) claims = [NO_CLAIM];
  }
  return answerWith(lease, undefined, claims.map((claim) => refusalTo(lease, claim, refusal)));
}

function takeClaim(self: ElectionState, claim: PeerClaim, asker: Asker): Vote {
  const { lease } = self;
  const { peer, nonce, status } = asker;
  const { election, term, inOffice } = claim;
  const bar = findBar(self, peer, claim);
  if (bar !== undefined) return refusalTo(lease, claim, bar);
  const own = candidacyIn(self, election);
  // This member gives up its own candidacy only for a claim that it could then grant. Otherwise both would fail.
  const isWorthIt = own?.elected === false && (inOffice || term > stateIn(lease, election).promisedTerm);
  if (isWorthIt && prevails(self, claim, asker)) stepBack(self, own);
  if (election !== DEFAULT_ELECTION) return vote(lease, claim, objectsTo(self, claim, peer) ? "held" : undefined);
  const answer = voteByDefault(self, peer, claim);
  const isLater = answer.refusal === "held" || answer.refusal === "quarantined";
  if (isLater && status !== undefined) deferClaim(self, peer, claim, nonce);
  return answer;
}

/**
 * Returns the reason to refuse a claim whoever holds the vote, or undefined if there is none. If the reason is a wrong
 * clock or a differing list of voters, it also reports that.
 */
function findBar(self: ElectionState, peer: Peer, claim: Claim): Refusal | undefined {
  const { lease, membership, context: { effects, wall } } = self;
  const bar = barTo(lease, peer.address, claim);
  if (bar === "future-term") {
    drop(self.context, "absurd-term");
    effects.push({ kind: "mismatch", what: "clock-ahead", member: nameOf(peer), value: claim.term - wall });
  }
  if (bar !== undefined || claim.inOffice) return bar;
  // If the candidate's list of voters differs from this member's by more than one voter, majorities of the two lists
  // need not overlap, and each could elect a leader.
  const value = votersApart(membership, peer);
  if (value <= 1) return undefined;
  effects.push({ kind: "mismatch", what: "other-voters", member: nameOf(peer), value });
  return "not-a-voter";
}

/** Whether this member's own candidacy should yield to the claim. */
function prevails(self: ElectionState, { election, inOffice }: Claim, { peer, status }: Asker): boolean {
  if (election !== DEFAULT_ELECTION) return inOffice || precedesSelf(self, election, peer) === true;
  return status !== undefined && (status.leading !== undefined || outranks(status, self.context.config));
}

/** Votes in the default election, where candidates that have wasted votes let others go first. */
function voteByDefault(self: ElectionState, peer: Peer, claim: PeerClaim): Vote {
  const { lease } = self;
  const { term, inOffice, succeeds } = claim;
  const record = recordOf(self, peer);
  if (!isQuarantined(lease)) noteAsking(self, record);
  const objection = succeeds === undefined && comesLater(self, record) ? "held" : undefined;
  const answer = vote(lease, claim, objection);
  if (answer.refusal === undefined) {
    record.askedAt = -Infinity;
    if (inOffice) self.isUndecided = false;
  }
  const isOld = answer.refusal === "held" && !inOffice && term <= stateIn(lease, DEFAULT_ELECTION).promisedTerm;
  return isOld && isInTheWay(self, peer, claim) ? refusalTo(lease, claim, "stale-term") : answer;
}

/**
 * Whether to tell a rival that its term is outdated, so that it gives up instead of waiting for this member's vote. Two
 * candidates that wait for each other's vote would block until they time out. A rival is told if it has wasted votes,
 * or if both are successors and the rival is the heavier, because the heavier candidate never gives way by itself.
 */
function isInTheWay(self: ElectionState, rival: Peer, { succeeds }: Claim): boolean {
  const own = candidacyIn(self);
  if (own?.elected !== false) return false;
  const bothSucceed = succeeds !== undefined && own.succeeds !== undefined;
  return isWasteful(self, recordOf(self, rival)) || (bothSucceed && outranks(rival, self.context.config));
}

/** Stores a claim that may be granted soon. Prefers the heavier candidate, then the newer claim. */
function deferClaim(self: ElectionState, peer: Peer, claim: PeerClaim, nonce: number): void {
  const { deferred, membership, context: { now, config } } = self;
  const isFresh = deferred !== undefined && now - deferred.receivedAt <= config.interval;
  const kept = isFresh ? membership.byBoot.get(deferred.claim.boot) : undefined;
  if (kept !== undefined && kept !== peer && outranks(kept, peer)) return;
  self.deferred = { claim: deferredClaim(claim), nonce, receivedAt: now };
}

/**
 * Answers the deferred claim when the vote has become free. A claim older than an interval is dropped instead: its
 * candidate has sent a newer one, or has given up.
 */
export function reviewDeferred(self: ElectionState): void {
  const { lease, membership, deferred, context: { now, config } } = self;
  if (deferred === undefined) return;
  const { address, boot } = deferred.claim;
  const peer = membership.peers.get(address);
  const known = lease.acceptor.supports.get(boot);
  if (
    now - deferred.receivedAt > config.interval || peer === undefined || known === undefined || now >= known.expiresAt
  ) {
    self.deferred = undefined;
  } else if (isVoteFree(self) && candidacyIn(self) === undefined) {
    self.deferred = undefined;
    const answer = voteByDefault(self, peer, deferred.claim);
    ack(membership, peer, boot, deferred.nonce).answer = answerWith(lease, boot, [answer]);
  }
}

/** Leaves an answer to the next heartbeat if it only renews support. Returns whether it did. */
export function deferAnswer(self: ElectionState, peer: Peer, { epoch, votes }: Answer): boolean {
  if (self.lease.acceptor.supports.get(peer.boot)?.epoch !== epoch || votes.length > 0) return false;
  recordOf(self, peer).awaitsAnswer = true;
  return true;
}

/** Returns the answer that was left for the next heartbeat to this peer, if any, and marks it as sent. */
export function owedAnswer(self: ElectionState, peer: Peer): Answer | undefined {
  const record = recordOf(self, peer);
  if (!record.awaitsAnswer) return undefined;
  record.awaitsAnswer = false;
  return answerWith(self.lease, peer.boot, NO_VOTES);
}

/** Gives no more votes, because this member leaves. Returns whether none of its votes is in force. */
export function endVoting(self: ElectionState): boolean {
  self.deferred = undefined;
  return leave(self.lease);
}
