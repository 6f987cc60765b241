/**
 * Faster retries just before a missing answer would cost a lease or a voter. A retry fails if either of two datagrams is
 * lost, so the usual ones are too few when no other voter can answer instead.
 *
 * @module
 */

import { isSlow } from "../membership/congestion.ts";
import type { Peer } from "../membership/peer.ts";
import { type ElectionState, isQuorum } from "./state.ts";

/** At 20 % loss, this many all fail once in 200 000 times. More could exceed `LIMITS.outstandingPings`. */
const LAST_ROUNDS = 12;
const ROUNDS_PER_INTERVAL = 16;

/**
 * Returns the earliest time for one of these rounds, if the previous round was at `last`. They lead up to the end of the
 * first lease, or to `givesUpAt` if that is sooner.
 */
export function nextLastRound(self: ElectionState, last: number, givesUpAt: number): number {
  const { lease: { proposer: { leases } }, context: { now, config } } = self;
  let deadline = givesUpAt;
  for (let slot = 0; slot < leases.length; slot++) {
    const end = leases[slot]?.deadline ?? Infinity;
    if (end > now) deadline = Math.min(deadline, end);
  }
  const gap = config.interval / ROUNDS_PER_INTERVAL;
  return Math.max(last + gap, deadline - LAST_ROUNDS * gap);
}

/**
 * Returns from when a voter is asked in these rounds, which is once its answer has taken `wait` ms. Returns Infinity if it
 * is slow, or if the other voters that have heard this member within a timeout are a quorum.
 */
export function overdueAt(self: ElectionState, voter: Peer, wait: number): number {
  const { lease: { proposer }, membership, askedAt, context: { now, config: { interval, timeout } } } = self;
  if (!voter.alive || isSlow(membership, voter)) return Infinity;
  if (isQuorum(self, (peer) => peer !== voter && peer.alive && now - peer.lastHeardBy < timeout)) return Infinity;
  const answered = proposer.acknowledgements.get(voter.address)?.sentAt;
  if (answered === undefined) return -Infinity;
  // The next request went out an interval later. Unless that was urgent, its answer may wait for the voter's heartbeat.
  const intervals = askedAt > answered.now ? 1 : 2;
  return answered.now + answered.backdated + intervals * interval + wait;
}
