/**
 * Decides what to write. The leader keeps the voters up to date. Other members append a set only when nobody leads, or
 * to keep a lease of their own.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { haveCaughtUp, prepareVoters } from "../election/claims.ts";
import { holdsLease, leadIn } from "../election/state.ts";
import { isMeshed } from "../membership/state.ts";
import { UNKNOWN_BOOT } from "../message/message.ts";
import { currentOf, lists, type RecordedSet, type WitnessRecord } from "../message/record.ts";
import { hashOf } from "../util/hash.ts";
import {
  blankEnds,
  type Change,
  type Draft,
  halfOf,
  knowsNoCluster,
  lapsesAt,
  mayRenew,
  outvotedAt,
} from "../voters/mod.ts";
import { chooseSet, decidesDurations, isGoing, isSameChoice, reaches, reachesAll, reachesPeer } from "./choice.ts";
import { isLosingQuorum, isOutstayingVoters } from "./holders.ts";
import { followsPlatform } from "./platform.ts";
import { isLeaving, statusOf, type WitnessState } from "./state.ts";

/** Timeouts for which a member without a witness counts as heard. It pings an absent peer twice in a timeout. */
const OTHER_KIND = 3;
/** Timeouts for which a request for the nonce shows that its sender runs. */
const STILL_ASKED = 2;
/** The least time between two notices, the share that a member may add to it, and how rare a small share is. */
const NOTICE_PAUSE = { outages: 1 / 5, timeouts: 3, jitter: 1 / 3, skew: 4 };
/** Timeouts for which a member must have led before it replaces a voter that only others reach. */
const STEADY_LEAD = 15;
/** Timeouts after which better voters are appended although they have not voted for all of this member's leads. */
const LONGEST_CATCH_UP = 30;
/** Timeouts for which learners go on after this member has ceased to tend the record. The next one likely chooses them. */
const STALE_CHOICE = 5;

/** Whether the record lists a voter whose end only this member may know. */
export function owesEnd({ ownEnds, recorded: { record, base } }: WitnessState): boolean {
  if (ownEnds.size === 0 || record === undefined || base !== record) return false;
  return [...ownEnds].some((boot) => lists(record.sets, boot) && !record.ended.includes(boot));
}

/** Whether a listed member without a witness runs. It may lead, whatever the record says. */
export function hearsOtherKind({ otherKindAt, context: { now, config } }: WitnessState): boolean {
  return now - otherKindAt < OTHER_KIND * config.timeout;
}

/** Whether a peer may lead under another record, or under none. New voters would elect a second leader beside it. */
function hearsRival(self: WitnessState): boolean {
  return hearsOtherKind(self) || self.context.now < self.otherRecordUntil;
}

/**
 * Returns the listed members that this one cannot hear. They may still lead under a record that was deleted. A Job's pod
 * counts only once it has shown that it runs a member.
 */
export function unheard(self: WitnessState): string[] {
  const { membership, context: { voters: { discovered = new Set<string>() } } } = self;
  // No member had a lease just before the record was found missing, so the silent ones are old pods.
  if (self.recorded.baseAt - (self.election.witnessNews.lockedOutAt ?? -Infinity) < self.config.outage) return [];
  return [...discovered].filter((address) => {
    const peer = membership.peers.get(address)!;
    if (peer.boot === UNKNOWN_BOOT && membership.listing.jobPods.has(address)) return false;
    // Gossip does not say whether a member has a record. In a large cluster those that met it would have that record.
    return !peer.alive || (isMeshed(membership) && statusOf(self, peer) === undefined);
  });
}

/** A new member listens first, so that it chooses among all that run. One that started alone knows that none does. */
export function listensUntil({ recorded, election: { lease }, context: { config } }: WitnessState): number {
  return lease.startedAt + (recorded.predecessors === undefined ? config.timeout : 0);
}

/** Returns when this member founds a cluster if there is still no record, and it hears of none. */
export function foundsAt(self: WitnessState): number {
  const { config, recorded: { baseAt }, context: { config: { timeout } } } = self;
  const isInDoubt = config.founding === "when-heard" && unheard(self).length > 0;
  return Math.max(listensUntil(self), self.otherLineageAt + timeout, isInDoubt ? baseAt + config.outage : -Infinity);
}

/** Returns the write that is due, if any. */
export function chooseWrite(self: WitnessState): Draft | undefined {
  const { recorded: { base, record, ended }, election, context: { now, config } } = self;
  if (owesEnd(self)) return { keep: record!.sets, notice: record!.notice };
  const holds = holdsLease(election);
  const isNew = now < listensUntil(self);
  if (base === undefined || ended.has(config.boot) || (!holds && (isNew || isLeaving(self)))) return undefined;
  if (base !== record) return chooseStart(self);
  return chooseChange(self, record!);
}

/** Whether the witness holds a blank that this member has to wait for. */
export function awaitsBlank({ config, recorded }: WitnessState): boolean {
  return recorded.base?.sets.length === 0 && !(config.founding === "quick" && knowsNoCluster(recorded));
}

/** Handles a witness that does not hold this member's record. */
function chooseStart(self: WitnessState): Draft | undefined {
  const { config, recorded, recorded: { record }, context: { now } } = self;
  if (awaitsBlank(self)) {
    if (now < blankEnds(recorded) || hearsRival(self)) return undefined;
    return { keep: [], append: chooseSet(self), notice: false };
  }
  if (record !== undefined) return "blank";
  if (hearsOtherKind(self)) return undefined;
  if (config.founding === "patient") return "blank";
  return now < foundsAt(self) ? undefined : { found: chooseSet(self) };
}

function chooseChange(self: WitnessState, record: WitnessRecord): Change | undefined {
  const { recorded, election, context: { now, config } } = self;
  forgetStaleChoice(self);
  const isLed = election.leader !== undefined;
  const leads = leadIn(election) !== undefined;
  const rescues = (isLosingQuorum(self) || isOutstayingVoters(self)) && !hearsRival(self);
  if (isLed && !leads && !rescues && record.sets.length === 1 && !record.notice) return undefined;
  const current = currentOf(record);
  const keep = record.sets.filter((set) => now < lapsesAt(recorded, set));
  const rest = keep.includes(current) ? keep : [...keep, current];
  const isQuorate = reachesAll(self, rest);
  const isStuck = !isLed && !holdsLease(election) && !isQuorate && !hasQuorumNearby(self) && !hearsRival(self);
  // The voters must follow the fleet even if no member is willing to lead the default election.
  const tends = leads || (isQuorate && !isLeaving(self) && now - (self.vacantSince ?? now) >= config.timeout);
  if (isStuck || rescues || (tends && isAppendDue(self, record, isQuorate))) {
    const append = chooseSet(self);
    const isNew = !isSameChoice(append, current) && keep.length < LIMITS.recordedSets;
    // A copy of a store parts from its original.
    const renews = self.isRefused && mayRenew(recorded);
    if (isNew && keep.every((set) => hasHalf(self, set))) return { keep, append, notice: false, renews };
  }
  // A write that only drops a set would make those that wait for the notice begin again.
  if (record.notice) return isQuorate ? { keep: rest, notice: false } : undefined;
  if (rest.length < record.sets.length) return { keep: rest, notice: false };
  const mayAnnounce = now >= announcesFrom(self, current) && !awaitsAdmission(self);
  return isStuck && mayAnnounce && !keep.every((set) => hasHalf(self, set)) ? { keep: rest, notice: true } : undefined;
}

/**
 * Whether the voters are silent only because the store is slow with this member's nonce. A notice would slow it further.
 * The wait has an end, because voters that have lost the store ask forever.
 */
function awaitsAdmission({ admission, isRefused, context: { now, config } }: WitnessState): boolean {
  if (admission === undefined || isRefused) return false;
  return now - admission.askedAt < STILL_ASKED * config.timeout && now - admission.since < LIMITS.storeCallTimeout;
}

/**
 * Returns from when this member may write a notice. New voters need a moment to answer, and a member that reaches only
 * the witness must not disturb them all the time. Each has its own pause, or those that started together would always
 * write together.
 */
export function announcesFrom(self: WitnessState, { outage }: RecordedSet): number {
  const { boot, timeout } = self.context.config;
  const least = Math.max(NOTICE_PAUSE.outages * outage, NOTICE_PAUSE.timeouts * timeout);
  // Short pauses are rare, so that one member is well ahead even among many.
  const share = Math.max(0, 1 + Math.log(hashOf(boot) / 2 ** 32) / NOTICE_PAUSE.skew);
  const pause = least * (1 + NOTICE_PAUSE.jitter * share);
  return Math.max(self.currentSince + timeout, self.noticeAt + pause);
}

/** Whether half of a set answers or has moved on, so that it blocks no lease once it is outgoing. */
function hasHalf(self: WitnessState, set: RecordedSet): boolean {
  const { recorded } = self;
  const settled = set.voters.filter((voter) => reaches(self, voter) || recorded.ended.has(voter.boot));
  return outvotedAt(recorded, set) < Infinity || settled.length >= halfOf(set.voters.length);
}

function hasQuorumNearby(self: WitnessState): boolean {
  const { membership, recorded: { record }, context: { now, config } } = self;
  for (const peer of membership.byBoot.values()) {
    const status = statusOf(self, peer);
    if (status?.hasQuorum !== true || status.lineage !== record!.lineage) continue;
    if (now - status.heardAt < config.timeout && reachesPeer(self, peer)) return true;
  }
  return false;
}

function forgetStaleChoice(self: WitnessState): void {
  const { now, config } = self.context;
  if (self.betterSince === undefined || now < self.choosesAt + STALE_CHOICE * config.timeout) return;
  self.betterSince = undefined;
  prepareVoters(self.election, []);
}

/** Whether the quorum is lost, a voter is leaving, or better voters have been at hand for a timeout. */
function isAppendDue(self: WitnessState, record: WitnessRecord, isQuorate: boolean): boolean {
  const { now, config: { timeout } } = self.context;
  const current = currentOf(record);
  if (!isQuorate || current.voters.some((voter) => isGoing(self, voter))) return true;
  if (now >= self.choosesAt) {
    self.choosesAt = now + timeout / 2;
    const choice = chooseSet(self);
    const isBetter = decidesDurations(self)
      ? !isSameChoice(choice, current)
      : mayImprove(self, current) && !isSameChoice({ ...current, voters: choice.voters }, current);
    self.betterSince = isBetter && !defersToPeers(self, current) ? self.betterSince ?? now : undefined;
    const future = self.betterSince === undefined ? [] : choice.voters;
    prepareVoters(self.election, future.flatMap(({ boot }) => self.membership.byBoot.get(boot) ?? []));
  }
  const timeouts = haveCaughtUp(self.election) ? 1 : LONGEST_CATCH_UP;
  return record.sets.length === 1 && now - (self.betterSince ?? now) >= timeouts * timeout;
}

/**
 * Whether a member that is not first in turn may append better voters. Members can get different lists from the platform,
 * and would overwrite each other. So it then only mends what all agree on, in case the first one has lost the witness.
 */
function mayImprove(self: WitnessState, { voters }: RecordedSet): boolean {
  return !followsPlatform(self) || voters.length === 1 || voters.some((voter) => !reaches(self, voter));
}

/**
 * Whether a voter is beyond this member's reach but seems to run, and this member is no steady leader. The next one to
 * tend the set may reach that voter and put it back, and so on without end.
 */
function defersToPeers(self: WitnessState, { voters }: RecordedSet): boolean {
  const { election, membership, context: { now, config } } = self;
  if (now - (leadIn(election)?.startedAt ?? now) >= STEADY_LEAD * config.timeout) return false;
  return voters.some(({ boot }) => {
    const peer = membership.byBoot.get(boot);
    return peer?.alive === true && peer.suspicion === undefined && !reachesPeer(self, peer);
  });
}
