/**
 * Sends claims and releases as the peers' windows allow, and queues them again when they are lost.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import type { Peer } from "../membership/peer.ts";
import type { Answer, Boot } from "../message/message.ts";
import { claimAgain, isAsked, sendClaims } from "./claims.ts";
import { queueRelease, repeatReleases, sendReleases } from "./releases.ts";
import { ask } from "./requests.ts";
import { type ElectionState, isQuorum, windowTo } from "./state.ts";
import { type Flight, type SendWindow, WINDOW } from "./window.ts";

/** Timeouts after which the size of an unused window is out of date. */
const UNUSED_FOR = 5;
/** The longest that named elections wait for the default one, in timeouts. Its candidates may be unable to win. */
const DEFAULT_FIRST = 5;
/** The longest that thousands of vacancies wait for new voters, in timeouts. The store may be away. */
const VOTERS_FIRST = 10;
/** The rest of a lease, in timeouts, below which its renewal is overdue. */
const LOW_LEASE = 0.4;
/** The further turns for which lower ranks wait under congestion, because a closed window delays the top rank. */
const CONGESTED_TURNS = 4;

/** Returns in how many more named elections this member may stand: as many as it can claim from a quorum at once. */
export function roomToStand(self: ElectionState): number {
  if (hasUrgentWork(self) && isCongested(self)) return 0;
  if (self.named.open.size > LIMITS.unpacedElections && expectsVoters(self)) return 0;
  return ofQuorum(self, ({ spare }) => spare);
}

/** Whether newcomers are about to be recorded as voters. All leads that begin before that must be counted again. */
function expectsVoters({ membership, witnessNews, context: { now, config, voters } }: ElectionState): boolean {
  const staying = [...membership.byBoot.values()].filter(({ eligible }) => eligible);
  return witnessNews.lacksVoters && voters.set.current.size <= staying.length &&
    staying.some(({ aliveSince }) => now < aliveSince + VOTERS_FIRST * config.timeout);
}

/** Whether the default election is vacant, or a renewal is overdue. */
function hasUrgentWork({ default: { vacantSince }, lease, context: { now, config } }: ElectionState): boolean {
  return now < (vacantSince ?? -Infinity) + DEFAULT_FIRST * config.timeout ||
    lease.proposer.leases.some((each) => each !== undefined && each.deadline - now < LOW_LEASE * config.timeout);
}

/** Returns the turns that a peer may need to stand in all vacant elections, if its windows are like this member's. */
export function turnsToFill(self: ElectionState): number {
  return self.named.open.size / batchSize(self) + (isCongested(self) ? CONGESTED_TURNS : 0);
}

function isCongested(self: ElectionState): boolean {
  return batchSize(self) <= 2 * WINDOW.least;
}

function batchSize(self: ElectionState): number {
  return Math.max(WINDOW.least, ofQuorum(self, ({ size }) => size));
}

/** Returns the highest value that the windows of a quorum reach, or 0. A lone voter has only the limit of a step. */
function ofQuorum(self: ElectionState, measure: (window: SendWindow) => number): number {
  const voters = self.membership.voterPeers.items.filter(({ alive }) => alive);
  const values = new Map(voters.map((peer) => [peer, measure(windowTo(self, peer))]));
  const isReached = (value: number): boolean => isQuorum(self, (peer) => (values.get(peer) ?? 0) >= value);
  return Math.max(0, ...[LIMITS.electionsPerStep, ...new Set(values.values())].filter(isReached));
}

/** Sends what the windows have room for. `hasAsked` if the caller has just begun a request that claims can be part of. */
export function sendQueued(self: ElectionState, hasAsked = false): void {
  const { named, windows, context: { now } } = self;
  // A request also gives new candidacies this member's own vote.
  if (!hasAsked && (named.hasStood || (windows.size > 0 && [...windows.values()].some(hasClaimsToSend)))) {
    named.claimedAt = now;
    hasAsked = ask(self, false);
  }
  named.hasStood = false;
  if (windows.size === 0) return;
  for (const window of windows.values()) {
    if (window.queued === 0 || !isReachable(window)) continue;
    const room = sendReleases(self, window, window.room);
    if (hasAsked) sendClaims(self, window, room);
  }
}

function hasClaimsToSend(window: SendWindow): boolean {
  return window.claims.size > 0 && isReachable(window) && window.room > window.releases.size;
}

function isReachable({ peer, boot }: SendWindow): boolean {
  return peer.alive && peer.boot === boot;
}

/** Frees the room of the claims that a voter has answered, and of all that this answer has overtaken. */
export function acknowledgeClaims(self: ElectionState, peer: Peer, from: Boot, { sequence, votes }: Answer): void {
  const window = self.windows.get(peer);
  if (window?.boot !== from || window.flights.length === 0) return;
  // An answer does not say which part of the request it belongs to, and one that refuses support names no request.
  const flight = window.flights.find((each) =>
    each.kind === "claims" && (each.sequence === sequence || sequence === 0) &&
    each.candidacies[0]!.election === votes[0]?.election
  );
  if (flight !== undefined) window.acknowledge(flight);
  const asked = self.lease.proposer.sent.get(sequence);
  refill(self, window, asked === undefined ? [] : window.takeOvertaken(asked.now + asked.backdated));
}

/** Does the same for the release with this nonce, if there is one. */
export function acknowledgeRelease(self: ElectionState, from: Boot, nonce: number): void {
  if (self.windows.size === 0) return;
  for (const window of self.windows.values()) {
    if (window.boot !== from) continue;
    const flight = window.flights.find((each) => each.kind === "release" && each.message.nonce === nonce);
    if (flight === undefined) continue;
    window.acknowledge(flight);
    refill(self, window, window.takeOvertaken(flight.sentAt));
  }
}

/** Offers the room that has become free to the `lost` datagrams, and then to the vacancies. */
function refill(self: ElectionState, window: SendWindow, lost: readonly Flight[]): void {
  for (const flight of lost) {
    if (flight.kind === "claims") claimAgain(self, window.peer, flight.candidacies);
    else for (const released of flight.message.terms) queueRelease(self, window.peer, released);
  }
  if (self.named.open.size > 0 && window.spare > 0) self.named.isDirty = true;
}

/** Handles the datagrams that have had no answer, and drops the windows that have served. Call it on every heartbeat. */
export function reviewWindows(self: ElectionState): void {
  const { windows, membership, context: { now, config } } = self;
  if (windows.size === 0) return;
  for (const [peer, window] of windows) {
    const expired = window.takeExpired();
    const isIdle = window.queued + window.flights.length + expired.length === 0 &&
      now >= window.usedAt + UNUSED_FOR * config.timeout;
    // A new process at that address has promised nothing.
    const isGone = peer.boot !== window.boot || membership.peers.get(peer.address) !== peer;
    // A voter is never given up, because its vote would last as long as its support.
    const isGivenUp = !isAsked(self, peer) && (window.isSilent || !peer.alive);
    if (isIdle || isGone || isGivenUp) windows.delete(peer);
    else if (expired.length > 0) refill(self, window, expired);
    else repeatReleases(self, window);
  }
}

/** Handles the expiry of a lease, which is the plainest sign of congestion. */
export function shrinkWindows(self: ElectionState): void {
  for (const peer of self.membership.voterPeers.items) windowTo(self, peer).shrink();
}
