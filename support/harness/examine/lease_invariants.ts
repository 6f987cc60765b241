/**
 * The invariants of `src/core/lease`, checked with arithmetic of their own.
 *
 * @module
 */

import { LIMITS } from "../../../src/base/limits.ts";
import type { Candidacy, Lease, LeaseState } from "../../../src/core/lease/state.ts";
import { isInForce } from "../../../src/core/lease/support.ts";
import { DEFAULT_ELECTION } from "../../../src/core/message/message.ts";
import { expect } from "../../../src/core/util/invariant.ts";

/** Throws a `BrokenInvariant` that names the violated invariant. */
export function checkLease(self: LeaseState): void {
  const { proposer, terms, context: { now } } = self;
  expect(terms.seen >= 0 && terms.seen <= LIMITS.maxTerm, "the highest term seen is in range");
  expect(proposer.lastAt <= now && Number.isFinite(self.skew), "the last request time and the clock skew are valid");
  checkAcceptor(self);
  if (proposer.candidacies.size > 0) checkRequests(self);
  for (const candidacy of proposer.candidacies.values()) checkCandidacy(self, candidacy);
  for (const [slot, lease] of proposer.leases.entries()) {
    if (lease === undefined) continue;
    expect(lease.slot === slot && lease.candidacies.size > 0, "an unused lease is freed");
    for (const each of lease.candidacies) expect(each.lease === lease, "a lease lists the candidacies that use it");
    const most = self.context.voters.recorded === undefined ? mostOf(self, lease) : mostOfAnyVoter(self);
    expect(lease.deadline <= most, "the lease is no longer than what a quorum has granted");
  }
}

function checkAcceptor(self: LeaseState): void {
  const { acceptor: { supports, states, epoch, floorTerm, quarantineUntil }, context: { config, now } } = self;
  const quarantine = config.quarantine === "until-idle" ? config.timeout : config.quarantine;
  const saved = config.storage?.saved;
  const inherited = saved === undefined ? 0 : Math.max(saved.timeout, saved.quarantine);
  expect(
    quarantineUntil <= Math.max(now + quarantine, self.startedAt + inherited),
    "a quarantine lasts no longer than configured or saved",
  );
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
  const state = states.get(DEFAULT_ELECTION)!;
  const { holder, term, promisedTerm } = state;
  expect(promisedTerm >= 0 && floorTerm >= 0, "promised terms are not negative");
  if (holder === undefined) return;
  expect(Number.isSafeInteger(term) && holder.boot.length === 16, "a vote has a valid term and boot");
  expect(term <= promisedTerm, "the highest term promised is at least that of the vote");
  expect(now >= quarantineUntil || !isInForce(self, state), "no vote is in force in quarantine");
}

function checkRequests({ proposer: { sent, sequence, acknowledgements }, context: { now, config } }: LeaseState): void {
  const [oldest, newest] = [sent.values().next().value, [...sent].at(-1)];
  expect(newest !== undefined && newest[0] <= sequence, "the newest request is remembered");
  expect(newest![1].now - oldest!.now <= config.timeout, "requests are forgotten after a timeout");
  for (const { sentAt, sequence: answered, epoch } of acknowledgements.values()) {
    expect(sentAt.now <= now && answered <= sequence && epoch > 0, "a promise answers a request that was already sent");
  }
}

function checkCandidacy(self: LeaseState, { election, term, elected, lease, granted }: Candidacy): void {
  const { terms, acceptor, context: { now, wall } } = self;
  const seen = election === DEFAULT_ELECTION ? terms.seen : elected ? terms.namedSeen : term;
  expect(Number.isSafeInteger(term) && term <= seen, "a term is an integer, and at most the highest term seen");
  expect(lease?.voters.every((voter) => granted.has(voter)) !== false, "a lease counts only voters that granted it");
  if (!elected) return expect(now >= acceptor.quarantineUntil, "a quarantined member does not stand");
  expect(lease !== undefined && now < lease.deadline && wall < lease.wallDeadline, "a leader's lease has not expired");
}

/** With a witness a lease keeps the deadline that it had under earlier voters, whose answers may be forgotten. */
function mostOfAnyVoter({ context: { now, config, voters: { recorded } } }: LeaseState): number {
  return recorded!.confirmedAt === undefined ? -Infinity : now + config.timeout * (1 - config.drift);
}

/** Returns the deadline that the lease's voters allow, from the lists and not from the voter set. */
function mostOf({ proposer, context: { config, voters } }: LeaseState, lease: Lease): number {
  const { own, role, proposal } = voters;
  const { dropped = new Set<string>(), former } = voters.listed ?? {};
  const current = [...proposal.voters, ...role === "current" ? [own] : []];
  const all = [...current, ...dropped, ...role === "outgoing" ? [own] : []];
  const sentAt = (address: string): number => {
    const known = lease.voters.includes(address) ? proposer.acknowledgements.get(address) : undefined;
    const isKept = known !== undefined && dropped.has(address) && lease.kept.has(known.boot);
    return (isKept ? proposer.newest : known?.sentAt)?.now ?? -Infinity;
  };
  const reachedBy = (addresses: readonly string[], least: number): number => {
    const majority = Math.floor(Math.max(least, addresses.length) / 2) + 1;
    const needed = config.quorum === "none" ? 1 : Math.max(majority, Number(config.quorum) || 0);
    return addresses.map(sentAt).sort((a, b) => b - a || 0)[needed - 1] ?? -Infinity;
  };
  const from = Math.min(reachedBy(current, proposal.size), reachedBy(all, Math.max(proposal.size, former?.size ?? 0)));
  return from + config.timeout * (1 - config.drift);
}
