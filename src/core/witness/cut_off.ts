/**
 * Tells whether another member stays cut off from the voters. Such a member writes notices, although the voters run and
 * this member hears them.
 *
 * A notice does not name its writer, and a cut of a few seconds causes one too. So a notice does not count yet while any
 * member has only just fallen silent, and is forgotten when any member comes back into reach. If another is still cut
 * off, it writes the next one.
 *
 * @module
 */

import type { Peer } from "../membership/peer.ts";
import { uptimeOf, type WitnessState } from "./state.ts";

/** Timeouts for which a cut may last without counting. */
const BRIEF_CUT = 5;

/** Whether a member has been cut off for more than a moment, and has not come back. */
export function isPeerCutOff({ peerNotices, context: { now } }: WitnessState): boolean {
  return peerNotices !== undefined && now >= peerNotices.countFrom;
}

/**
 * Notes a notice. If this member has no quorum either, the voters may simply be gone. Without `adaptiveOutage` the
 * notice counts even then, so that members on one host that take over from another do not begin with the long outage.
 */
export function notePeerNotice(self: WitnessState): void {
  const { now } = self.context;
  if (!self.hasQuorum && self.config.isAdaptive) return;
  self.peerNotices = { countFrom: self.peerNotices?.countFrom ?? briefCutsEnd(self), lastAt: now };
}

/** Returns when the silence of every peer that is silent now will be more than a brief cut. */
function briefCutsEnd({ membership, context: { config } }: WitnessState): number {
  const silent = [...membership.peers.values()].filter(({ alive, suspicion }) => !alive || suspicion !== undefined);
  return silent.reduce((last, { lastSign }) => Math.max(last, lastSign), -Infinity) + BRIEF_CUT * config.timeout;
}

/** Forgets the notices once their writer may be back, or has written none for a long outage. */
export function reviewPeerNotices(self: WitnessState): void {
  const { peerNotices, membership, config, context: { now, config: { timeout } } } = self;
  if (peerNotices === undefined) return;
  // A member that comes back brings its notice along, so it may arrive just before that is seen.
  const since = peerNotices.lastAt - BRIEF_CUT * timeout;
  const isHealed = [...membership.byBoot.values()].some((peer) => hasComeBack(self, peer, since));
  if (isHealed || now - peerNotices.lastAt >= config.outage) self.peerNotices = undefined;
}

/** A peer that came into reach right after its start cannot have written a notice, because it listens first. */
function hasComeBack(self: WitnessState, peer: Peer, since: number): boolean {
  const { now, config } = self.context;
  const uptimeThen = uptimeOf(self, peer) - (now - peer.aliveSince);
  return peer.aliveSince >= since && uptimeThen > config.timeout;
}
