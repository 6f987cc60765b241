/**
 * One member as a state machine: `step(self, input)` returns the effects to apply. It never sends, sleeps or reads a
 * clock, and no input makes it throw.
 *
 * @module
 */

import { close, nextClosingDue, reviewClosing } from "./closing.ts";
import { countGrants, endLapsedLease } from "./election/candidate.ts";
import { hasJumped, noteClocks } from "./election/clock_jump.ts";
import { advanceTerm, resign, setLastResort, setStalled, stepDown } from "./election/commands.ts";
import { noteSave, restoreVotes, saveState } from "./election/durability.ts";
import { retractStep } from "./election/failed_save.ts";
import { leaderOf as electedLeader } from "./election/announce/leader.ts";
import { endLapsedLeases, recount } from "./election/named/bids.ts";
import {
  advanceTermIn,
  enter,
  obstacleIn,
  resignFrom,
  setLastResortIn,
  withdrawFrom,
} from "./election/named/commands.ts";
import { leaderIn } from "./election/announce/lists.ts";
import { nextDue, review } from "./election/review.ts";
import { obstacleTo as findObstacle, postpone } from "./election/standing.ts";
import { type QuorumStatus, quorumStatusOf as electionQuorumStatus } from "./election/quorum_status.ts";
import type { Effect, LeaderInfo, MemberInfo } from "./effect.ts";
import { catchUp, heartbeat, isRepeatDue, nextRepeatDue, repeat } from "./heartbeat.ts";
import type { Input, Instant } from "./input.ts";
import { reviewCongestion } from "./membership/congestion.ts";
import { setPeers, setStale } from "./membership/membership.ts";
import { infoOf } from "./membership/peer.ts";
import { forgiveSilence, nextProbeDue, reviewProbes } from "./membership/probing.ts";
import { cookieTo, introduce } from "./membership/sending.ts";
import { audience, isMeshed } from "./membership/state.ts";
import { nextRemovalDue, reviewSuspects } from "./membership/suspicion.ts";
import type { Boot, Cookie, ElectionName } from "./message/message.ts";
import { reviewBoot } from "./reboot.ts";
import { receive } from "./receive.ts";
import { reconfigure } from "./reconfigure.ts";
import { empty } from "./util/small_set.ts";
import { speak } from "./speak.ts";
import type { MemberState } from "./state.ts";

export { createMember } from "./state.ts";
export type { QuorumStatus, VoterStatus } from "./election/quorum_status.ts";
export type { MemberState } from "./state.ts";

/** Processes one input and returns its effects. Apply them in order before the next step, which overwrites them. */
export function step(self: MemberState, input: Input): readonly Effect[] {
  begin(self, input);
  const { membership, election, nextHeartbeat } = self;
  obey(self, input);
  review(election, input.kind !== "packet" || isMeshed(membership));
  reviewClosing(self);
  catchUp(self);
  saveState(election, self.nextHeartbeat > nextHeartbeat || self.closing?.departure?.done === true);
  self.dueAt = nextTick(self);
  speak(self);
  return self.context.effects;
}

/**
 * Takes the outcome of the `save` that leads the last step's effects, and returns the effects to apply in their place.
 * After a failure the member withholds its vote, and saves again with every heartbeat.
 */
export function afterSave(self: MemberState, isSaved: boolean): readonly Effect[] {
  const { election, context: { effects } } = self;
  // A member that withheld its vote during the step has promised nothing in it, so further failures change nothing.
  if (!noteSave(election, isSaved)) return effects;
  if (!isSaved) {
    retractStep(election);
    review(election, true);
    self.dueAt = nextTick(self);
  }
  speak(self);
  return effects;
}

function obey(self: MemberState, input: Input): void {
  const { membership, election } = self;
  switch (input.kind) {
    case "tick":
      tick(self);
      break;
    case "packet":
      receive(self, input);
      break;
    case "peers":
      setPeers(membership, input);
      restoreVotes(election);
      self.nextHeartbeat = self.context.now;
      countGrants(election);
      recount(election);
      break;
    case "stale":
      setStale(membership, input.isStale);
      break;
    case "update":
      reconfigure(self, input);
      reviewBoot(self);
      break;
    case "resign":
      if (input.election === undefined) resign(election, input);
      else resignFrom(election, input.election, input);
      break;
    case "enter":
      enter(election, input.election, input);
      break;
    case "withdraw":
      withdrawFrom(election, input.election);
      break;
    case "last-resort":
      if (input.election === undefined) setLastResort(election, input.isLastResort);
      else setLastResortIn(election, input.election, input.isLastResort);
      break;
    case "stall":
      setStalled(election, input.stalled);
      break;
    case "advance-term":
      if (input.election === undefined) advanceTerm(election, input.term);
      else advanceTermIn(election, input.election, input.term);
      break;
    case "introduce":
      introduce(membership, input.boot);
      break;
    case "step-down":
      stepDown(election, input.keep);
      break;
    case "close":
      close(self, input.graceful === true);
      break;
  }
}

/** Returns the deadline for the next tick, in monotonic ms. */
export function wakeAt(self: MemberState): number {
  return self.dueAt;
}

/** Whether the next step will notice a clock jump. Until then the driver must seal nothing. */
export function hasClockJumped(self: MemberState, at: Instant): boolean {
  return hasJumped(self.election, at);
}

/** Returns the leader known to this member, with its fencing token. */
export function leaderOf(self: MemberState): LeaderInfo | undefined {
  return electedLeader(self.election);
}

/** Reports which voters are responding. */
export function quorumStatusOf(self: MemberState): QuorumStatus {
  return electionQuorumStatus(self.election);
}

/** Returns the reason why leadership cannot be handed to member `id`, or undefined if it can. */
export function obstacleTo(self: MemberState, id: string, election?: ElectionName): string | undefined {
  return election === undefined ? findObstacle(self.election, id) : obstacleIn(self.election, election, id);
}

/**
 * Returns the leaders by election name, for every named election that this member stands in or knows a leader of. The
 * record has no prototype.
 */
export function electionsOf(self: MemberState): Record<string, LeaderInfo | null> {
  const { contests, leads } = self.election.named;
  const elections: Record<string, LeaderInfo | null> = Object.create(null);
  for (const name of [...contests.keys(), ...leads.keys()]) elections[name] = leaderIn(self.election, name) ?? null;
  return elections;
}

/** Returns the known leader of a named election, with its fencing token. */
export function namedLeaderOf(self: MemberState, election: ElectionName): LeaderInfo | undefined {
  return leaderIn(self.election, election);
}

/** Whether this member is not the leader and every release has been acknowledged or has run out of retries. */
export function hasHandedOver({ election: { candidacy, releases } }: MemberState): boolean {
  return candidacy?.elected !== true && releases.length === 0;
}

/** The peers that are alive. */
export function peersOf(self: MemberState): MemberInfo[] {
  return [...self.membership.byBoot.values()].map(infoOf);
}

/** Whether the options or discovery list the address. */
export function isNamed(self: MemberState, address: string): boolean {
  return self.membership.named.has(address);
}

/** Whether the peer at that address votes. */
export function isVoter(self: MemberState, address: string): boolean {
  return self.membership.peers.get(address)?.voter === true;
}

/** Returns the live peer with this boot if the datagram carries its cookie. */
export function speaker(self: MemberState, boot: Boot, cookie: Cookie): MemberInfo | undefined {
  const peer = self.membership.byBoot.get(boot);
  return peer?.expected === cookie ? infoOf(peer) : undefined;
}

/**
 * Returns each live peer's address and cookie, for application broadcasts. The cookie is `NO_COOKIE` until the peer has
 * issued one.
 */
export function addressees(self: MemberState): { address: string; boot: Boot; cookie: Cookie }[] {
  return [...self.membership.byBoot.values()].map((peer) => ({
    address: peer.address,
    boot: peer.boot,
    cookie: cookieTo(peer),
  }));
}

/** The peers that must hear this member's leave first-hand, and the cookie for each. */
export function leaveAddressees(self: MemberState): { address: string; cookie: Cookie }[] {
  return [...audience(self.membership)].map((peer) => ({ address: peer.address, cookie: cookieTo(peer) }));
}

/** Advances the clocks and ends expired leases before the input is processed. */
function begin(self: MemberState, { now, wall }: Input): void {
  const { context, election } = self;
  empty(context.effects);
  context.pool.reset();
  context.now = Math.max(context.now, now);
  context.wall = wall;
  self.isBootSpent ||= hasJumped(election, context);
  noteClocks(election);
  endLapsedLease(election);
  endLapsedLeases(election);
  reviewBoot(self);
  const { interval, timeout } = context.config;
  // Packets that arrived while this member was paused may still be unread.
  if (context.now - self.dueAt > timeout / 2) postpone(election, interval);
}

function tick(self: MemberState): void {
  const { membership, context: { now, config } } = self;
  const late = now - self.nextHeartbeat;
  if (late > config.interval) forgiveSilence(membership, late);
  reviewCongestion(membership);
  reviewProbes(membership);
  reviewSuspects(membership);
  if (now >= self.nextHeartbeat) heartbeat(self);
  else if (isRepeatDue(self)) repeat(self);
}

/** When the next tick is due. */
function nextTick(self: MemberState): number {
  const { membership, election, closing, nextHeartbeat, context: { now } } = self;
  const membershipDue = Math.min(nextRemovalDue(membership), nextProbeDue(membership));
  const due = Math.min(nextHeartbeat, membershipDue, nextDue(election), nextRepeatDue(self));
  const closingDue = closing === undefined ? Infinity : nextClosingDue(closing);
  return closingDue > now ? Math.min(due, closingDue) : due;
}
