/**
 * Paces the claims and releases of named elections, so that thousands of them do not delay the heartbeats. A claim asks
 * a voter for its vote, and a release frees that vote.
 *
 * Each peer has a congestion window (`window.ts`). A claim or release is first _queued_ there. When the window has
 * room, it is sent in a datagram, which is then _in flight_. A flight ends in one of three ways:
 *
 * - Answered: its room is free again.
 * - Overtaken: the peer has answered a later datagram first. The flight counts as lost, and its content is queued
 *   again.
 * - Expired: it has had no answer for a timeout. Its content is queued again, and the window shrinks.
 *
 * The windows also limit in how many vacant elections this member stands at once, because a candidacy whose claims wait
 * in a queue would time out.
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
/**
 * The longest time, in timeouts, for which congested named elections wait while the default election is vacant. The
 * wait has a limit because the default election may have no candidate that can win.
 */
const DEFAULT_FIRST = 5;
/**
 * The longest time, in timeouts, for which thousands of vacant elections wait until a new member becomes a voter. The
 * wait has a limit because the witness, which records the voters, may be unreachable.
 */
const VOTERS_FIRST = 10;
/** A lease's renewal is overdue once less than this is left of the lease, in timeouts. */
const LOW_LEASE = 0.4;
/**
 * The additional turns for which lower-ranked candidates wait under congestion, because a closed window may be delaying
 * the top-ranked one. A turn is the head start of one rank over the next.
 */
const CONGESTED_TURNS = 4;

/** Returns in how many more named elections this member may stand: as many as it can claim from a quorum at once. */
export function roomToStand(self: ElectionState): number {
  if (hasUrgentWork(self) && isCongested(self)) return 0;
  if (self.named.open.size > LIMITS.unpacedElections && expectsVoters(self)) return 0;
  return ofQuorum(self, ({ spare }) => spare);
}

/**
 * Whether the witness is about to record new members as voters. Standing waits for that, because every lead that began
 * earlier would have to claim the votes of the new voters too.
 */
function expectsVoters({ membership, witnessNews, context: { now, config, voters } }: ElectionState): boolean {
  const staying = [...membership.byBoot.values()].filter(({ eligible }) => eligible);
  return witnessNews.lacksVoters && voters.set.current.size <= staying.length &&
    staying.some(({ aliveSince }) => now < aliveSince + VOTERS_FIRST * config.timeout);
}

/**
 * Whether something needs the network more than new named candidacies do: the default election has recently fallen
 * vacant, or the renewal of a lease is overdue.
 */
function hasUrgentWork({ default: { vacantSince }, lease, context: { now, config } }: ElectionState): boolean {
  return now < (vacantSince ?? -Infinity) + DEFAULT_FIRST * config.timeout ||
    lease.proposer.leases.some((each) => each !== undefined && each.deadline - now < LOW_LEASE * config.timeout);
}

/**
 * Returns the turns that a higher-ranked peer may need to stand in all vacant elections, at one batch per turn. It
 * assumes that the peer's windows are as large as this member's.
 */
export function turnsToFill(self: ElectionState): number {
  return self.named.open.size / batchSize(self) + (isCongested(self) ? CONGESTED_TURNS : 0);
}

function isCongested(self: ElectionState): boolean {
  return batchSize(self) <= 2 * WINDOW.least;
}

function batchSize(self: ElectionState): number {
  return Math.max(WINDOW.least, ofQuorum(self, ({ size }) => size));
}

/**
 * Measures each live voter's window, and returns the highest value that a quorum of them reaches, or 0. A member that
 * is a quorum by itself needs no window, and gets `LIMITS.electionsPerStep`.
 */
function ofQuorum(self: ElectionState, measure: (window: SendWindow) => number): number {
  const voters = self.membership.voterPeers.items.filter(({ alive }) => alive);
  const values = new Map(voters.map((peer) => [peer, measure(windowTo(self, peer))]));
  const isReached = (value: number): boolean => isQuorum(self, (peer) => (values.get(peer) ?? 0) >= value);
  return Math.max(0, ...[LIMITS.electionsPerStep, ...new Set(values.values())].filter(isReached));
}

/**
 * Sends the queued releases and claims that the windows have room for. Claims travel as parts of a request, so this
 * begins one, unless `hasAsked` says that the caller just has.
 */
export function sendQueued(self: ElectionState, hasAsked = false): void {
  const { named, windows, context: { now } } = self;
  // A new candidacy needs a request even if no claim can be sent, because this member votes for itself as it asks.
  if (!hasAsked && (named.hasStood || (windows.size > 0 && windows.values().some(hasClaimsToSend)))) {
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

/**
 * Handles a voter's answer to claims. Frees the room of the answered datagram, and queues the content of earlier
 * unanswered datagrams again, because they are lost.
 */
export function acknowledgeClaims(self: ElectionState, peer: Peer, from: Boot, { sequence, votes }: Answer): void {
  const window = self.windows.get(peer);
  if (window?.boot !== from || window.flights.length === 0) return;
  // An answer does not say which part of the request it belongs to, so the datagram is found by its first election. A
  // voter that refuses the whole request answers with sequence 0.
  const flight = window.flights.find((each) =>
    each.kind === "claims" && (each.sequence === sequence || sequence === 0) &&
    each.candidacies[0]!.election === votes[0]?.election
  );
  if (flight !== undefined) window.acknowledge(flight);
  const asked = self.lease.proposer.sent.get(sequence);
  refill(self, window, asked === undefined ? [] : window.takeOvertaken(asked.now + asked.backdated));
}

/**
 * Handles an ack whose nonce may be that of a release. If it is, frees the room of that datagram, and queues the
 * content of earlier unanswered datagrams again.
 */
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

/**
 * Queues the content of the `lost` datagrams again. If room is left after that, has the vacant elections reviewed,
 * because this member may be able to stand in more of them.
 */
function refill(self: ElectionState, window: SendWindow, lost: readonly Flight[]): void {
  for (const flight of lost) {
    if (flight.kind === "claims") claimAgain(self, window.peer, flight.candidacies);
    else for (const released of flight.message.terms) queueRelease(self, window.peer, released);
  }
  if (self.named.open.size > 0 && window.spare > 0) self.named.isDirty = true;
}

/**
 * Queues the content of expired datagrams again, repeats releases, and drops the windows that are not needed any more.
 * Call it on every heartbeat.
 */
export function reviewWindows(self: ElectionState): void {
  const { windows, membership, context: { now, config } } = self;
  if (windows.size === 0) return;
  for (const [peer, window] of windows) {
    const expired = window.takeExpired();
    const isIdle = window.queued + window.flights.length + expired.length === 0 &&
      now >= window.usedAt + UNUSED_FOR * config.timeout;
    // If another process has taken the peer's address, it holds none of the votes that this window deals with.
    const isGone = peer.boot !== window.boot || membership.peers.get(peer.address) !== peer;
    // Releases to a voter are retried however long it is silent. Without the release, its vote would stay in force for
    // as long as this member renews any lease.
    const isGivenUp = !isAsked(self, peer) && (window.isSilent || !peer.alive);
    if (isIdle || isGone || isGivenUp) windows.delete(peer);
    else if (expired.length > 0) refill(self, window, expired);
    else repeatReleases(self, window);
  }
}

/**
 * Shrinks every voter's window to the least size. Call it when a lease has expired, which is a clear sign of
 * congestion.
 */
export function shrinkWindows(self: ElectionState): void {
  for (const peer of self.membership.voterPeers.items) windowTo(self, peer).shrink();
}
