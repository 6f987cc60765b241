/**
 * Leases for named elections. Bids granted by the same set of voters share a lease. A heartbeat answer updates one
 * deadline per lease, however many elections depend on it.
 *
 * @module
 */

import { LIMITS } from "../../../base/limits.ts";
import type { Boot } from "../../message/message.ts";
import { leaseFrom, leaseLength, type SendTime } from "../lease.ts";
import { type ElectionState, isQuorum, quorum } from "../state.ts";
import { backingOf } from "../asking.ts";
import type { Bid, SharedLease } from "./state.ts";

/** Reassigns a bid's lease after its votes, or the promises backing them, have changed. */
export function leanAnew(self: ElectionState, bid: Bid): void {
  const lease = leaseOf(self, votersOf(self, bid));
  if (lease === bid.lease) return;
  leave(self, bid);
  bid.lease = lease;
  lease?.bids.add(bid);
  if (!bid.elected) lease?.newcomers.add(bid);
}

/** Detaches the bid from its lease. */
export function leave({ named }: ElectionState, bid: Bid): void {
  const { lease } = bid;
  bid.lease = undefined;
  if (lease === undefined) return;
  lease.bids.delete(bid);
  lease.newcomers.delete(bid);
  if (lease.bids.size === 0) named.leases[lease.slot] = undefined;
}

/** Recomputes a lease's deadline and emits any change. Returns whether the lease is valid. */
export function countLease(self: ElectionState, lease: SharedLease): boolean {
  const { context: { now, wall, config, effects } } = self;
  const from = countedFrom(self, lease);
  const length = leaseLength(config.timeout, config.drift);
  const deadline = from === undefined ? -Infinity : from.now + length;
  const wallDeadline = from === undefined ? -Infinity : from.wall + length;
  if (deadline <= now || wallDeadline <= wall) return false;
  if (deadline === lease.deadline && wallDeadline === lease.wallDeadline) return true;
  lease.deadline = deadline;
  lease.wallDeadline = wallDeadline;
  const { slot, generation } = lease;
  effects.push({ kind: "lease", slot, generation, deadline, wallDeadline });
  return true;
}

/**
 * Keeps the votes of the departing process `from`. Votes in force now count as long as the voter does, as in the
 * default election. See `keepVote`.
 */
export function keepVotes(self: ElectionState, address: string, from: Boot): void {
  const { named: { leases }, context: { now, wall, config } } = self;
  const known = backingOf(self, address);
  const length = leaseLength(config.timeout, config.drift);
  if (known?.boot !== from || now >= known.sentAt.now + length || wall >= known.sentAt.wall + length) return;
  for (const lease of leases) if (lease?.voters.includes(address) === true) lease.kept.add(from);
}

/** Whether a voter's vote for the bid is backed by its current promise. */
export function isGranted(self: ElectionState, { granted }: Bid, address: string): boolean {
  const [vote, known] = [granted.get(address), backingOf(self, address)];
  return vote !== undefined && vote.boot === known?.boot && vote.epoch === known.epoch;
}

/** Returns the sorted addresses of the voters whose votes for the bid count now. */
function votersOf(self: ElectionState, bid: Bid): string[] {
  const addresses: string[] = [];
  for (const address of bid.granted.keys()) {
    if (isGranted(self, bid, address) && countsAs(self, address) !== undefined) addresses.push(address);
  }
  return addresses.sort();
}

/** Finds or creates the lease for these voters. Returns undefined if they are not a quorum. */
function leaseOf(self: ElectionState, voters: readonly string[]): SharedLease | undefined {
  if (!isEnough(self, voters)) return undefined;
  const { named: { leases } } = self;
  const same = leases.find((lease) => lease?.voters.length === voters.length && leansOn(lease, voters));
  if (same !== undefined) return same;
  const free = leases.indexOf(undefined);
  const slot = free >= 0 ? free : leases.length;
  // Many voters can form more sets than there are slots. A bid may use the lease of any quorum among its voters, which
  // can only expire earlier.
  if (slot >= LIMITS.leases) {
    return leases.find((lease) => lease !== undefined && leansOn(lease, voters) && isEnough(self, lease.voters));
  }
  const lease: SharedLease = {
    ...{ slot, generation: ++self.named.generation, voters, bids: new Set(), newcomers: new Set(), kept: new Set() },
    ...{ deadline: -Infinity, wallDeadline: -Infinity },
  };
  leases[slot] = lease;
  return lease;
}

function leansOn(lease: SharedLease, voters: readonly string[]): boolean {
  return lease.voters.every((address) => voters.includes(address));
}

/** Classifies the voter at `address` as listed (`"named"`) or leaving. Returns undefined if its vote does not count. */
function countsAs(
  { membership, context: { config } }: ElectionState,
  address: string,
): "named" | "leaving" | undefined {
  const { votes, isLeaving } = membership.electorate;
  if (address === config.address) return votes ? (isLeaving ? "leaving" : "named") : undefined;
  const peer = membership.peers.get(address);
  if (peer?.voter !== true) return undefined;
  return peer.leaving ? "leaving" : "named";
}

function isEnough(self: ElectionState, addresses: readonly string[]): boolean {
  let [named, all] = [0, 0];
  for (const address of addresses) {
    const counts = countsAs(self, address);
    if (counts !== undefined) all += 1;
    if (counts === "named") named += 1;
  }
  return isQuorum(self, named, all);
}

/** Returns the send time at which a lease starts. It needs a quorum of the listed voters and a quorum of all voters. */
function countedFrom(self: ElectionState, { voters, kept }: SharedLease): SendTime | undefined {
  const [named, all]: [SendTime[], SendTime[]] = [[], []];
  for (const address of voters) {
    const [known, counts] = [backingOf(self, address), countsAs(self, address)];
    if (known === undefined || counts === undefined) continue;
    const isKept = counts === "leaving" && kept.has(known.boot);
    const sentAt = isKept ? self.asking.newest ?? known.sentAt : known.sentAt;
    all.push(sentAt);
    if (counts === "named") named.push(sentAt);
  }
  const needed = quorum(self);
  const [first, second] = [leaseFrom(named, needed.named), leaseFrom(all, needed.all)];
  if (first === undefined || second === undefined) return undefined;
  return first.now < second.now ? first : second;
}
