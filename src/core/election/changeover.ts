/**
 * Moving from a voter's old process to its new one, if the voter has restarted with its saved state.
 *
 * The first answer of the new process would void all votes of the old one, and end the leases that need them. The old
 * promise still holds, however. So the candidate claims everything again, and holds the answers back until they are
 * complete. That is safe, because the network could delay them just as well.
 *
 * All of it has to fit into the rest of the old promise. So the candidate does not wait for heartbeats: it asks as soon
 * as the new process votes, and sends each batch of claims when the one before is answered.
 *
 * @module
 */

import { leaseLength } from "../lease/length.ts";
import type { Peer } from "../membership/peer.ts";
import { ping } from "../membership/sending.ts";
import { isVoter } from "../membership/state.ts";
import type { Answer, Boot } from "../message/message.ts";
import { claimFrom, owe } from "./claims.ts";
import { ask, requestTo } from "./requests.ts";
import {
  candidacyIn,
  type Changeover,
  type ElectionState,
  hasNamedCandidacy,
  namedCandidacies,
  recordOf,
} from "./state.ts";

/** Handles the news that a process has begun to vote. If it replaces a voter of named leads, its answer begins the changeover. */
export function noteVoting(self: ElectionState, peer: Peer): void {
  if (hasNamedCandidacy(self) && hasOldPromise(self, peer, peer.boot)) askNow(self, peer);
}

function askNow(self: ElectionState, peer: Peer): void {
  if (!isVoter(self.membership, peer) || !ask(self, false)) return;
  ping(self.membership, peer).request = requestTo(self, peer);
  claimFrom(self, peer, self.named.owed.get(peer.address) ?? []);
}

/**
 * Returns the answer to count now, including any votes held back. Returns undefined if this answer is held back too.
 */
export function completeAnswer(self: ElectionState, peer: Peer, from: Boot, answer: Answer): Answer | undefined {
  const record = recordOf(self, peer);
  const mayWait = answer.epoch > 0 && record.voting && hasOldPromise(self, peer, from);
  if (record.changeover?.epoch !== answer.epoch) {
    if (mayWait || record.changeover !== undefined) oweAll(self, peer);
    record.changeover = mayWait
      ? { epoch: answer.epoch, sequence: answer.sequence, votes: new Map(), awaited: undefined }
      : undefined;
  }
  const { changeover } = record;
  if (changeover === undefined) return answer;
  collectVotes(self, peer, changeover, answer);
  if (mayWait && !hasAllVotes(self, changeover)) {
    if (changeover.awaited === undefined && (self.named.owed.get(peer.address)?.size ?? 0) > 0) askNow(self, peer);
    return undefined;
  }
  record.changeover = undefined;
  // Those that it has refused are claimed again.
  oweAll(self, peer);
  return { ...answer, sequence: changeover.sequence, votes: [...changeover.votes.values()] };
}

/** Whether a promise of an earlier process at the peer's address still holds. */
function hasOldPromise(self: ElectionState, peer: Peer, from: Boot): boolean {
  const { now, config } = self.context;
  // With a witness the new process is another voter. Its answers must each count under the version that they show.
  if (config.witness !== undefined) return false;
  const old = self.lease.proposer.acknowledgements.get(peer.address);
  return old !== undefined && old.boot !== from && now < old.sentAt.now + leaseLength(config.timeout, config.drift);
}

function oweAll(self: ElectionState, { address }: Peer): void {
  for (const candidacy of namedCandidacies(self)) owe(self, address, candidacy);
}

function collectVotes(self: ElectionState, { address }: Peer, changeover: Changeover, answer: Answer): void {
  changeover.sequence = Math.max(changeover.sequence, answer.sequence);
  for (const vote of answer.votes) {
    if (vote.election === changeover.awaited) changeover.awaited = undefined;
    const candidacy = candidacyIn(self, vote.election);
    if (candidacy?.term !== vote.term) continue;
    self.named.owed.get(address)?.delete(candidacy);
    changeover.votes.set(vote.election, vote);
  }
}

function hasAllVotes({ lease: { proposer: { candidacies } }, named }: ElectionState, { votes }: Changeover): boolean {
  // Counting first saves a walk over all candidacies for each datagram.
  if (votes.size < candidacies.size - named.candidates - 1) return false;
  for (const { elected, election } of candidacies.values()) if (elected && !votes.has(election)) return false;
  return true;
}
