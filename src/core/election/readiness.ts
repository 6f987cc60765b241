/**
 * Readiness, which a platform waits for during a rolling update. If a new member cannot vote yet, or its peers do not
 * count it, stopping the next member would leave the cluster one vote short.
 *
 * @module
 */

import { insertEffect } from "../context.ts";
import { isWithholding } from "../lease/mod.ts";
import { ofLate } from "../membership/pace.ts";
import type { Peer } from "../membership/peer.ts";
import { isMeshed, votes } from "../membership/state.ts";
import { hashOf } from "../util/hash.ts";
import { type ElectionState, isQuorum, recordOf } from "./state.ts";

/**
 * Emits `readiness` when it changes. A member is ready if it has joined, can vote if it is a voter, and is not closing.
 * Joining is permanent.
 */
export function reviewReadiness(self: ElectionState): void {
  if (!self.joined && !self.closing) self.joined = isJoined(self);
  const withholds = votes(self.membership) && isWithholding(self.lease);
  const ready = self.joined && !self.closing && !withholds;
  if (ready === self.ready) return;
  self.ready = ready;
  const { effects } = self.context;
  // Work that this step starts must not find the member unready.
  const won = ready ? effects.findIndex(({ kind }) => kind === "elected") : -1;
  insertEffect(self.context, won < 0 ? effects.length : won, { kind: "readiness", ready });
}

/**
 * Timeouts that a new member waits for every voter to count it. A voter list that is never refreshed must not block it
 * forever.
 */
const MOST_TIMEOUTS_UNCOUNTED = 60;
/** Timeouts for which a mismatch counts. Joining is permanent, so a few lost datagrams must not hide it. */
const MISMATCH_MEMORY = 10;

/**
 * Whether the live voters count this member. This takes a quorum, including this member if it votes and the leader if
 * there is one. For a limited time it also takes all other live voters, because any of them may be stopped next.
 */
function isJoined(self: ElectionState): boolean {
  const { leader, lease, membership, context: { config, now, voters } } = self;
  const hasListened = now - lease.startedAt >= config.timeout;
  // Otherwise the rollout would never end the pod that holds the former lock.
  if (self.witnessNews.lockedOutAt !== undefined && hasListened && !isMisconfigured(self)) return true;
  // The application can serve without a leader. If its pods stayed unready, it would serve nothing for a whole outage.
  if (self.witnessNews.isWaiting && !isMisconfigured(self)) return true;
  if (voters.proposal.size === Infinity) return false;
  if (!voters.kind.hasVotes) return true;
  // Members need not reach each other. This one will take over through the witness.
  if (self.witnessNews.isCutOff && !isMisconfigured(self)) return true;
  const isPatient = now - lease.startedAt < MOST_TIMEOUTS_UNCOUNTED * config.timeout;
  // With a witness, a cluster that is short of voters makes this member one. The others may be stopped next.
  if (isPatient && self.witnessNews.lacksVoters && voters.role !== "current") return false;
  const leading = leader && membership.byBoot.get(leader.boot);
  const isAwaited = (peer: Peer): boolean =>
    peer === leading || (isPatient && peer.alive && peer.suspicion === undefined);
  return membership.voterPeers.items.every((peer) => !isAwaited(peer) || countsThis(self, peer)) &&
    isQuorum(self, (peer) => countsThis(self, peer));
}

/** Whether settings, and not the network, keep this member from those that are listed. That should stop a rollout. */
function isMisconfigured({ witnessNews, context: { now, config, voters } }: ElectionState): boolean {
  return voters.discovered?.size !== 0 && now - witnessNews.mismatchAt < MISMATCH_MEMORY * config.timeout;
}

/** Whether a voter hears this member and, if this member votes, lists it as a voter as far as is known. */
function countsThis({ context: { now, config, voters }, membership }: ElectionState, peer: Peer): boolean {
  // A member of a large cluster meets the voters one by one, and hardly ever all within a few intervals.
  const since = isMeshed(membership) ? now - ofLate(membership) : peer.aliveSince;
  if (!peer.alive || peer.lastHeardBy < since) return false;
  const { voterList } = peer;
  if (voters.role !== "current" || voterList === undefined) return true;
  return voterList.listsReceiver && (voterList.isMany || voterList.hashes.includes(hashOf(config.address)));
}

/**
 * Whether the peers need this closing member's vote: the other active voters are not a quorum, and a peer is eligible or
 * still holds a vote of this member. A closing leader does while its work ends.
 */
export function isVoteWanted(self: ElectionState): boolean {
  const { lease, membership, membership: { byBoot }, context: { now, config, voters } } = self;
  if (!voters.kind.hasVotes || !votes(membership) || isWithholding(lease)) return false;
  const isActive = (peer: Peer): boolean =>
    peer.alive && now - peer.lastSign <= config.timeout && recordOf(self, peer).voting;
  if (isQuorum(self, isActive, false)) return false;
  for (const { boot, eligible, suspicion } of byBoot.values()) {
    const support = lease.acceptor.supports.get(boot);
    const holdsVote = support !== undefined && support.elections > 0 && now < support.expiresAt;
    if ((eligible || holdsVote) && suspicion === undefined) return true;
  }
  return false;
}
