/**
 * Partial partitions. Peers vouch for a member that only some of them reach, so it stays alive although it cannot take a
 * lead, and although its election list no longer arrives.
 *
 * @module
 */

import type { Peer } from "../../membership/peer.ts";
import { isMeshed } from "../../membership/state.ts";
import { updateEntry } from "../announce/lists.ts";
import { reachesQuorum } from "../standing.ts";
import { type ElectionState, namedCandidacies } from "../state.ts";

/** Timeouts for which a peer has not heard this member before it is out of touch. */
export const OUT_OF_TOUCH = 3;

/** Whether a peer can be handed a lead, and its election list can be believed. */
export function isInTouch({ membership, context: { now, config } }: ElectionState, peer: Peer): boolean {
  const since = Math.max(peer.lastHeardBy, peer.aliveSince);
  if (now - since < OUT_OF_TOUCH * config.timeout) return true;
  // Members of a large cluster rarely meet, so only repeated pings without an answer tell.
  return !isMeshed(membership) && !peer.pings.hasBetween(since, Math.min(peer.lastPing, now - config.interval));
}

/**
 * Stands aside from all named elections while this member lacks the quorum that a peer has. Each offer would stop that
 * peer's work in vain. Call it on every heartbeat.
 */
export function reviewReach(self: ElectionState): void {
  const { named, named: { reach }, membership, context: { now, config } } = self;
  if (named.participations.size === 0 || reachesQuorum(self)) reach.missedSince = undefined;
  // A member of a large cluster meets the voters only when it has a reason to.
  else if (isMeshed(membership) || named.candidates > 0) reach.missedSince ??= now;
  // If nobody has a quorum, all stay candidates, so that they agree on the targets when it returns.
  const isCutOff = now - (reach.missedSince ?? now) >= config.timeout && leadOnlyPeers(self);
  if (isCutOff === reach.isCutOff) return;
  reach.isCutOff = isCutOff;
  for (const participation of named.participations.values()) updateEntry(self, participation);
}

function leadOnlyPeers(self: ElectionState): boolean {
  return self.named.leads.size > 0 && !namedCandidacies(self).some(({ elected }) => elected);
}
