/**
 * Invariants of a single member's state. They must hold after every step, for any input.
 *
 * @module
 */

import { mayLead } from "../../../src/core/election/eligibility.ts";
import type { MemberState } from "../../../src/core/step.ts";
import { isVoteFor } from "../../../src/core/election/ballot.ts";
import { leaseFrom, leaseLength, quorumOf, type SendTime } from "../../../src/core/election/lease.ts";
import type { Candidacy, ElectionState } from "../../../src/core/election/state.ts";
import { isInForce } from "../../../src/core/election/support.ts";
import type { Peer } from "../../../src/core/membership/peer.ts";
import { electorateSize } from "../../../src/core/membership/state.ts";
import { LIMITS } from "../../../src/base/limits.ts";
import { checkMembership } from "./membership_invariants.ts";
import { checkNamed } from "./named_invariants.ts";
import { BrokenInvariant, expect } from "./broken_invariant.ts";

/** Throws a {@linkcode BrokenInvariant} that names the violated invariant. */
export function checkInvariants(state: MemberState): void {
  const { election, membership, context } = state;
  try {
    checkMembership(membership);
    checkBallot(election);
    checkLeader(election);
    checkRest(election);
    checkNamed(election);
    if (election.candidacy !== undefined) checkCandidacy(election, election.candidacy);
  } catch (error) {
    if (error instanceof BrokenInvariant) throw new BrokenInvariant(`${context.config.id}: ${error.message}`);
    throw error;
  }
}

function checkCandidacy(self: ElectionState, candidacy: Candidacy): void {
  const { context: { config, now, wall } } = self;
  const { term, elected, startedAt, deadline, wallDeadline } = candidacy;
  expect(
    Number.isSafeInteger(term) && term <= self.seenTerm,
    "a candidacy's term is an integer, and at most the highest term seen",
  );
  expect(elected ? !self.stalled : mayLead(self), "a stalled, closing or ineligible member does not stand");
  checkAsking(self);
  if (elected) {
    expect(now < deadline && wall < wallDeadline, "a leader's lease has not expired");
    expect(deadline <= leaseOf(self, candidacy), "the lease is no longer than what a quorum has granted");
    const { leader } = self;
    expect(leader?.boot === config.boot && leader.term === term, "a leader knows itself as the leader");
    return;
  }
  expect(deadline === -Infinity, "an unelected candidate has no lease");
  expect(now < startedAt + leaseLength(config.timeout, config.drift), "a candidacy does not outlive a lease");
  expect(now >= self.voting.quarantineUntil, "a quarantined member does not stand");
  const isOwn = isVoteFor(self.ballot, config.boot, term) && isInForce(self, self.ballot);
  // A member that just became a voter has not voted yet.
  const votes = self.membership.electorate.votes && candidacy.granted.has(config.address);
  expect(isOwn || !votes, "a candidate has its own vote");
}

/** Checks that requests are kept for one timeout and that grants count from the request's send time. */
function checkAsking(
  { asking: { sent, sequence, backings }, context: { now, config: { timeout } } }: ElectionState,
): void {
  const newest = [...sent].at(-1);
  expect(newest !== undefined && newest[0] <= sequence, "the newest request is remembered");
  for (const { now } of sent.values()) {
    expect(newest![1].now - now <= timeout, "requests are forgotten after a timeout");
    break;
  }
  for (const { sentAt, sequence: answered, epoch } of backings.values()) {
    expect(sentAt.now <= now && answered <= sequence && epoch > 0, "a promise answers a request that was already sent");
  }
}

/** Returns the send time of the newest request that a voter acknowledged, if its vote relies on that promise. */
function countedFrom(self: ElectionState, { granted }: Candidacy, address: string): SendTime | undefined {
  const [vote, backing] = [granted.get(address), self.asking.backings.get(address)];
  return vote?.boot === backing?.boot && vote?.epoch === backing?.epoch ? backing?.sentAt : undefined;
}

/**
 * Like `countedFrom`, but also counts a delisted voter that left after voting in this term, because it cannot vote for
 * another candidate.
 */
function voteOf(self: ElectionState, candidacy: Candidacy, peer: Peer): SendTime | undefined {
  const isKept = peer.leaving && !peer.alive && candidacy.kept.has(peer.boot);
  return isKept ? self.asking.newest : countedFrom(self, candidacy, peer.address);
}

/** Independently recomputes the lease deadline that the grants allow. */
function leaseOf(self: ElectionState, candidacy: Candidacy): number {
  const { context: { config }, membership } = self;
  const own = membership.electorate.votes ? countedFrom(self, candidacy, config.address) : undefined;
  const byVoters = (counts: (voter: Pick<Peer, "leaving">) => boolean) => [
    ...own !== undefined && counts({ leaving: membership.electorate.isLeaving }) ? [own] : [],
    ...membership.voters.items.filter(counts).flatMap((peer) => voteOf(self, candidacy, peer) ?? []),
  ];
  const size = electorateSize(membership);
  const named = leaseFrom(byVoters(({ leaving }) => !leaving), quorumOf(config.quorum, size.named));
  const all = leaseFrom(byVoters(() => true), quorumOf(config.quorum, size.all));
  return Math.min(named?.now ?? -Infinity, all?.now ?? -Infinity) + leaseLength(config.timeout, config.drift);
}

function checkBallot(self: ElectionState): void {
  const { ballot, voting: { supports, epoch, deferred, floorTerm, quarantineUntil }, context: { config, now } } = self;
  const { holder, promisedTerm } = ballot;
  const quarantine = config.quarantine === "until-idle" ? config.timeout : config.quarantine;
  const saved = config.storage?.saved;
  const inherited = saved === undefined ? 0 : Math.max(saved.timeout, saved.quarantine);
  expect(
    quarantineUntil <= Math.max(now + quarantine, self.startedAt + inherited),
    "a quarantine lasts no longer than configured or saved",
  );
  expect(promisedTerm >= 0 && floorTerm >= 0, "promised terms are not negative");
  if (deferred !== undefined) {
    const { claim: { term, inOffice }, receivedAt } = deferred;
    expect(Number.isSafeInteger(term) && typeof inOffice === "boolean", "a deferred claim is intact");
    expect(receivedAt <= now, "a deferred claim was received in the past");
  }
  const epochs = new Set<number>();
  for (const known of supports.values()) {
    expect(known.expiresAt <= now + config.timeout, "a promise lasts at most one timeout");
    expect(
      known.epoch <= epoch && known.promisedBy <= known.sequence,
      "a promise belongs to a known epoch and request",
    );
    expect(known.epoch === 0 || !epochs.has(known.epoch), "no epoch is used twice");
    epochs.add(known.epoch);
  }
  if (holder === undefined) return;
  expect(Number.isSafeInteger(ballot.term) && holder.boot.length === 16, "a vote has a valid term and boot");
  expect(ballot.term <= promisedTerm, "the highest term promised is at least that of the vote");
  expect(now >= quarantineUntil || !isInForce(self, ballot), "no vote is in force in quarantine");
}

function checkLeader(self: ElectionState): void {
  const { leader, announced, context: { config, now } } = self;
  const isTold = leader?.id === announced?.id && leader?.address === announced?.source &&
    leader?.term === announced?.token;
  expect(isTold, "the application knows the leader that this member knows");
  if (leader === undefined) return;
  expect(
    self.standsAt === undefined || self.candidacy !== undefined,
    "a member that knows a leader does not wait to stand",
  );
  if (leader.boot === config.boot) {
    return expect(self.candidacy?.elected === true, "a member that follows itself is elected");
  }
  expect(self.candidacy?.elected !== true, "a leader follows no other member");
  const isPromised = isVoteFor(self.ballot, leader.boot, leader.term);
  expect(now < leader.until || (isPromised && isInForce(self, self.ballot)), "a leader that is silent is forgotten");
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
  const { releases, membership: { peers }, context: { now } } = self;
  expect(self.seenTerm >= 0 && self.seenTerm <= LIMITS.maxTerm, "the highest term seen is in range");
  expect(self.asking.lastAt <= now && Number.isFinite(self.skew), "the last request time and the clock skew are valid");
  const ofDefault = releases.filter(({ message }) => message.terms.some(({ election }) => election === ""));
  const told = new Set(ofDefault.map(({ peer, boot }) => [peer.address, boot].join()));
  expect(told.size === ofDefault.length, "a peer has at most one pending release in the default election");
  for (const peer of peers.values()) {
    const record = self.records.get(peer);
    if (record === undefined) continue;
    expect(record.endedTerm >= 0 && record.wasted >= 0, "a peer's ended term and wasted votes are not negative");
    expect(record.toldIdleAt <= now && record.wastedAt <= now, "a peer's record has no future times");
    expect(record.asksSince <= now && record.askedAt <= now, "a peer's claims have no future times");
  }
}
