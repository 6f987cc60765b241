/**
 * Decides when to stand. The member of rank r waits r intervals. The heaviest member therefore wins uncontested, and a
 * member without a quorum does not block the rest.
 *
 * @module
 */

import { isSlow } from "../membership/congestion.ts";
import { isDelisted } from "../membership/listing.ts";
import type { Peer } from "../membership/peer.ts";
import { ofLate } from "../membership/pace.ts";
import { isListedVoter, isMeshed, isTrusted } from "../membership/state.ts";
import { gossipIntervals } from "../membership/swim.ts";
import { nextRandom } from "../util/random.ts";
import { stand } from "./candidate.ts";
import { isEligible } from "./eligibility.ts";
import { LAST_RESORT, turnOf } from "./patience.ts";
import { heaviest, outranks } from "./rank.ts";
import { endBackoff } from "./recovery.ts";
import { type ElectionState, isQuorum, isWithholding, recordOf } from "./state.ts";
import { isVoteFree } from "./voter.ts";

/**
 * Number of ranks that wait one interval each. There may be a thousand lower ranks, so they spread randomly over a
 * second window of the same length.
 */
const RANKS = 4;
/** Turns for which a member of a lower rank looks for a quorum, and the most for which it then pauses. */
const SEARCH = 2;
const PAUSE = 20;

/**
 * Delay per rank once its turn has passed, as a fraction of the interval. It orders members that become ready at the
 * same time.
 */
const STAGGER = 0.25;

/**
 * Stands if there is no leader, this member's vote is free, a quorum is reachable, and all heavier members have had
 * their chance. Recomputing the rank per packet is too expensive in a large cluster, so `anew` is set only when it is
 * cheap or the input is not a packet.
 */
export function considerStanding(self: ElectionState, anew: boolean): void {
  if (!isVacant(self)) {
    self.outOfReachSince = undefined;
    self.vacantSince = undefined;
    self.readySince = undefined;
    self.standsAt = undefined;
    return;
  }
  if (self.vacantSince === undefined) {
    self.vacantSince = self.context.now;
    self.lot = nextRandom(self.context.random);
  }
  noteReach(self);
  if (self.candidacy !== undefined) return;
  const canStand = isVoteFree(self) && (isSuccessor(self) || self.outOfReachSince === undefined);
  if (canStand !== (self.readySince !== undefined)) self.readySince = canStand ? self.context.now : undefined;
  else if (!anew && !isSuccessor(self) && !(canStand && isTurn(self))) return;
  self.rank = rankOf(self);
  self.standsAt = standingAt(self, self.vacantSince);
  if (!canStand || self.context.now < self.standsAt) return;
  stand(self, isSuccessor(self) ? self.successor!.released : undefined);
}

/** Keeps this member from standing for the next `ms`. */
export function postpone(self: ElectionState, ms: number): void {
  self.standNotBefore = Math.max(self.standNotBefore, self.context.now + ms);
}

/** Whether this member's turn to stand has come, according to its last computed rank. */
function isTurn({ standsAt, context }: ElectionState): boolean {
  return standsAt !== undefined && context.now >= standsAt;
}

/**
 * Resets the backoff if this member was cut off for a full timeout. Earlier failures say nothing about its current
 * links.
 */
function noteReach(self: ElectionState): void {
  const { outOfReachSince, context: { now, config } } = self;
  if (!reachesQuorum(self)) {
    self.outOfReachSince ??= now;
    return;
  }
  if (outOfReachSince === undefined) return;
  self.outOfReachSince = undefined;
  if (now - outOfReachSince >= config.timeout) endBackoff(self);
}

/** Whether this member will stand within an interval, if it can. */
export function isAboutToStand(self: ElectionState): boolean {
  const { standsAt, vacantSince, standNotBefore, rank, lot, membership, context: { now, config } } = self;
  if (standsAt === undefined || vacantSince === undefined) return false;
  const soon = now + config.interval;
  if (isMeshed(membership)) return soon >= standsAt;
  return soon >= standNotBefore && isSearchDue(self, rank, lot, soon - vacantSince - hearingOf(self) * config.interval);
}

/**
 * Whether a member of a large cluster pings the voters, `waited` ms into a vacancy. The highest ranks persist once their
 * turn has come. The others would swamp the voters together. While a quorum answers promptly, voters persist and
 * non-voters take turns until they reach it. Otherwise voters take turns and non-voters wait.
 */
export function isSearchDue(self: ElectionState, rank: number, lot: number, waited: number): boolean {
  const { votes } = self.membership.electorate;
  const isPrompt = hasPromptQuorum(self);
  if (rank <= RANKS || (isPrompt && (votes || reachesQuorum(self)))) {
    return waited >= waitOf(rank, lot) * self.context.config.interval;
  }
  if (!isPrompt && !votes) return false;
  const pause = Math.min(rank - RANKS, PAUSE);
  const turns = waited / turnOf(self) - RANKS - pause * lot;
  return turns >= 0 && turns % (SEARCH + pause) < SEARCH;
}

/** Whether a quorum of voters is alive and not known to be slow. */
function hasPromptQuorum(self: ElectionState): boolean {
  const { membership, membership: { electorate, voters } } = self;
  const prompt = voters.items.filter((peer) => peer.alive && !isSlow(membership, peer)).length +
    (electorate.votes ? 1 : 0);
  return isQuorum(self, prompt, prompt);
}

/**
 * Returns the heaviest peer that is alive, eligible and not quarantined. If `id` is given, only that peer is
 * considered.
 */
export function findSuccessor(self: ElectionState, id?: string): Peer | undefined {
  return heaviest(rivals(self).filter((peer) => (id === undefined || peer.id === id) && isReady(self, peer)));
}

/** Returns the reason why leadership cannot be handed to member `id`, or undefined if it can. */
export function obstacleTo(self: ElectionState, id: string): string | undefined {
  const { membership, context: { config } } = self;
  if (id === config.id) return "it is this member itself";
  const peer = membership.byId.get(id);
  if (peer === undefined) return "no member with that id is alive";
  if (!peer.eligible) return "it is not eligible";
  if (!isTrusted(membership, peer) || isDelisted(membership, peer)) return "it is not in the list of members";
  if (!rivals(self).includes(peer)) return "it is suspected to have failed";
  return isReady(self, peer) ? undefined : "it has just started, and does not vote yet";
}

/** Whether the peer could take over immediately. A quarantined voter lacks even its own vote. */
export function isReady(self: ElectionState, peer: Peer): boolean {
  return !peer.voter || recordOf(self, peer).voting;
}

/** Whether this member knows no leader and may lead. */
function isVacant(self: ElectionState): boolean {
  return isEligible(self) && self.leader === undefined && !isWithholding(self);
}

/** Whether a quorum of voters, including this member, can vote and has recently confirmed hearing this member. */
export function reachesQuorum(self: ElectionState): boolean {
  const { context: { now }, membership: { electorate, voters: { items } } } = self;
  // Until discovery has answered, a member hears nobody. Even with quorum "none" it must not lead then.
  if (electorate.size === Infinity) return false;
  let [named, all] = [isListedVoter(self.membership) ? 1 : 0, electorate.votes ? 1 : 0];
  for (let place = 0; place < items.length; place++) {
    const peer = items[place]!;
    const hears = peer.alive && now - peer.lastHeardBy <= ofLate(self.membership);
    if (!hears || !recordOf(self, peer).voting) continue;
    all += 1;
    if (!peer.leaving) named += 1;
  }
  return isQuorum(self, named, all);
}

/** Returns how many members may stand before this one. */
function rankOf(self: ElectionState): number {
  const { offices, context: { now, config } } = self;
  if (isSuccessor(self)) return 0;
  const named = self.successor;
  const waits = named !== undefined && now < named.until && self.membership.byBoot.has(named.boot);
  const heavier = rivals(self).filter((peer) =>
    named?.boot === peer.boot || (outranks(peer, config) && now >= offices.heldBackUntil(peer))
  );
  return Math.max(heavier.length, waits ? 1 : 0);
}

/** Returns the intervals by which the heaviest member may learn of a vacancy later, because gossip takes time. */
function hearingOf({ membership }: ElectionState): number {
  return gossipIntervals(membership.byBoot.size) - 1;
}

function standingAt(self: ElectionState, vacantSince: number): number {
  const { now, config: { interval, timeout } } = self.context;
  if (isSuccessor(self)) return vacantSince;
  const rank = waitOf(self.rank, self.lot);
  const inTurn = vacantSince + (rank + hearingOf(self)) * interval;
  const staggered = (self.readySince ?? now) + rank * STAGGER * interval;
  const deferred = self.isLastResort ? vacantSince + LAST_RESORT * timeout + self.lot * interval : -Infinity;
  return Math.max(inTurn, staggered, deferred, self.standNotBefore);
}

/** Returns how many intervals a rank waits. `lot` is a random number in [0, 1) that stays fixed during a vacancy. */
export function waitOf(rank: number, lot: number): number {
  return rank <= RANKS ? rank : RANKS + Math.min(rank - RANKS, RANKS) * lot;
}

/** Whether the leader that released its term named this member. */
export function isSuccessor(self: ElectionState): boolean {
  const { successor, context: { config, now } } = self;
  return successor?.boot === config.boot && now < successor.until;
}

/** Returns the peers that may take over the default election. */
export function rivals(self: ElectionState): Peer[] {
  return healthyPeers(self).filter(({ eligible }) => eligible);
}

/**
 * Returns the listed peers that are not suspected, or were heard recently despite a suspicion. Excludes peers rumored to
 * have left.
 */
export function healthyPeers({ membership, context: { now, config: { interval, timeout } } }: ElectionState): Peer[] {
  const patience = Math.max(2 * interval, timeout / 2);
  const isDoubted = ({ suspicion, lastSign }: Peer): boolean =>
    suspicion !== undefined && (suspicion.left || now - lastSign > patience);
  return [...membership.byBoot.values()].filter((peer) =>
    isTrusted(membership, peer) && !isDelisted(membership, peer) && !isDoubted(peer)
  );
}
