/**
 * Moves a leader's votes from a voter's old process to its new one, after the voter has restarted with its saved state.
 *
 * Counting the first answer of the new process would void all votes of the old one, and end the leases that need them.
 * But the old process promised its votes for a timeout, and that promise still holds. So this member claims every vote
 * again, and holds the answers back until they cover all of its leads.
 *
 * This changeover must finish before the old promise expires. So the member does not wait for its next heartbeat, and
 * asks as soon as the new process can vote.
 *
 * @module
 */

import { type HeldAnswers, holdAnswer, leaseLength } from "../lease/mod.ts";
import type { Peer } from "../membership/peer.ts";
import { ping } from "../membership/sending.ts";
import { isVoter } from "../membership/state.ts";
import type { Answer, Boot } from "../message/message.ts";
import { takeHeld } from "./answers.ts";
import { oweAtOnce, settleClaim } from "./claims.ts";
import { ask, requestTo } from "./requests.ts";
import { candidacyIn, type ElectionState, hasNamedCandidacy, namedCandidacies, recordOf } from "./state.ts";

/**
 * Handles the news that a peer has begun to vote: claims the votes that it still owes. If the peer replaces a process
 * whose promise still holds, it is asked at once, because its answer begins the changeover.
 */
export function noteVoting(self: ElectionState, peer: Peer): void {
  oweAtOnce(self, peer, [...self.named.owed.get(peer.address) ?? []]);
  if (hasNamedCandidacy(self) && hasOldPromise(self, peer, peer.boot)) askNow(self, peer);
}

function askNow(self: ElectionState, peer: Peer): void {
  if (!isVoter(self.membership, peer) || !ask(self, false)) return;
  ping(self.membership, peer).request = requestTo(self, peer);
}

/**
 * Holds an answer back if it belongs to a changeover, and returns whether it does. All held answers are counted
 * together once they cover every lead, or once the old promise has expired.
 */
export function completeAnswer(self: ElectionState, peer: Peer, from: Boot, answer: Answer): boolean {
  const record = recordOf(self, peer);
  const mayWait = answer.epoch > 0 && record.voting && hasOldPromise(self, peer, from);
  const isFirst = record.changeover?.epoch !== answer.epoch;
  if (isFirst) {
    if (mayWait || record.changeover !== undefined) oweAll(self, peer);
    record.changeover = undefined;
    if (!mayWait) return false;
  }
  const held = record.changeover = holdAnswer(self.lease, record.changeover);
  noteVotes(self, peer, answer);
  if (mayWait && !hasAllVotes(self, held)) {
    // `oweAll` has queued the claims for the named elections, but the claim for the default election travels only in a
    // ping. Ping now, or the votes for the named elections would stay held until the next heartbeat.
    if (isFirst && hasNamedCandidacy(self)) askNow(self, peer);
    return true;
  }
  record.changeover = undefined;
  // A held answer stopped its claim even if it was a refusal. So all votes are marked as missing again, and `takeHeld`
  // then settles those that were granted.
  oweAll(self, peer);
  takeHeld(self, peer, held);
  return true;
}

/** Whether a promise of an earlier process at the peer's address still holds. */
function hasOldPromise(self: ElectionState, peer: Peer, from: Boot): boolean {
  const { now, config, voters } = self.context;
  // With a witness, a voter is a process and not an address, so a new process takes over nothing from the old one.
  if (voters.kind.votesByProcess) return false;
  const old = self.lease.proposer.acknowledgements.get(peer.address);
  return old !== undefined && old.boot !== from && now < old.sentAt.now + leaseLength(config.timeout, config.drift);
}

function oweAll(self: ElectionState, peer: Peer): void {
  oweAtOnce(self, peer, namedCandidacies(self));
}

function noteVotes(self: ElectionState, peer: Peer, answer: Answer): void {
  for (const vote of answer.votes) {
    const candidacy = candidacyIn(self, vote.election);
    if (candidacy?.term === vote.term) settleClaim(self, peer, candidacy);
  }
}

function hasAllVotes({ lease: { proposer: { candidacies } }, named }: ElectionState, { votes }: HeldAnswers): boolean {
  // Counting first saves a walk over all candidacies for each datagram.
  if (votes.size < candidacies.size - named.candidates - 1) return false;
  for (const { elected, election } of candidacies.values()) if (elected && !votes.has(election)) return false;
  return true;
}
