/**
 * Invariants of a single member's state. They must hold after every step, for any input.
 *
 * @module
 */

import { checkMembership } from "./membership_invariants.ts";
import { checkLease } from "./lease_invariants.ts";
import { checkWitness } from "./witness_invariants.ts";
import { LIMITS } from "../../../src/base/limits.ts";
import { mayLead } from "../../../src/core/election/eligibility.ts";
import { candidacyIn, type ElectionState, leadIn, namedCandidacies } from "../../../src/core/election/state.ts";
import { isVoteFor, stateIn } from "../../../src/core/lease/acceptor.ts";
import { leaseLength } from "../../../src/core/lease/length.ts";
import type { Candidacy } from "../../../src/core/lease/state.ts";
import { isInForce } from "../../../src/core/lease/support.ts";
import { votes } from "../../../src/core/membership/state.ts";
import { DEFAULT_ELECTION } from "../../../src/core/message/message.ts";
import type { MemberState } from "../../../src/core/state.ts";
import { BrokenInvariant, expect } from "../../../src/core/util/invariant.ts";

/** Throws a {@linkcode BrokenInvariant} that names the violated invariant. */
export function checkInvariants(state: MemberState): void {
  const { election, membership, context } = state;
  try {
    checkMembership(membership);
    checkLease(state.lease);
    if (state.witness !== undefined) checkWitness(state.witness);
    checkLeader(election);
    checkRest(election);
    checkNamed(election);
    for (const candidacy of state.lease.proposer.candidacies.values()) checkStanding(election, candidacy);
  } catch (error) {
    if (error instanceof BrokenInvariant) throw new BrokenInvariant(`${context.config.id}: ${error.message}`);
    throw error;
  }
}

function checkStanding(self: ElectionState, { election, term, elected, startedAt, granted }: Candidacy): void {
  const { lease, leader, context: { config, now } } = self;
  expect(elected ? !self.stalled : mayLead(self), "a stalled, closing, ineligible or delisted member does not stand");
  if (election !== DEFAULT_ELECTION) return expect(self.named.participations.has(election), "a candidate has entered");
  if (elected) {
    return expect(leader?.boot === config.boot && leader.term === term, "a leader knows itself as the leader");
  }
  expect(now < startedAt + leaseLength(config.timeout, config.drift), "a candidacy does not outlive a lease");
  const state = stateIn(lease, election);
  const isOwn = isVoteFor(state, config.boot, term) && isInForce(lease, state);
  // A member that just became a voter has not voted yet.
  expect(isOwn || !votes(self.membership) || !granted.has(config.address), "a candidate has its own vote");
}

function checkNamed(self: ElectionState): void {
  const { named } = self;
  if (named.participations.size === 0) return;
  const candidates = namedCandidacies(self).filter(({ elected }) => !elected).length;
  expect(candidates === named.candidates, "the count of candidacies is correct");
  for (const { peer, flights, claims } of self.windows.values()) {
    expect(flights.length <= LIMITS.requestParts, "the datagrams in flight are within their limit");
    expect([...claims.values()].every((each) => named.owed.get(peer.address)?.has(each)), "a queued claim is owed");
  }
  for (const [election, participation] of named.participations) {
    const isVacant = participation.vacantSince !== undefined;
    expect(named.leads.has(election) !== isVacant, "an election that nobody leads is vacant");
    const isOpen = isVacant && candidacyIn(self, election) === undefined;
    expect(named.open.has(participation) === isOpen, "a vacant election is open for a candidacy");
  }
}

function checkLeader(self: ElectionState): void {
  const { leader, announced, context: { config, now } } = self;
  const isTold = leader?.id === announced?.id && leader?.address === announced?.source &&
    leader?.term === announced?.token;
  expect(isTold, "the application knows the leader that this member knows");
  if (leader === undefined) return;
  expect(
    self.standsAt === undefined || candidacyIn(self) !== undefined,
    "a member that knows a leader does not wait to stand",
  );
  if (leader.boot === config.boot) {
    return expect(leadIn(self) !== undefined, "a member that follows itself is elected");
  }
  expect(leadIn(self) === undefined, "a leader follows no other member");
  const state = stateIn(self.lease, DEFAULT_ELECTION);
  const isPromised = isVoteFor(state, leader.boot, leader.term);
  expect(now < leader.until || (isPromised && isInForce(self.lease, state)), "a leader that is silent is forgotten");
  expect(
    leader.until <= now + config.timeout && leader.leaseEnd <= now + config.timeout,
    "a lease ends within one timeout",
  );
  expect(Number.isSafeInteger(leader.term) && leader.beat >= 0, "a leader's term is a number");
  const peer = self.membership.byBoot.get(leader.boot);
  const record = peer && self.records.get(peer);
  const isOver = record?.boot === leader.boot && record.endedTerm >= leader.term;
  expect(!isOver, "a leadership that is over is not followed");
}

function checkRest(self: ElectionState): void {
  const { windows, membership: { peers }, context: { now } } = self;
  if (self.deferred !== undefined) {
    const { claim: { term }, receivedAt } = self.deferred;
    expect(Number.isSafeInteger(term) && receivedAt <= now, "a deferred claim is intact");
  }
  for (const { flights } of windows.values()) {
    const ofDefault = flights.filter((each) => each.kind === "release" && each.message.terms[0]!.election === "");
    expect(ofDefault.length <= 1, "a peer has at most one pending release in the default election");
  }
  for (const peer of peers.values()) {
    const record = self.records.get(peer);
    if (record === undefined) continue;
    expect(record.endedTerm >= 0 && record.wasted >= 0, "a peer's ended term and wasted votes are not negative");
    expect(record.wastedAt <= now, "a peer's record has no future times");
    expect(record.asksSince <= now && record.askedAt <= now, "a peer's claims have no future times");
  }
}
