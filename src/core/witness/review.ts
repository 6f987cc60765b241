/**
 * Applies an adopted record, and reacts to elapsed time.
 *
 * @module
 */

import { forgetClaims, reviewAllOwed } from "../election/claims.ts";
import { sooner } from "../election/review.ts";
import { isHolder } from "../election/state.ts";
import { forgetMismatch, setCutOff, setLacksVoters, setWaiting } from "../election/witness_news.ts";
import type { List } from "../input.ts";
import { reviewVoters } from "../lease/mod.ts";
import { followVoters } from "../membership/recorded_voters.ts";
import { audience } from "../membership/state.ts";
import {
  currentOf,
  isSameRecord,
  keyOf,
  lists,
  type RecordedSet,
  type RecordedVoter,
  type WitnessRecord,
} from "../message/record.ts";
import { isDisplaced, lapsesAt, reviewMoves } from "../voters/mod.ts";
import { isGoing, lacksVoters, reaches, reachesAll, reachesPeer, stayingPeers, uptimesOf } from "./choice.ts";
import { notePeerNotice, reviewPeerNotices } from "./cut_off.ts";
import { noteShortened } from "./damping.ts";
import { tell } from "./exchange.ts";
import { nextSilenceDue } from "./holders.ts";
import { announcesFrom, listensUntil, owesEnd } from "./policy.ts";
import { considerAsking } from "./requests.ts";
import { statusOf, type WitnessState } from "./state.ts";
import { isOnlyWaiting } from "./status.ts";

/** Intervals in which a closing member hears of others that close at the same moment. */
const CROSSING = 1 / 8;
/** Timeouts for which a write may wait for a blocked main thread, and then for the start of the witness's thread. */
const LATE_WRITE = 2;

/**
 * Catches up with the voters after an adoption or a new boot. Returns whether there was one.
 * `isNews` means that no peer has sent the record, so they may all lack it.
 */
export function applyRecord(self: WitnessState, isNews: boolean): boolean {
  const { recorded, recorded: { record }, membership, election, context: { now, voters, config: { boot } } } = self;
  if (self.adoptions === recorded.adoptions && self.boot === boot) return false;
  if (self.boot !== boot) oweEnd(self, self.boot);
  self.boot = boot;
  self.adoptions = recorded.adoptions;
  self.dueAt = now;
  if (record === undefined) return false;
  for (const voter of record.sets.flatMap(({ voters }) => voters)) {
    if (isDisplaced(recorded, voter)) oweEnd(self, voter.boot);
  }
  // The peer was only ahead, as a founder is.
  if (record.lineage === self.otherLineage) {
    self.otherRecordUntil = -Infinity;
    if (self.applied === undefined) forgetMismatch(election.witnessNews);
  }
  if (record.notice) {
    self.noticeAt = now;
    notePeerNotice(self, [...membership.peers.values()].filter((peer) => !reachesPeer(self, peer)));
  }
  const before = self.applied;
  self.applied = record;
  if (before === undefined || keyOf(currentOf(before)) !== keyOf(currentOf(record))) {
    self.currentSince = self.choosesAt = now;
    self.betterSince = undefined;
    if (before !== undefined) noteChange(self, currentOf(before), currentOf(record));
  } else if (isTendedAfar(self, before, record)) {
    setCutOff(election.witnessNews, true);
    // The notice may have come and gone between two reads.
    if (!before.notice) self.noticeAt = now;
  }
  followVoters(membership, self.voterSet, self.role);
  self.voterSet = voters.set;
  self.role = voters.role;
  setLacksVoters(election.witnessNews, lacksVoters(self));
  if (reviewVoters(election.lease)) reviewAllOwed(election);
  forgetClaims(election);
  for (const peer of isNews ? audience(membership) : []) {
    const known = statusOf(self, peer);
    if (known !== undefined) tell(self, peer, known);
  }
  return true;
}

/** Notes what the choice of later sets goes by. */
function noteChange(self: WitnessState, before: RecordedSet, next: RecordedSet): void {
  if (next.outage < before.outage) noteShortened(self, uptimesOf(self, stayingPeers(self)));
  const isLost = (voter: RecordedVoter): boolean => !lists([next], voter.boot) && !reaches(self, voter);
  if (before.voters.some(isLost)) self.voterLostAt = self.context.now;
}

/** Whether a new version shows that the voters run. Only a member that hears a quorum writes just to remove a notice. */
function isTendedAfar(
  { currentSince, hasQuorum, context }: WitnessState,
  before: WitnessRecord,
  record: WitnessRecord,
): boolean {
  if (hasQuorum || before === record || context.now - currentSince < context.config.timeout) return false;
  return isSameRecord({ ...before, version: record.version, notice: false }, record);
}

/** Notes that a member which seems silent runs, and has yet to admit this one. */
export function noteAsked(self: WitnessState): void {
  const { now } = self.context;
  self.admission = { since: self.admission?.since ?? now, askedAt: now };
}

/** Takes what the platform tells of the members: which it is about to kill, and in which zones they run. */
export function notePlatform(self: WitnessState, { terminating = [], zones }: List): void {
  self.terminating = terminating;
  self.zones = zones;
}

/** Notes that a member with another store has refused this one. */
export function noteRefusal(self: WitnessState): void {
  self.isRefused = true;
}

/** Sees to it that the record learns of the end of this member, or of an earlier holder of its address. */
export function oweEnd(self: WitnessState, boot: string): void {
  if (lists(self.recorded.record?.sets ?? [], boot) || boot === self.context.config.boot) self.ownEnds.add(boot);
  // A member that ends has no time to back off after earlier failures.
  if (boot === self.context.config.boot) self.busyUntil = self.writesFrom = self.writingUntil;
  self.dueAt = self.context.now;
}

/** Runs after every input. Datagrams come too often to think anew after each, unless a record is changing. */
export function reviewWitness(self: WitnessState, isPacket: boolean): void {
  const { recorded, recorded: { record }, election, context: { now, voters } } = self;
  const isLed = election.leader !== undefined;
  if (voters.discovered === undefined) return void (self.dueAt = Infinity);
  if (isPacket && now < self.dueAt && isLed === (self.vacantSince === undefined) && record?.sets.length === 1) return;
  self.vacantSince = isLed ? undefined : self.vacantSince ?? now;
  reviewMoves(recorded);
  reviewPeerNotices(self);
  setLacksVoters(election.witnessNews, lacksVoters(self));
  self.hasQuorum = isLed || (record !== undefined && reachesAll(self, record.sets));
  if (self.hasQuorum) setCutOff(election.witnessNews, false);
  // Then the voters use this member's store, and the refusal came from a member on a copy.
  if (self.hasQuorum || election.witnessNews.isCutOff) self.isRefused = false;
  if (!election.joined) setWaiting(election.witnessNews, isOnlyWaiting(self));
  let due = sooner(sooner(Infinity, considerAsking(self), now), listensUntil(self), now);
  if (record !== undefined) { for (const set of record.sets) due = sooner(due, lapsesAt(recorded, set), now); }
  // All members have their heartbeats at the same moments.
  if (election.witnessNews.isCutOff) due = sooner(due, announcesFrom(self, currentOf(record!)), now);
  self.dueAt = Math.min(due, nextSilenceDue(self));
}

/** Whether this closing member is a voter, and a peer that stays or still leads needs its vote. */
export function isVoteNeeded(self: WitnessState): boolean {
  const { membership, election: { lease }, context: { now, voters } } = self;
  if (voters.role === "none") return false;
  return stayingPeers(self).length > 0 || [...membership.byBoot.keys()].some((boot) => {
    const support = lease.acceptor.supports.get(boot);
    return support !== undefined && support.elections > 0 && now < support.expiresAt;
  });
}

/**
 * Returns until when a member that began to close at `since` may yet become a voter, by a write that is under way. A set
 * that it had left by then could cost a peer its lease.
 */
export function mayBeChosenUntil(self: WitnessState, since: number): number {
  const { membership, election, recorded: { record }, context: { config: { interval, timeout } } } = self;
  if (record === undefined || ![...membership.byBoot.keys()].some((boot) => isHolder(election, boot))) return since;
  if (wasAboutToVote(self, since)) return since + LATE_WRITE * timeout;
  return since + (currentOf(record).voters.some((voter) => isGoing(self, voter)) ? timeout : CROSSING * interval);
}

/** Whether a lone voter had known this member for long enough to choose it. It has no majority without those it adds. */
function wasAboutToVote(self: WitnessState, since: number): boolean {
  const { currentSince, recorded: { record }, context: { voters, config: { timeout } } } = self;
  return voters.role === "none" && currentOf(record!).voters.length === 1 && since - currentSince >= timeout;
}

/** As {@linkcode isEndUnrecorded}, also for a member that has yet to end. */
export function mayBeListedAsLive(self: WitnessState): boolean {
  const { recorded: { record }, context: { config: { boot } } } = self;
  return isEndUnrecorded(self) || (record !== undefined && lists(record.sets, boot) && !record.ended.includes(boot));
}

/** Whether the record lists this ended member as a live voter, or a write of its own whose outcome is unknown may. */
export function isEndUnrecorded(self: WitnessState): boolean {
  const { recorded: { record }, context: { config: { boot } } } = self;
  return owesEnd(self) || (self.readAt < self.listedAt && record?.ended.includes(boot) !== true);
}
