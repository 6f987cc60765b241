/**
 * Moving from a voter's old process to its new one, if the voter has restarted with its saved state.
 *
 * The first answer of the new process would void all votes of the old one, and end the leases that need them. The old
 * promise still holds, however. So the candidate claims everything again, and holds the answers back until they are
 * complete.
 *
 * All of it has to fit into the rest of the old promise. So the candidate does not wait for heartbeats: it asks as soon
 * as the new process votes.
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

/** Handles the news that a process has begun to vote. If it replaces a voter of named leads, its answer begins the changeover. */
export function noteVoting(self: ElectionState, peer: Peer): void {
  oweAtOnce(self, peer, [...self.named.owed.get(peer.address) ?? []]);
  if (hasNamedCandidacy(self) && hasOldPromise(self, peer, peer.boot)) askNow(self, peer);
}

function askNow(self: ElectionState, peer: Peer): void {
  if (!isVoter(self.membership, peer) || !ask(self, false)) return;
  ping(self.membership, peer).request = requestTo(self, peer);
}

/** Takes an answer that belongs to a changeover, and returns whether it does. The last one has them all counted. */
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
    // The ping claims the vote in the default election.
    if (isFirst && hasNamedCandidacy(self)) askNow(self, peer);
    return true;
  }
  record.changeover = undefined;
  // Those that it has refused are claimed again.
  oweAll(self, peer);
  takeHeld(self, peer, held);
  return true;
}

/** Whether a promise of an earlier process at the peer's address still holds. */
function hasOldPromise(self: ElectionState, peer: Peer, from: Boot): boolean {
  const { now, config, voters } = self.context;
  // The new process is then another voter.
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
