/**
 * The acceptor: in each election, it gives its vote to one candidate at a time. A candidate asks for a vote with a
 * claim. The vote is in force as long as the acceptor's support of that candidate, a promise that each request renews
 * (see `support.ts`).
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import {
  type Answer,
  type Boot,
  type Claim,
  DEFAULT_ELECTION,
  type ElectionName,
  type Refusal,
  type Vote,
} from "../message/message.ts";
import type { Fields } from "../util/access.ts";
import { expect } from "../util/invariant.ts";
import { evictOldest } from "../util/small_set.ts";
import { isDelisted, mayAnswer, mayVote, type Process } from "../voters/mod.ts";
import {
  type AcceptorState,
  type Holder,
  isWithholding,
  type LeaseState,
  newAcceptorState,
  NO_PEER_CLAIMS,
  type PeerClaim,
  type Support,
} from "./state.ts";
import { holderOf, isInForce, support } from "./support.ts";
import { isAbsurd, noteTerm } from "./terms.ts";

/** Stands in for an election that is new to this voter. */
const BLANK: Readonly<AcceptorState> = newAcceptorState();

/** Returns what this voter remembers of an election. */
export function stateIn({ acceptor }: LeaseState, election: ElectionName): Readonly<AcceptorState> {
  return acceptor.states.get(election) ?? BLANK;
}

/** Whether the latest vote went to this term of the process `boot`. It may have expired since. */
export function isVoteFor(state: AcceptorState, boot: Boot, term: number): boolean {
  return state.holder?.boot === boot && state.term === term;
}

/** Returns a reason to refuse a claim that applies no matter who has the vote, if there is one. */
export function barTo(self: LeaseState, address: string, { term, inOffice }: Claim): Refusal | undefined {
  if (isAbsurd(self, term)) return "future-term";
  // A delisted member may have an old list, whose quorum need not overlap with that of the new one.
  return !inOffice && isDelisted(self.context.voters, address) ? "not-a-voter" : undefined;
}

/**
 * Gives or renews the support that this step's message requests. Returns the claims that may be answered, the reason to
 * refuse them all, or undefined for a request that gets no answer.
 */
export function supportRequest(self: LeaseState): readonly PeerClaim[] | Refusal | undefined {
  const { received, received: { boot, message } } = self;
  if (message?.kind !== "ping" && message?.kind !== "claims") return undefined;
  const { request, witness } = message;
  if (request === undefined || !mayAnswer(self.context.voters, witness)) return undefined;
  const known = support(self, boot, request);
  if (typeof known !== "object") return known;
  self.acceptor.claims = request.claims.length === 0 ? NO_PEER_CLAIMS : copyClaims(received, request.claims);
  return self.acceptor.claims;
}

/** Copies the claims of a packet, because the next packet overwrites the originals. */
function copyClaims({ address, boot }: Process, claims: readonly Claim[]): PeerClaim[] {
  return claims.map(({ election, term, succeeds, inOffice }): Fields<PeerClaim> => (
    { address, boot, election, term, succeeds: succeeds && { ...succeeds }, inOffice }
  )) as PeerClaim[];
}

/**
 * Returns a copy of a claim for answering later. The copy does not say that its sender leads, because that lease may
 * end before the answer.
 */
export function deferredClaim(claim: PeerClaim): PeerClaim {
  return { ...claim, inOffice: false } as PeerClaim;
}

/**
 * Answers a claim of a peer that has support, at once or later. `objection` is the caller's reason to refuse a new vote
 * even if that vote would be safe.
 */
export function vote(self: LeaseState, claimed: PeerClaim, objection?: Refusal): Vote {
  const { acceptor, context: { now, voters, config } } = self;
  const { address, boot } = claimed;
  const known = acceptor.supports.get(boot);
  expect(boot !== config.boot && now < (known?.expiresAt ?? now), "a peer's vote rests on its support");
  const claim = claimed.inOffice && !acceptor.claims.includes(claimed) ? deferredClaim(claimed) : claimed;
  const bar = self.hasLeft || !mayVote(voters) ? "not-a-voter" : barTo(self, address, claim);
  if (bar !== undefined) return answerTo(self, claim, bar);
  noteTerm(self, claim.election, claim.term);
  const refusal = refusalOf(self, boot, known!, claim, objection);
  if (refusal === undefined) grant(self, boot, known!, claim);
  return answerTo(self, claim, refusal);
}

/**
 * Builds the answer to the process `to`, and leaves out any granted vote that the process does not hold under its
 * present support. If `to` is undefined, the answer promises nothing.
 */
export function answerWith(self: LeaseState, to: Boot | undefined, votes: readonly Vote[]): Answer {
  const known = to === undefined ? undefined : self.acceptor.supports.get(to);
  const answer = self.context.pool.answer();
  void ({
    sequence: answer.sequence = known?.promisedBy ?? 0,
    epoch: answer.epoch = known?.epoch ?? 0,
    votes: answer.votes = votes.length === 0 ? votes : trueVotes(self, to, known, votes),
  } satisfies Answer);
  return answer;
}

function trueVotes(self: LeaseState, to: Boot | undefined, known: Support | undefined, votes: readonly Vote[]): Vote[] {
  return votes.filter(({ election, term, refusal }) => {
    if (refusal !== undefined) return true;
    const state = stateIn(self, election);
    // After a failed save, a vote may exist only in memory.
    return self.durability?.isFailing !== true && (isVoteFor(state, to!, term) && state.holder?.epoch === known?.epoch);
  });
}

function refusalOf(
  self: LeaseState,
  from: Boot,
  known: Support,
  claim: Claim,
  objection?: Refusal,
): Refusal | undefined {
  const { floorTerm, forgottenTerm } = self.acceptor;
  const { election, term, inOffice } = claim;
  if (isWithholding(self)) return "quarantined";
  const state = stateIn(self, election);
  const isHolder = state.holder?.boot === from;
  if (state.endedBy === from && term <= state.endedTerm) return "stale-term";
  if (isVoteFor(state, from, term) && isInForce(self, state)) return undefined;
  if (isHeldAgainst(self, from, claim)) return "held";
  if (election !== DEFAULT_ELECTION && !isHolder && known.elections >= LIMITS.elections) return "too-many";
  if (isHolder && term < state.term) return "stale-term";
  // The claimant holds a lease for this term, so no other candidate can have been elected since.
  if (inOffice) return undefined;
  if (term <= state.promisedTerm || term < floorTerm) return "stale-term";
  return term <= forgottenTerm ? "forgotten" : objection;
}

/**
 * Votes for this member's own candidacy, unless a peer has the vote or a higher term has been promised. A leader
 * regains a free vote whatever was promised. Returns whether it voted.
 */
export function voteForSelf(self: LeaseState, known: Support, claim: Claim): boolean {
  const { boot } = self.context.config;
  if (isHeldAgainst(self, boot, claim)) return false;
  if (!claim.inOffice && claim.term < stateIn(self, claim.election).promisedTerm) return false;
  grant(self, boot, known, claim);
  return true;
}

/** Whether another process has a vote in force, which it has not released to this claim. */
function isHeldAgainst(self: LeaseState, from: Boot, claim: Claim): boolean {
  const state = stateIn(self, claim.election);
  return state.holder?.boot !== from && isInForce(self, state) && !isReleasedTo(self, state, claim);
}

/**
 * Whether the claim comes from the successor that the vote's holder has named. The vote may then move at once, because
 * a leader names a successor only after its lead has ended.
 */
function isReleasedTo(self: LeaseState, { holder, term }: AcceptorState, { election, succeeds }: Claim): boolean {
  if (succeeds === undefined || succeeds.term !== term || succeeds.boot !== holder?.boot) return false;
  return holder.boot !== self.context.config.boot || self.proposer.candidacies.get(election)?.term !== term;
}

function grant(self: LeaseState, from: Boot, known: Support, claim: Claim): void {
  const { election, term } = claim;
  expect(!isWithholding(self) && !isHeldAgainst(self, from, claim), "a voter backs one candidate at a time");
  const state = raisePromise(self, election, term);
  if (isVoteFor(state, from, term) && state.holder?.epoch === known.epoch) return;
  const replaced = state.holder;
  requireSave(self, state, from, claim);
  setVote(self, state, holderOf(known, from, known.epoch), term);
  self.observer.voted(election, replaced);
}

/** Ensures that a new vote is saved before it counts. A vote that is in force was saved when it was first given. */
function requireSave(self: LeaseState, state: AcceptorState, from: Boot, { term, inOffice }: Claim): void {
  const { durability, context: { config } } = self;
  if (durability === undefined || (from === config.boot && !inOffice)) return;
  if (isVoteFor(state, from, term) && isInForce(self, state)) return;
  durability.term = Math.max(durability.term, term);
  durability.isUrgent = true;
}

/**
 * Builds the refusal of a claim, with the limit that it exceeded. Unlike `answerTo`, it cannot build a granted vote,
 * and so is safe to export.
 */
export function refusalTo(self: LeaseState, claim: Claim, refusal: Refusal): Vote {
  return answerTo(self, claim, refusal);
}

function answerTo(self: LeaseState, { election, term }: Claim, refusal: Refusal | undefined): Vote {
  const { acceptor, context: { config, wall } } = self;
  let limit = 0;
  if (refusal === "longer-lease") limit = config.timeout;
  if (refusal === "future-term") limit = wall;
  if (refusal === "forgotten") limit = acceptor.forgottenTerm;
  if (refusal === "stale-term") limit = Math.max(stateIn(self, election).promisedTerm, acceptor.floorTerm - 1);
  return { election, term, refusal, limit };
}

/** Frees the vote if the process `from` has it for `term` or an earlier one. */
export function release(self: LeaseState, from: Boot, election: ElectionName, term: number): void {
  const state = stateIn(self, election);
  if (state.holder?.boot === from && state.term <= term) setVote(self, state, undefined);
}

/**
 * Frees the vote for the term at `index` of the release received in this step. Returns false if there is no such term,
 * or it is implausibly high.
 */
export function freeReleased(self: LeaseState, index: number): boolean {
  const { boot: from, message } = self.received;
  const released = message?.kind === "release" ? message.terms[index] : undefined;
  if (released === undefined) return false;
  const { election, term, successor } = released;
  if (isAbsurd(self, term)) return false;
  release(self, from, election, term);
  noteEnd(self, from, election, term);
  if (successor === self.context.config.boot) {
    self.proposer.inherited.set(election, { boot: from, term });
    evictOldest(self.proposer.inherited, LIMITS.elections);
  }
  return true;
}

/** Records that a peer has released a term, so that late claims for it are refused. */
function noteEnd(self: LeaseState, from: Boot, election: ElectionName, term: number): void {
  noteTerm(self, election, term);
  const { states } = self.acceptor;
  if (!states.has(election) && states.size >= LIMITS.elections) return;
  const state = raisePromise(self, election, term);
  if (state.endedBy === from && state.endedTerm >= term) return;
  state.endedBy = from;
  state.endedTerm = term;
}

/** Grants no new vote up to `term` from now on. Returns the election's state. */
export function raisePromise(self: LeaseState, election: ElectionName, term: number): AcceptorState {
  const { states } = self.acceptor;
  let state = states.get(election);
  if (state === undefined) {
    if (states.size >= LIMITS.elections) forget(self);
    states.set(election, state = newAcceptorState());
  }
  state.promisedTerm = Math.max(state.promisedTerm, term);
  return state;
}

/** Records that the vote blocks a claim now. */
export function noteContested({ acceptor, context }: LeaseState, election: ElectionName): void {
  const state = acceptor.states.get(election);
  if (state !== undefined) state.contestedAt = context.now;
}

/** Puts back a vote that was given before a restart. */
export function restoreVote(self: LeaseState, election: ElectionName, holder: Holder, term: number): void {
  setVote(self, raisePromise(self, election, term), holder, term);
}

function setVote(self: LeaseState, state: AcceptorState, holder: Holder | undefined, term = 0): void {
  const { durability, acceptor: { supports } } = self;
  const before = state.holder && supports.get(state.holder.boot);
  if (before !== undefined) before.elections -= 1;
  state.holder = holder;
  state.term = term;
  state.contestedAt = undefined;
  if (durability !== undefined) durability.isStale = true;
  const after = holder && supports.get(holder.boot);
  if (after !== undefined) after.elections += 1;
}

/**
 * Forgets the named elections with no vote in force, and keeps their highest promised term as a bound for all
 * elections. An election whose term is ahead of the wall clock is not forgotten, because that bound would lock out the
 * candidates of all the others.
 */
function forget(self: LeaseState): void {
  const { acceptor, context: { wall } } = self;
  for (const [election, state] of acceptor.states) {
    if (election === DEFAULT_ELECTION || isInForce(self, state) || state.promisedTerm > wall) continue;
    acceptor.forgottenTerm = Math.max(acceptor.forgottenTerm, state.promisedTerm);
    setVote(self, state, undefined);
    acceptor.states.delete(election);
  }
}
