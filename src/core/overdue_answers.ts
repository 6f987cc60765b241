/**
 * Detects that heartbeats are being held up, here or at a peer, so that the sender of custom messages can slow down.
 *
 * @module
 */

import { awaitsAnswers } from "./election/requests.ts";
import { leaseLength } from "./lease/mod.ts";
import type { Peer } from "./membership/peer.ts";
import { isMeshed } from "./membership/state.ts";
import type { MemberState } from "./state.ts";

/** The intervals by which an answer may be later than the distance to its sender explains. */
const LATE_INTERVALS = 1 / 4;

/** Whether this member is waiting too long for votes, for a peer's sign of life, or for news of its leader's lease. */
export function isAnswerOverdue({ election, membership, context }: MemberState, now: number): boolean {
  const { boot, interval, timeout, drift } = context.config;
  const { leader } = election;
  const lateFrom = now - LATE_INTERVALS * interval;
  if (membership.probing.peers.values().some((peer) => peer.probe!.startedAt + distanceTo(peer) < lateFrom)) {
    return true;
  }
  const distance = Math.max(0, ...membership.voterPeers.items.map(distanceTo));
  if (awaitsAnswers(election) && election.askedAt + distance < lateFrom) return true;
  if (!isMeshed(membership) || leader === undefined || leader.boot === boot) return false;
  // A leader's heartbeat reports the lease that the answers to its previous heartbeat gave it. So even without a delay,
  // the last known renewal is up to two intervals old.
  const renewedAt = leader.leaseEnd - leaseLength(timeout, drift);
  return renewedAt + 2 * interval + distance < lateFrom;
}

/** Returns the round trip to a peer without queues, in ms, or 0 if that is unknown. */
function distanceTo({ fastestTrip }: Peer): number {
  return Number.isFinite(fastestTrip) ? fastestTrip : 0;
}
