/**
 * Elections in a partial partition. A member that only some peers reach stays alive for all, because those peers
 * vouch for it. Two states deal with that:
 *
 * - A peer is _out of touch_ if it has not heard this member for a while. It is handed no leads, and its election list
 *   may be stale.
 * - This member is _cut off_ if it has reached no quorum for a timeout while only its peers lead. It then lists itself
 *   as standing in no named election, and in a small cluster shows no stake in the default one.
 *
 * @module
 */

import type { Peer } from "../membership/peer.ts";
import { isMeshed } from "../membership/state.ts";
import { STAKE } from "../message/stake.ts";
import { updateEntry } from "./announce/lists.ts";
import { reachesQuorum } from "./standing.ts";
import { type ElectionState, namedCandidacies } from "./state.ts";

/** A peer is out of touch once it has not heard this member for this many timeouts. */
export const OUT_OF_TOUCH = 3;

/** Whether a peer can be handed a lead, and its election list can be believed. */
export function isInTouch({ membership, context: { now, config } }: ElectionState, peer: Peer): boolean {
  const since = Math.max(peer.lastHeardBy, peer.aliveSince);
  if (now - since < OUT_OF_TOUCH * config.timeout) return true;
  // Members of a large cluster rarely ping each other, so silence alone means nothing. There, a peer is out of touch
  // only if repeated pings have had no answer.
  return !isMeshed(membership) && !peer.pings.hasBetween(since, Math.min(peer.lastPing, now - config.interval));
}

/**
 * Updates whether this member is cut off, and its election list with that. A peer that handed a lead to a member
 * without a quorum would stop its own work in vain. Call it on every heartbeat.
 */
export function reviewReach(self: ElectionState): void {
  const { named, named: { reach }, membership, context: { now, config } } = self;
  // A large cluster's members rarely meet the voters, so one that hid its stake there might never show it again.
  const mayHide = isMeshed(membership) && self.default.stakes.shown > STAKE.nothing;
  if ((named.participations.size === 0 && !mayHide) || reachesQuorum(self)) reach.missedSince = undefined;
  // In a large cluster, a member pings the voters only when it wants their votes. Without a candidacy, a missing quorum
  // therefore shows no fault.
  else if (isMeshed(membership) || named.candidates > 0) reach.missedSince ??= now;
  // If no member has a quorum, nobody leads and nobody counts as cut off. All then stay candidates, so that they agree
  // on where the shards belong when the quorum returns.
  const missesQuorum = now - (reach.missedSince ?? now) >= config.timeout;
  self.isLeftBehind = mayHide && missesQuorum && self.leader !== undefined && self.leader.boot !== config.boot;
  const isCutOff = missesQuorum && leadOnlyPeers(self);
  if (isCutOff === reach.isCutOff) return;
  reach.isCutOff = isCutOff;
  for (const participation of named.participations.values()) updateEntry(self, participation);
}

function leadOnlyPeers(self: ElectionState): boolean {
  return self.named.leads.size > 0 && !namedCandidacies(self).some(({ elected }) => elected);
}
