/**
 * The claims of named elections: which votes are missing, and when to ask for them.
 *
 * @module
 */

import { type Candidacy, requestWith } from "../lease/mod.ts";
import type { Peer } from "../membership/peer.ts";
import { send } from "../membership/sending.ts";
import { isVoter } from "../membership/state.ts";
import { DEFAULT_ELECTION } from "../message/message.ts";
import { CLAIM_BYTES } from "../message/size.ts";
import { candidacyIn, type ElectionState, namedCandidacies, participationIn, windowTo } from "./state.ts";
import { type SendWindow, takePage, WINDOW } from "./window.ts";

/** Whether this member's requests go to that peer. */
export function isAsked({ membership, named }: ElectionState, peer: Peer): boolean {
  return isVoter(membership, peer) || named.learners.includes(peer);
}

/** Lets future voters catch up, as Raft's learners do, if this member has too many leads to claim at once. */
export function prepareVoters(self: ElectionState, future: readonly Peer[]): void {
  const { named, membership, lease: { proposer } } = self;
  const learners = proposer.candidacies.size > WINDOW.initial
    ? future.filter((peer) => !isVoter(membership, peer))
    : [];
  if (learners.length === named.learners.length && learners.every((peer) => named.learners.includes(peer))) return;
  forgetClaims(self);
  named.learners = learners;
  for (const candidacy of namedCandidacies(self)) for (const peer of learners) reviewOwed(self, peer, candidacy);
}

/** Whether the votes that the learners still owe can be claimed at once. */
export function haveCaughtUp({ named: { learners, owed } }: ElectionState): boolean {
  return learners.every(({ address }) => (owed.get(address)?.size ?? 0) <= WINDOW.initial);
}

/** Claims the votes of a new candidacy at the end of the step. */
export function queueClaims(self: ElectionState, candidacy: Candidacy): void {
  self.named.hasStood = true;
  for (const peer of [...self.membership.voterPeers.items, ...self.named.learners]) owe(self, peer, candidacy);
}

/** Claims nothing more for a candidacy that has ended. */
export function cancelClaims({ named: { owed }, windows }: ElectionState, candidacy: Candidacy): void {
  for (const candidacies of owed.values()) candidacies.delete(candidacy);
  for (const { claims } of windows.values()) claims.delete(candidacy.election);
}

/** Records that a voter's vote has to be claimed. */
function owe(self: ElectionState, peer: Peer, candidacy: Candidacy): void {
  const { named: { owed }, context: { voters } } = self;
  if (!voters.kind.hasVotes || !isAsked(self, peer)) return;
  owed.set(peer.address, (owed.get(peer.address) ?? new Set<Candidacy>()).add(candidacy));
  claimAgain(self, peer, [candidacy]);
}

/** Claims votes that leads need before their lease ends. They count as renewals, and so begin with the largest window. */
export function oweAtOnce(self: ElectionState, peer: Peer, candidacies: readonly Candidacy[]): void {
  for (const candidacy of candidacies) owe(self, peer, candidacy);
  if (candidacies.some(({ elected }) => elected)) windowTo(self, peer).widen();
}

/** Stops claiming a voter's vote. */
export function settleClaim({ named, windows }: ElectionState, peer: Peer, candidacy: Candidacy): void {
  named.owed.get(peer.address)?.delete(candidacy);
  windows.get(peer)?.claims.delete(candidacy.election);
}

/** Handles a change of a voter's vote: it is claimed for as long as it is missing. */
export function reviewOwed(self: ElectionState, peer: Peer, candidacy: Candidacy): void {
  const { election, granted } = candidacy;
  if (election === DEFAULT_ELECTION || candidacyIn(self, election) !== candidacy) return;
  if (granted.has(peer.address)) settleClaim(self, peer, candidacy);
  else owe(self, peer, candidacy);
}

/** Handles a change of the voters. */
export function reviewAllOwed(self: ElectionState): void {
  const candidacies = namedCandidacies(self);
  for (const peer of self.membership.voterPeers.items) {
    oweAtOnce(self, peer, candidacies.filter(({ granted }) => !granted.has(peer.address)));
  }
}

/** Queues those of the claims that a voter still owes, unless they are on their way, until `most` wait. */
export function claimAgain(self: ElectionState, peer: Peer, candidacies: Iterable<Candidacy>, most = Infinity): void {
  const owed = self.named.owed.get(peer.address);
  if (owed === undefined || owed.size === 0) return;
  const window = windowTo(self, peer);
  for (const candidacy of candidacies) {
    if (window.claims.size >= most) return;
    if (owed.has(candidacy) && !isInFlight(self, window, candidacy)) window.claims.set(candidacy.election, candidacy);
  }
}

function isInFlight(self: ElectionState, { peer, flights }: SendWindow, { election }: Candidacy): boolean {
  const sequence = participationIn(self, election)!.claimed.get(peer);
  return flights.some((flight) => flight.kind === "claims" && flight.sequence === sequence);
}

/** Repeats the claims that were refused. They may stay futile, so they get only half of a window in each round. */
export function repeatClaims(self: ElectionState): void {
  if (self.named.owed.size === 0) return;
  for (const [address, owed] of self.named.owed) {
    const peer = self.membership.peers.get(address);
    if (peer?.alive && owed.size > 0 && isAsked(self, peer)) {
      claimAgain(self, peer, owed, windowTo(self, peer).size / 2);
    }
  }
}

/** Sends up to `room` queued claims as parts of the newest request. Its part 0 rides on a ping. */
export function sendClaims(self: ElectionState, window: SendWindow, room: number): void {
  const { lease, membership, named, context: { now, config } } = self;
  const { peer, claims } = window;
  for (let part = 1; room > 0 && claims.size > 0 && !window.isFull; part++) {
    const candidacies = takePage(claims, room, { room: config.rumorBytes, each: CLAIM_BYTES });
    const request = requestWith(lease, part, true, candidacies);
    const owed = named.owed.get(peer.address)!;
    for (const candidacy of candidacies) {
      participationIn(self, candidacy.election)!.claimed.set(peer, request.sequence);
      // Refused claims take turns.
      if (owed.delete(candidacy)) owed.add(candidacy);
    }
    window.add({ kind: "claims", sentAt: now, sequence: request.sequence, candidacies });
    send(membership, peer, { kind: "claims", request });
    room -= candidacies.length;
  }
}

/** Forgets the claims to members that are not voters. Those that live are still sent the releases. */
export function forgetClaims(
  { default: own, named, windows, membership: { voterPeers }, context: { voters } }: ElectionState,
): void {
  named.learners = [];
  for (const address of named.owed.keys()) if (!voters.set.isVoter(address)) named.owed.delete(address);
  for (const { peer, claims } of windows.values()) if (!named.owed.has(peer.address)) claims.clear();
  for (const { claimed } of [own, ...named.participations.values()]) {
    for (const peer of claimed.keys()) if (!peer.alive && !voterPeers.items.includes(peer)) claimed.delete(peer);
  }
}
