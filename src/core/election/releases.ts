/**
 * Releases. A release tells the voters that a term has ended, which frees their votes before they expire, and may name
 * a successor. It is repeated until it is acknowledged. Releases of named elections wait for room in the peer's
 * congestion window (`window.ts`), and that of the default election does not.
 *
 * @module
 */

import { hasEnded, releaseWith } from "../lease/mod.ts";
import { isSlow } from "../membership/congestion.ts";
import type { Peer } from "../membership/peer.ts";
import { send } from "../membership/sending.ts";
import { audience, isVoter, nextNonce } from "../membership/state.ts";
import { DEFAULT_ELECTION, type ElectionName, type ReleasedTerm } from "../message/message.ts";
import { RELEASE_BYTES } from "../message/size.ts";
import { type ElectionState, windowTo } from "./state.ts";
import { type Flight, type SendWindow, takePage } from "./window.ts";

/** Releases a term to its successor and to the voters it was `claimed` from. */
export function releaseTerm(self: ElectionState, released: ReleasedTerm, claimed: readonly Peer[]): void {
  const { membership, lease, closing, context: { now, config, voters } } = self;
  const next = released.successor === undefined ? undefined : membership.byBoot.get(released.successor);
  const successor = next === undefined ? [] : [next];
  if (released.election !== DEFAULT_ELECTION) {
    // A vote expires a timeout after the last request, so the voters of a member that has sent none for that long need
    // no release. If a delayed request has kept a vote in force, its voter sends a reminder (`reminders.ts`).
    const isSupported = now < lease.proposer.lastAt + config.timeout;
    for (const peer of [...successor, ...isSupported ? claimed : []]) queueRelease(self, peer, released);
    return;
  }
  // The successor is told first, because it has the most to do. The release also tells followers of the vacancy. With a
  // witness, a scale-down may close the successor and all voters at once. So a closing leader tells every peer, to
  // reach the members that stay.
  const mayShrink = closing && voters.kind.votesByProcess && next !== undefined;
  const followers = mayShrink ? membership.byBoot.values() : audience(membership);
  for (const peer of new Set([...successor, ...followers, ...claimed])) queueRelease(self, peer, released);
}

/**
 * Releases a vote that a peer has granted for a term that this member has given up. A named election that is not in
 * this member's election list is skipped, because the member never asked for a vote in it.
 */
export function releaseGrant(self: ElectionState, peer: Peer, election: ElectionName, term: number): void {
  if (election !== DEFAULT_ELECTION && !self.named.list.entries.has(election)) return;
  queueRelease(self, peer, { election, term, successor: undefined, unanswered: false });
}

/** Tells a peer that a term has ended: at once in the default election, and otherwise when its window has room. */
export function queueRelease(self: ElectionState, peer: Peer, released: ReleasedTerm): void {
  const { election, term } = released;
  // The term may come from a voter's answer. If this member could still stand for that term, it must not release it.
  if (!hasEnded(self.lease, election, term) || !(peer.alive || isVoter(self.membership, peer))) return;
  const window = windowTo(self, peer);
  if (term <= pendingTerm(window, election)) return;
  window.releases.set(election, released);
  if (peer.alive) sendReleases(self, window, 0);
}

/** Returns the newest term of an election whose release the peer has yet to acknowledge, or -Infinity. */
export function pendingTerm({ releases, flights }: SendWindow, election: ElectionName): number {
  let newest = releases.get(election)?.term ?? -Infinity;
  for (const flight of flights) {
    if (flight.kind !== "release") continue;
    for (const each of flight.message.terms) if (each.election === election) newest = Math.max(newest, each.term);
  }
  return newest;
}

/** Whether any peer has yet to acknowledge a release. */
export function awaitsReleases({ windows }: ElectionState): boolean {
  return windows.values().some(({ releases, flights }) =>
    releases.size > 0 || flights.some(({ kind }) => kind === "release")
  );
}

/** Sends the queued release of the default election, and up to `room` others. Returns the room that is left. */
export function sendReleases(self: ElectionState, window: SendWindow, room: number): number {
  const { releases } = window;
  const first = releases.get(DEFAULT_ELECTION);
  if (first !== undefined) {
    releases.delete(DEFAULT_ELECTION);
    tell(self, window, [first]);
  }
  while (room > 0 && releases.size > 0 && !window.isFull) {
    const page = takePage(releases, room, { room: self.context.config.rumorBytes, each: RELEASE_BYTES });
    tell(self, window, page);
    room -= page.length;
  }
  return room;
}

function tell({ membership, lease, context }: ElectionState, window: SendWindow, page: readonly ReleasedTerm[]): void {
  // The kernel takes terms back if they are far ahead of a voter's clock, and may then use them again. That can have
  // happened while a release was queued, so each term is checked again.
  const terms = page.filter(({ election, term }) => hasEnded(lease, election, term));
  if (terms.length === 0) return;
  const message = releaseWith(lease, nextNonce(membership, window.peer), terms);
  // An unanswered datagram that releases only this election is superseded, so it stops being tracked. Releases of the
  // default election are sent without regard to room, and would otherwise pile up in `flights`.
  const before = window.flights.findIndex((flight) => releasesOnly(flight, terms[0]!.election));
  if (before >= 0) window.flights.splice(before, 1);
  window.add({ kind: "release", sentAt: context.now, message });
  send(membership, window.peer, message);
}

/**
 * Sends two unanswered releases again: that of the default election, and the newest datagram if it is a release. A loss
 * usually shows when a later datagram is answered, but none may follow these. Nothing is repeated to a slow peer,
 * because the datagrams more likely wait in its queue.
 */
export function repeatReleases({ membership, context }: ElectionState, window: SendWindow): void {
  const { peer, flights, isSilent } = window;
  if (!peer.alive || isSilent || isSlow(membership, peer)) return;
  for (const flight of flights) {
    if (flight.kind !== "release" || flight.sentAt === context.now) continue;
    if (flight === flights.at(-1) || releasesOnly(flight, DEFAULT_ELECTION)) send(membership, peer, flight.message);
  }
}

function releasesOnly(flight: Flight, election: ElectionName): boolean {
  return flight.kind === "release" && flight.message.terms.every((each) => each.election === election);
}
