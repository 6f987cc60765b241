/**
 * Invariants of a member's membership state, checked after each step.
 *
 * @module
 */

import { LIMITS } from "../../../src/base/limits.ts";
import type { Peer } from "../../../src/core/membership/peer.ts";
import { isCredible, isOutgoing, isVoter, listed, type Membership, votes } from "../../../src/core/membership/state.ts";
import { findRemovalDue } from "../../../src/core/membership/suspicion.ts";
import { MAX_SUSPICIONS, WORST_HEALTH } from "../../../src/core/membership/swim.ts";
import { hashOf } from "../../../src/core/util/hash.ts";
import { expect } from "../../../src/core/util/invariant.ts";

/** Peer counts by state. */
interface Count {
  alive: number;
  credible: number;
  absent: number;
  suspects: number;
  probed: number;
  voters: number;
  departed: number;
}

/** Throws if an invariant is violated. */
export function checkMembership(self: Membership): void {
  const count: Count = { alive: 0, credible: 0, absent: 0, suspects: 0, probed: 0, voters: 0, departed: 0 };
  for (const [address, peer] of self.peers) {
    expect(peer.address === address && address !== self.context.config.address, "peers are indexed by address");
    checkNamed(self, peer, count);
    if (peer.alive) checkAlive(self, peer, count);
    else {expect(
        peer.suspicion === undefined && peer.probe === undefined,
        "a dead peer is neither suspected nor probed",
      );}
    if (self.departed.get(peer.departed) === peer) count.departed += 1;
  }
  checkCounts(self, count);
  if (self.context.config.witness === undefined) checkVoterList(self);
  const { localHealth, incarnation, context: { now, config } } = self;
  expect(localHealth >= 0 && localHealth <= WORST_HEALTH, "local health is in range");
  expect(incarnation >= 0 && incarnation < LIMITS.maxTerm, "this member's incarnation is in range");
  expect(self.removalsFrom <= findRemovalDue(self), "removals are scheduled no later than they are due");
  expect(self.indirectProbes.size <= LIMITS.pendingProbes, "indirect probes stay within their limit");
  for (const { until } of self.indirectProbes.values()) {
    expect(until <= now + config.timeout, "an indirect probe lasts at most one timeout");
  }
}

function checkNamed(self: Membership, peer: Peer, count: Count): void {
  const { address } = peer;
  expect(
    peer.configured === (listed(self).has(address) || isOutgoing(self, peer)),
    "a peer is configured exactly if it is listed or an outgoing voter",
  );
  const mayHaveVoted = self.context.voters.listed?.promises.has(address) === true;
  expect(
    !isOutgoing(self, peer) || peer.alive || mayHaveVoted,
    "an outgoing voter is alive or may have a vote in force",
  );
  expect(!isVoter(self, peer) || peer.configured, "only configured peers vote");
  expect(isVoter(self, peer) === self.voterPeers.has(peer), "the voters among the peers match the voter set");
  if (isVoter(self, peer)) count.voters += 1;
  if (peer.configured && !peer.alive) count.absent += 1;
}

function checkAlive(self: Membership, peer: Peer, count: Count): void {
  const { context: { now, config } } = self;
  const { boot, id, suspicion } = peer;
  count.alive += 1;
  if (isCredible(self, peer)) count.credible += 1;
  expect(self.byBoot.get(boot) === peer && boot !== config.boot, "a live peer is indexed by boot");
  expect(self.byId.get(id) === peer && id !== config.id, "a live peer is indexed by id");
  expect(boot !== peer.departed && boot !== peer.foreign, "a departed or foreign process is not alive");
  expect(peer.expected.length === 16, "a live peer has a cookie to present");
  expect(
    peer.lastHeard <= now && peer.lastSign <= now && peer.lastHeardBy <= now,
    "signs of life have no future times",
  );
  expect(
    peer.incarnation >= 0 && peer.beat >= 0 && Number.isFinite(peer.weight),
    "a peer's incarnation, beat and weight are valid",
  );
  expect(peer.pings.size <= LIMITS.outstandingPings, "pending pings stay within their limit");
  if (peer.probe !== undefined) count.probed += 1;
  expect((suspicion !== undefined) === self.suspects.has(peer), "suspicions match the set of suspects");
  if (suspicion === undefined) return;
  count.suspects += 1;
  expect(suspicion.incarnation === peer.incarnation, "a suspicion refers to the latest incarnation");
  expect(
    suspicion.since <= now && suspicion.by.size <= MAX_SUSPICIONS,
    "a suspicion's start and confirmations are in range",
  );
}

function checkCounts(self: Membership, count: Count): void {
  const { orders: { credible, strangers, absent }, probing, context: { config, voters: { set } } } = self;
  // A record may list an earlier process at this member's address.
  const isOwnListed = config.witness === undefined ? votes(self) : set.isVoter(config.address);
  expect(
    self.byBoot.size === count.alive && self.byId.size === count.alive,
    "the boot and id indexes hold only live peers",
  );
  expect(self.suspects.size === count.suspects, "suspects are alive");
  expect(
    self.voterPeers.size === count.voters &&
      count.voters === set.addresses.size - (isOwnListed ? 1 : 0),
    "voters are peers",
  );
  expect(self.departed.size === count.departed, "each departed boot belongs to a known peer");
  expect(credible.size === count.credible, "every live credible peer is in the probe order");
  expect(strangers.size === count.alive - count.credible, "every live stranger is in the probe order");
  expect(absent.size === count.absent, "every absent configured peer is in the probe order");
  expect(probing.peers.length === count.probed, "every probed peer has a pending probe");
  for (let place = 1; place < probing.peers.length; place++) {
    expect(probing.peers[place]!.probe !== probing.peers[place - 1]!.probe, "no two peers share a probe");
  }
  for (const peer of self.lookups) expect(self.peers.get(peer.address) === peer, "only known peers are looked up");
  expect(self.peers.size - listed(self).size <= LIMITS.strangers + count.voters, "strangers stay within their limit");
}

function checkVoterList({ voterList: { told, isStale }, context: { voters } }: Membership): void {
  if (!Number.isFinite(voters.proposal.size)) return;
  const named = voters.set.current.addresses;
  const isMany = isStale || named.length > LIMITS.toldVoters;
  expect(told.isMany === isMany, "the advertised voter list is omitted exactly if it is too long or stale");
  if (told.isMany) return;
  expect(told.hashes.length === named.length, "the advertised voter list has the right length");
  for (const address of named) {
    expect(told.hashes.includes(hashOf(address)), "the advertised voter list includes every voter");
  }
}
