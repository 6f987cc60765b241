/**
 * Invariants of a member's named elections, checked after each step.
 *
 * @module
 */

import { mayLead } from "../../../src/core/election/eligibility.ts";
import { leaseFrom, leaseLength, quorumOf, type SendTime } from "../../../src/core/election/lease.ts";
import type { Bid, SharedLease } from "../../../src/core/election/named/state.ts";
import type { ElectionState } from "../../../src/core/election/state.ts";
import { electorateSize } from "../../../src/core/membership/state.ts";
import { LIMITS } from "../../../src/base/limits.ts";
import { expect } from "./broken_invariant.ts";

/** Throws a `BrokenInvariant` that names the violated invariant. */
export function checkNamed(self: ElectionState): void {
  const { named, stalled } = self;
  if (named.contests.size === 0) return;
  let candidates = 0;
  for (const made of named.bids) {
    if (!made.elected) candidates += 1;
    checkBid(self, made);
    expect(made.elected || mayLead(self), "a closing, ineligible or delisted member does not stand");
  }
  expect(
    candidates === named.candidates && candidates <= LIMITS.candidacies,
    "the count of candidacies is correct and within its limit",
  );
  expect(named.bids.size === 0 || !stalled, "a member that may not lead does not stand");
  for (const { election, bid, openSince } of named.contests.values()) {
    const lead = named.leads.get(election);
    expect((lead === undefined) === (openSince !== undefined), "an election that nobody leads is vacant");
    const isOpen = openSince !== undefined && bid === undefined;
    expect(named.open.has(named.contests.get(election)!) === isOpen, "a vacant election is open for a bid");
  }
  for (const [slot, lease] of named.leases.entries()) {
    if (lease === undefined) continue;
    expect(lease.slot === slot && lease.bids.size > 0, "an unused lease is freed");
    for (const made of lease.bids) expect(made.lease === lease, "a lease lists the bids that use it");
  }
}

function checkBid(self: ElectionState, made: Bid): void {
  const { named, context: { now, wall } } = self;
  const { contest, election, term, elected, lease } = made;
  expect(contest.bid === made && named.contests.get(election) === contest, "a bid belongs to its election");
  expect(!elected || term <= named.seenTerm, "a lead's term is at most the highest term seen");
  for (const address of lease?.voters ?? []) {
    expect(isBacked(self, made, address), "a lease counts only voters that granted the bid in their current epoch");
  }
  if (!elected) return;
  expect(
    lease !== undefined && now < lease.deadline && wall < lease.wallDeadline,
    "a named leader's lease has not expired",
  );
  expect(lease!.deadline <= mostOf(self, lease!), "a named lease is no longer than what a quorum has granted");
}

function isBacked({ asking }: ElectionState, { granted }: Bid, address: string): boolean {
  const [vote, known] = [granted.get(address), asking.backings.get(address)];
  return vote !== undefined && vote.boot === known?.boot && vote.epoch === known.epoch;
}

/** Independently recomputes the lease deadline that these voters allow. */
function mostOf({ asking, membership, context: { config } }: ElectionState, { voters, kept }: SharedLease): number {
  const sent = (address: string): readonly SendTime[] => {
    const known = asking.backings.get(address);
    const isKept = known !== undefined && kept.has(known.boot) && membership.peers.get(address)?.leaving === true;
    if (isKept && asking.newest !== undefined) return [asking.newest];
    return known === undefined ? [] : [known.sentAt];
  };
  const counted = voters.filter((address) =>
    address === config.address ? membership.electorate.votes : membership.peers.get(address)?.voter === true
  );
  const named = counted.filter((address) =>
    address === config.address ? !membership.electorate.isLeaving : membership.peers.get(address)?.leaving !== true
  );
  const size = electorateSize(membership);
  const [first, second] = [
    leaseFrom(named.flatMap(sent), quorumOf(config.quorum, size.named)),
    leaseFrom(counted.flatMap(sent), quorumOf(config.quorum, size.all)),
  ];
  return Math.min(first?.now ?? -Infinity, second?.now ?? -Infinity) + leaseLength(config.timeout, config.drift);
}
