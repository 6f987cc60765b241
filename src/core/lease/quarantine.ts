/**
 * A voter that may have forgotten a promise withholds its vote until that promise has ended. That is so after a start,
 * and after a jump of the wall clock against the monotonic one: the machine may have been restored from a snapshot.
 *
 * @module
 */

import type { Instant } from "../input.ts";
import { DEFAULT_ELECTION } from "../message/message.ts";
import type { Fact } from "../util/access.ts";
import { abort } from "./candidacy.ts";
import { quarantineLength } from "./length.ts";
import { isQuarantined, type LeaseState } from "./state.ts";
import { isInForce } from "./support.ts";
import { retractPromise } from "./terms.ts";

/** The least change between the two clocks that counts as a jump, as a fraction of the timeout. */
const MIN_JUMP_TIMEOUTS = 0.5;

/** Whether the clocks have jumped apart since the previous step. */
export function hasJumped({ skew, context: { config } }: LeaseState, { now, wall }: Instant): boolean {
  return Math.abs(wall - now - skew) > MIN_JUMP_TIMEOUTS * config.timeout;
}

/**
 * Compares the clocks with the previous step, and begins a quarantine after a jump. Quorum "none" needs no quarantine,
 * because it has no votes to forget.
 */
export function noteClocks(self: LeaseState): void {
  const { durability, acceptor, context: { config, now, wall, voters } } = self;
  const isJump = hasJumped(self, self.context);
  const isForward = wall - now > self.skew;
  self.skew = wall - now;
  if (!voters.kind.hasVotes || !isJump) return;
  acceptor.quarantineUntil = Math.max(acceptor.quarantineUntil, now + quarantineLength(config));
  acceptor.floorTerm = 0;
  acceptor.idleAt = undefined;
  for (const known of acceptor.supports.values()) known.expiresAt = known.restoredUntil = -Infinity;
  if (durability !== undefined) {
    // The disk may have been set back, too: a restart must not end this quarantine.
    durability.restorable = undefined;
    durability.isUrgent = true;
  }
  // A restored machine may hold a lease that has since passed to a peer. A backward jump does not affect a lease.
  if (isForward) return suspend(self);
  for (const each of [...self.proposer.candidacies.values()]) if (!each.elected) abort(self, each, "suspended");
  for (const [election, state] of acceptor.states) if (election !== DEFAULT_ELECTION) retractPromise(self, state, wall);
}

/** Ends all leads, and then all other candidacies. */
export function suspend(self: LeaseState): void {
  const { leases, candidacies } = self.proposer;
  for (const lease of leases) for (const each of [...lease?.candidacies ?? []]) abort(self, each, "suspended");
  for (const each of [...candidacies.values()]) abort(self, each, "suspended");
}

/**
 * With `"until-idle"`, ends the quarantine once all other voters have said that they are idle since it began. No lease
 * can then rest on a forgotten vote, unless the list has shrunk: a dropped member could lead while the rest are idle.
 * So could a member that does not vote, so this applies only if all members vote. With quorum "none", the quarantine
 * ends once all voters are alive.
 *
 * `aliveSince` returns since when the process at a voter's address has been alive, or undefined if it is not.
 */
export function shortenQuarantine(self: LeaseState, aliveSince: (address: string) => number | undefined): void {
  const { acceptor, context: { config, now, voters: { set, proposal, kind: { hasVotes } } } } = self;
  if (!isQuarantined(self) || (hasVotes && (config.quarantine !== "until-idle" || !proposal.isAll))) return;
  const areIdle = [...set.addresses].filter((address) => address !== config.address).every((address) => {
    const since = aliveSince(address);
    const idleAt = acceptor.idleAt?.get(address);
    return since !== undefined && (!hasVotes || (idleAt !== undefined && idleAt >= since));
  });
  if (areIdle && set.isComplete) acceptor.quarantineUntil = now;
}

/** Takes a voter's word that it is idle. */
export function noteIdle(self: LeaseState, address: Fact<string>): void {
  if (isQuarantined(self) && self.context.voters.set.isVoter(address)) {
    self.acceptor.idleAt?.set(address, self.context.now);
  }
}

/**
 * Once a quarantine has ended, sets the lowest term that this voter grants to the highest term seen, because it has
 * forgotten which terms it promised. Returns whether this call set it.
 */
export function reviewFloor(self: LeaseState): boolean {
  if (self.acceptor.floorTerm > 0 || isQuarantined(self)) return false;
  self.acceptor.floorTerm = Math.max(self.terms.seen, 1);
  self.acceptor.idleAt?.clear();
  return true;
}

/** Whether no lease can depend on this member's claims or votes. */
export function isIdle({ proposer, acceptor, context: { now, config } }: LeaseState): boolean {
  if (proposer.candidacies.size > 0 || now < proposer.lastAt + config.timeout) return false;
  for (const { elections, expiresAt, restoredUntil } of acceptor.supports.values()) {
    if (elections > 0 && now < Math.max(expiresAt, restoredUntil)) return false;
  }
  return true;
}

/** Whether this member knows that none of its votes is in force, so that peers may retire it as soon as it leaves. */
export function hasNoVoteInForce(self: LeaseState): boolean {
  return !isQuarantined(self) && !self.acceptor.states.values().some((state) => isInForce(self, state));
}
