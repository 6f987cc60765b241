/**
 * Tells whether a peer stays cut off from the voters. Such a peer takes the voters for dead, and writes notices to the
 * witness's record: announcements that it will replace them after one `outage`. This member hears the voters, so to it
 * a notice means that the writer is cut off. New sets of voters then get the short outage.
 *
 * A cut of a few seconds causes a notice too, and a notice does not name its writer. So this member goes by which peers
 * have just gone out of reach, and which have just come back.
 *
 * @module
 */

import type { Peer } from "../membership/peer.ts";
import { type PeerNotices, uptimeOf, type WitnessState } from "./state.ts";

/** Timeouts for which a cut may last without counting. */
const BRIEF_CUT = 5;
/** Timeouts within which a peer that is still cut off writes its next notice, if it knows that the outage is short. */
const NEXT_NOTICE = 10;

/** Whether a member has been cut off for more than a moment, and has not come back. */
export function isPeerCutOff({ peerNotices, context: { now } }: WitnessState): boolean {
  return peerNotices !== undefined && now >= peerNotices.countFrom;
}

/**
 * Notes that the record has a notice, and which peers are out of reach. If this member has no quorum either, the voters
 * may simply be gone, and the notice is ignored. Without `adaptiveOutage` it counts even then, so that members on one
 * host that take over from another host do not begin with the long outage.
 */
export function notePeerNotice(self: WitnessState, unreached: readonly Peer[]): void {
  const { peerNotices, context: { now } } = self;
  if (!self.hasQuorum && self.config.isAdaptive) return;
  const notices = { countFrom: peerNotices?.countFrom ?? briefCutsEnd(self, unreached), lastAt: now, unreached };
  if (peerNotices !== undefined || !mayBeBack(self, notices)) self.peerNotices = notices;
}

/** Forgets the notices once their writer is back, or has fallen silent. */
export function reviewPeerNotices(self: WitnessState): void {
  const { peerNotices, config: { outage }, context: { now, config: { timeout } } } = self;
  if (peerNotices === undefined) return;
  const quiet = now - peerNotices.lastAt;
  // A peer that has come back need not be the writer. So notices that already count are kept until the writer's next
  // notice is overdue.
  if (isPeerCutOff(self) && quiet < NEXT_NOTICE * timeout) return;
  // Half of the long outage without a notice shows that the writer has stopped. Under that outage, its pause between
  // two notices is at most a third of it.
  if (mayBeBack(self, peerNotices) || quiet >= outage / 2) self.peerNotices = undefined;
}

/** Returns the time at which each of these peers will have been out of reach for longer than a brief cut. */
function briefCutsEnd({ context: { config } }: WitnessState, unreached: readonly Peer[]): number {
  // After a cut in one direction, a peer still shows signs of life. Its cut began when it last heard this member.
  const times = unreached.map((peer) => peer.alive && peer.suspicion === undefined ? peer.lastHeardBy : peer.lastSign);
  return Math.max(...times) + BRIEF_CUT * config.timeout;
}

/**
 * Whether a peer that may have written the last notice has come back since that notice was seen. A return shortly
 * before counts too, because this member may have got the record with the notice from the returning peer.
 */
function mayBeBack(self: WitnessState, { lastAt, unreached }: PeerNotices): boolean {
  const { membership, context: { now, config: { timeout } } } = self;
  return membership.byBoot.values().some((peer) => {
    // A new member listens for a timeout before it writes, and meets the others in that time unless it is cut off.
    const writesFrom = now - uptimeOf(self, peer) + timeout;
    if (writesFrom > lastAt) return false;
    const isReadded = peer.aliveSince >= Math.max(writesFrom, lastAt - BRIEF_CUT * timeout);
    return isReadded || (unreached.includes(peer) && peer.lastHeardBy > lastAt);
  });
}
