/**
 * Counting leases. Elections that the same voters have granted share one lease, so an answer updates one deadline for
 * each lease, however many elections depend on it. A lead is a candidacy that has won. Its view is the shared memory
 * that `isLeader()` reads, which points to the lease's slot.
 *
 * With a witness, a lease keeps its deadline when it no longer has a quorum. That is safe because the voters that gave
 * the deadline stay in the witness's record until it has passed. New voters have that long to answer.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { type Boot, DEFAULT_ELECTION } from "../message/message.ts";
import { validAt } from "../voters/mod.ts";
import { abort, isOutdated, isQuorum, isRunning, setLease, show, win } from "./candidacy.ts";
import { leaseLength, type SendTime } from "./length.ts";
import type { Candidacy, Lease, LeaseState } from "./state.ts";

/** Reserved, so that named elections cannot leave the default one without a lease. */
const DEFAULT_SLOT = 0;
/** The wall clock counts whole ms, so it may reach the end of a lease this much before the monotonic clock does. */
const WALL_GRAIN = 2;

/** Ends the leads whose leases have expired. It runs before any input is processed. */
export function endExpiredLeases(self: LeaseState): void {
  const { proposer: { leases }, context: { now, wall } } = self;
  for (let slot = 0; slot < leases.length; slot++) {
    const lease = leases[slot];
    if (lease === undefined || lease.deadline === -Infinity) continue;
    if (now < lease.deadline && wall < lease.wallDeadline) continue;
    // If only the wall clock has passed its deadline, the machine slept or its clock was set.
    const reason = now >= lease.deadline - WALL_GRAIN ? "lease-expired" : "suspended";
    for (const candidacy of [...lease.candidacies]) abort(self, candidacy, reason);
  }
}

/** Counts the leases again, or only those that rest on `voter`. Their candidacies win or end accordingly. */
export function reviewLeases(self: LeaseState, voter?: string): void {
  const { leases } = self.proposer;
  repeatMoves(self);
  for (let slot = 0; slot < leases.length; slot++) {
    const lease = leases[slot];
    if (lease === undefined || (voter !== undefined && !lease.voters.includes(voter))) continue;
    if (!countLease(self, lease)) {
      if (keepsDeadlines(self)) continue;
      for (const each of [...lease.candidacies]) if (each.elected) abort(self, each, "lease-expired");
    } else if (lease.waiting.size > 0) {
      for (const each of [...lease.waiting]) {
        if (isOutdated(self, each)) abort(self, each, "outdated");
        else if (lease.waiting.delete(each)) win(self, each, lease);
      }
    }
  }
}

/** Counts all votes again if the voter set has changed. Returns whether it has. */
export function reviewVoters(self: LeaseState): boolean {
  const { proposer, context: { voters: { set, kind } } } = self;
  if (proposer.votersVersion === set.version) return false;
  proposer.votersVersion = set.version;
  if (kind.votesByProcess) forgetFormerVoters(self);
  for (const candidacy of proposer.candidacies.values()) {
    if (!candidacy.elected && candidacy.term <= set.bounds.floor) abort(self, candidacy, "requested");
    else assignLease(self, candidacy);
  }
  reviewLeases(self);
  return true;
}

/**
 * Finds the lease of a candidacy whose votes have changed. A lead moves or ends at once, because other threads read the
 * view between two effects: its old lease may be renewed next, or lose its slot. The caller then reviews all leases.
 */
export function assignLease(self: LeaseState, candidacy: Candidacy): void {
  if (!isRunning(self, candidacy)) return;
  if (candidacy.elected && keepsDeadlines(self)) return moveLead(self, candidacy);
  const lease = leaseFor(self, candidacy);
  setLease(self, candidacy, lease);
  if (!candidacy.elected) return;
  // Only a lease without a deadline is counted here. A running lease may still have other leads that are about to move
  // off it, and they must not see it renewed.
  const holds = lease !== undefined && (lease.deadline > self.context.now || countLease(self, lease));
  if (!holds) abort(self, candidacy, "lease-expired");
  else if (candidacy.shown !== lease) show(self, candidacy, lease);
}

/**
 * Forgets the votes of members that the witness's record no longer lists. The voters change with every rollout, so a
 * long lead would otherwise pile up their votes.
 */
function forgetFormerVoters(self: LeaseState): void {
  const { proposer: { acknowledgements, candidacies }, context: { voters: { set, own } } } = self;
  for (const address of acknowledgements.keys()) {
    if (address === own || set.isVoter(address)) continue;
    acknowledgements.delete(address);
    for (const { granted } of candidacies.values()) granted.delete(address);
    voidVotes(self, address);
  }
}

function keepsDeadlines({ context }: LeaseState): boolean {
  return context.voters.kind.votesByProcess;
}

/**
 * Moves a lead to the lease of its votes, but only if a quorum supports that lease now. A deadline that the lease has
 * merely kept from earlier does not rest on this lead's votes.
 */
function moveLead(self: LeaseState, lead: Candidacy): void {
  const lease = leaseFor(self, lead);
  if (lease === undefined || lease === lead.lease) return;
  if (countLease(self, lease)) {
    setLease(self, lead, lease);
    show(self, lead, lease);
    return;
  }
  if (lease.candidacies.size === 0) self.proposer.leases[lease.slot] = undefined;
  self.proposer.moveFailedUnder = validAt(self.context.voters);
}

/**
 * Repeats the moves that failed for want of a fresh confirmation from the witness. A new set of voters can allow so
 * short a time after a confirmation that no lease under it holds yet. A lead that already has the new voters' votes
 * gets no further vote that would move it, and would expire with its old lease.
 */
function repeatMoves(self: LeaseState): void {
  const { proposer, context: { voters } } = self;
  if (proposer.moveFailedUnder === undefined || proposer.moveFailedUnder === validAt(voters)) return;
  proposer.moveFailedUnder = undefined;
  for (const candidacy of proposer.candidacies.values()) if (candidacy.elected) moveLead(self, candidacy);
}

/**
 * Removes a voter from all leases, because its votes are void. Only with a witness, where leads may stay on an old
 * lease.
 */
export function voidVotes(self: LeaseState, address: string): void {
  if (!keepsDeadlines(self)) return;
  for (const lease of self.proposer.leases) if (lease) lease.voters = lease.voters.filter((each) => each !== address);
}

/** Finds or creates the lease for a candidacy's votes. Returns undefined if they are no quorum. */
function leaseFor(self: LeaseState, { election, granted }: Candidacy): Lease | undefined {
  const { proposer: { leases }, context: { voters: { set } } } = self;
  if (!isQuorum(self, granted)) return undefined;
  const voters = [...granted].filter((address) => set.isVoter(address)).sort();
  if (election === DEFAULT_ELECTION) {
    return Object.assign(leases[DEFAULT_SLOT] ?? addLease(self, DEFAULT_SLOT, voters), { voters });
  }
  const usable = leases.filter((lease): lease is Lease =>
    lease !== undefined && lease.slot !== DEFAULT_SLOT && isGrantedBy(lease, voters)
  );
  const same = usable.find((lease) => lease.voters.length === voters.length);
  if (same !== undefined) return same;
  const free = leases.indexOf(undefined, DEFAULT_SLOT + 1);
  const slot = free >= 0 ? free : leases.length;
  if (slot < LIMITS.leases) return addLease(self, slot, voters);
  // Many voters can form more combinations than there are slots. The candidacy then shares the lease of a smaller
  // quorum among its voters. That is safe, because such a lease can only expire earlier.
  return usable.find((lease) => isQuorum(self, new Set(lease.voters)));
}

function isGrantedBy(lease: Lease, voters: readonly string[]): boolean {
  return lease.voters.every((address) => voters.includes(address));
}

function addLease({ proposer }: LeaseState, slot: number, voters: readonly string[]): Lease {
  const lease: Lease = {
    slot,
    generation: ++proposer.generation,
    voters,
    candidacies: new Set(),
    waiting: new Set(),
    kept: new Set(),
    deadline: -Infinity,
    wallDeadline: -Infinity,
  };
  proposer.leases[slot] = lease;
  return lease;
}

/** Moves a lease's deadline to what a quorum supports, which may be earlier. Returns whether the lease holds. */
function countLease(self: LeaseState, lease: Lease): boolean {
  const { now, wall, config, effects, voters } = self.context;
  const from = voters.set.quorumTime((address, boot) => supportedSince(self, lease, address, boot));
  if (from === undefined) return false;
  const length = leaseLength(config.timeout, config.drift);
  // With a witness, a lease also ends one `outage` after the witness last confirmed the record. Right after that
  // confirmation, a peer may have announced in the record that it will replace the voters, and may do so one `outage`
  // later.
  const outage = leaseLength(voters.set.bounds.outage, config.drift);
  const valid = validAt(voters);
  const deadline = Math.min(from.now + length, valid.now + outage);
  const wallDeadline = Math.min(from.wall + length, valid.wall + outage);
  if (deadline <= now || wallDeadline <= wall) return false;
  if (deadline === lease.deadline && wallDeadline === lease.wallDeadline) return true;
  lease.deadline = deadline;
  lease.wallDeadline = wallDeadline;
  effects.push({ kind: "lease", slot: lease.slot, generation: lease.generation, deadline, wallDeadline });
  return true;
}

function supportedSince(self: LeaseState, lease: Lease, address: string, boot?: Boot): SendTime | undefined {
  const { proposer, context } = self;
  const known = lease.voters.includes(address) ? proposer.acknowledgements.get(address) : undefined;
  if (known === undefined) return undefined;
  if (boot !== undefined) return known.boot === boot ? withinSet(self, known.sentAt) : undefined;
  return context.voters.set.isOutgoing(address) && lease.kept.has(known.boot) ? proposer.newest : known.sentAt;
}

/** Backdates a request so far that its votes count for no longer than the current set's timeout. */
export function withinSet({ context: { config, voters } }: LeaseState, sentAt: SendTime): SendTime {
  const backdated = leaseLength(config.timeout - voters.set.bounds.timeout, config.drift);
  const more = backdated - sentAt.backdated;
  return more > 0 ? { now: sentAt.now - more, wall: sentAt.wall - more, backdated } : sentAt;
}

/**
 * Keeps the votes of a process that leaves while they are in force. No other candidate can ever get them, so they count
 * for as long as that voter is outgoing (dropped from the list, but still counted). Otherwise its replacement would
 * raise the quorum above the remaining votes. With a witness this does not apply, and the votes expire.
 */
export function keepVotes({ proposer, context: { now, wall, config } }: LeaseState, address: string, from: Boot): void {
  const known = proposer.acknowledgements.get(address);
  const length = leaseLength(config.timeout, config.drift);
  if (known?.boot !== from || now >= known.sentAt.now + length || wall >= known.sentAt.wall + length) return;
  for (const lease of proposer.leases) if (lease?.voters.includes(address) === true) lease.kept.add(from);
}
