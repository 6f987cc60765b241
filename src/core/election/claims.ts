/**
 * Sends the claims of named elections, at a pace that the voters keep up with. Without flow control a busy machine falls further
 * behind with every retransmission, until no answer arrives in time.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { type Candidacy, requestWith } from "../lease/mod.ts";
import type { Peer } from "../membership/peer.ts";
import { send } from "../membership/sending.ts";
import { DEFAULT_ELECTION } from "../message/message.ts";
import { CLAIM_BYTES, textBytes } from "../message/size.ts";
import { ask } from "./requests.ts";
import { candidacyIn, type ElectionState, namedCandidacies, participationIn, recordOf } from "./state.ts";

/** The lower bound on the window of concurrent candidacies. */
const LEAST_WINDOW = 16;
/** The fraction of a timeout after which a candidacy counts as slow. Renewals wait in the same queues as its claims. */
const SLOW = 1 / 4;

/** Adjusts the window of concurrent candidacies after one wins or times out. */
export function adjustWindow({ named, context: { now, config } }: ElectionState, { startedAt }: Candidacy): void {
  const isSlow = now - startedAt > SLOW * config.timeout;
  named.window = Math.max(LEAST_WINDOW, Math.min(named.window + (isSlow ? -1 : 1), LIMITS.candidacies));
}

/** Claims the votes of a new candidacy at the end of the step. */
export function queueClaims(self: ElectionState, candidacy: Candidacy): void {
  self.named.fresh.add(candidacy);
  for (const { address } of self.membership.voterPeers.items) owe(self, address, candidacy);
}

/** Claims nothing more for a candidacy that has ended. */
export function cancelClaims({ named: { fresh, owed } }: ElectionState, candidacy: Candidacy): void {
  fresh.delete(candidacy);
  for (const candidacies of owed.values()) candidacies.delete(candidacy);
}

/** Records that a voter's vote has to be claimed. */
export function owe({ named: { owed } }: ElectionState, address: string, candidacy: Candidacy): void {
  owed.set(address, (owed.get(address) ?? new Set<Candidacy>()).add(candidacy));
}

/** Handles a change of a voter's vote: it is claimed for as long as it is missing. */
export function reviewOwed(self: ElectionState, address: string, candidacy: Candidacy): void {
  const { election, granted } = candidacy;
  if (election === DEFAULT_ELECTION || candidacyIn(self, election) !== candidacy) return;
  if (granted.has(address)) self.named.owed.get(address)?.delete(candidacy);
  else owe(self, address, candidacy);
}

/** Handles a change of the voters. */
export function reviewAllOwed(self: ElectionState): void {
  for (const candidacy of namedCandidacies(self)) {
    for (const { address } of self.membership.voterPeers.items) {
      if (!candidacy.granted.has(address)) owe(self, address, candidacy);
    }
  }
}

/** Sends the first claims of the candidacies that began in this step. */
export function claimFresh(self: ElectionState): void {
  if (self.named.fresh.size === 0) return;
  self.named.claimedAt = self.context.now;
  if (ask(self, false)) sendClaims(self, true);
  else self.named.fresh.clear();
  self.named.claimedIn = self.lease.proposer.request;
}

/**
 * Whether a voter in touch has yet to reach the last fresh claims, for a timeout at most. The window follows the fastest
 * quorum, which can bury a slower voter until that loses its own leases.
 */
export function isVoterBehind(self: ElectionState): boolean {
  const { named: { claimedAt, claimedIn }, membership: { voterPeers }, context: { now, config, voters } } = self;
  return voters.kind.hasVotes && now < claimedAt + config.timeout &&
    voterPeers.items.some((peer) =>
      peer.alive && now - peer.lastHeardBy < config.timeout && isInFlight(self, peer, claimedIn)
    );
}

/**
 * Claims each voter's missing votes. With `isFreshOnly`, sends only first claims. Part 0 of a request rides on a ping.
 */
export function sendClaims(self: ElectionState, isFreshOnly = false): void {
  const { named: { owed, fresh }, membership: { voterPeers } } = self;
  for (const peer of voterPeers.items) {
    const candidacies = isFreshOnly ? fresh : owed.get(peer.address);
    if (peer.alive && candidacies !== undefined && candidacies.size > 0) claimFrom(self, peer, candidacies);
  }
  fresh.clear();
}

/** Whether the last claim may still wait in the voter's queue: it has answered neither that request nor a later one. */
function isInFlight(self: ElectionState, peer: Peer, claimed: number | undefined): boolean {
  const known = self.lease.proposer.acknowledgements.get(peer.address);
  const { changeover } = recordOf(self, peer);
  if (changeover === undefined && known !== undefined && known.boot !== peer.boot) return false;
  return (claimed ?? 0) > (changeover?.held.sequence ?? known?.sequence ?? 0);
}

/** Sends a voter one batch: as many of these claims as the newest request can carry. */
export function claimFrom(self: ElectionState, peer: Peer, candidacies: Iterable<Candidacy>): void {
  const { context: { config }, lease: { proposer: { request: sequence } } } = self;
  const { changeover } = recordOf(self, peer);
  let [part, room, claims]: [number, number, Candidacy[]] = [1, config.rumorBytes, []];
  const flush = (): void => {
    send(self.membership, peer, { kind: "claims", request: requestWith(self.lease, part, true, claims) });
    [part, room, claims] = [part + 1, config.rumorBytes, []];
  };
  for (const candidacy of candidacies) {
    const { claimed } = participationIn(self, candidacy.election)!;
    if (isInFlight(self, peer, claimed.get(peer))) continue;
    const bytes = CLAIM_BYTES + textBytes(candidacy.election);
    if (claims.length > 0 && (room < bytes || claims.length >= LIMITS.electionsPerMessage)) flush();
    if (part >= LIMITS.requestParts) return;
    claimed.set(peer, sequence);
    if (changeover !== undefined) changeover.awaited = candidacy.election;
    claims.push(candidacy);
    room -= bytes;
  }
  if (claims.length > 0) flush();
}

/** Forgets the claims to members that are no longer voters. Those that live are still sent the releases. */
export function forgetClaims(
  { default: own, named, membership: { voterPeers }, context: { voters } }: ElectionState,
): void {
  for (const address of named.owed.keys()) if (!voters.set.isVoter(address)) named.owed.delete(address);
  for (const { claimed } of [own, ...named.participations.values()]) {
    for (const peer of claimed.keys()) if (!peer.alive && !voterPeers.items.includes(peer)) claimed.delete(peer);
  }
}
