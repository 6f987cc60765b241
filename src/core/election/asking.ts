/**
 * A candidate's requests and the promises it gets back. Each voter gives one promise that covers all elections.
 *
 * @module
 */

import { nameOf, type Peer } from "../membership/peer.ts";
import { isMeshed } from "../membership/state.ts";
import { NO_CLAIMS } from "../message/blank.ts";
import type { Answer, Claim, Request } from "../message/message.ts";
import { leaseLength, type SendTime } from "./lease.ts";
import type { PromiseId } from "./promise_id.ts";
import { type Backing, type Candidacy, type ElectionState, recordOf } from "./state.ts";

/** The shortest lease that heartbeats can keep alive, in intervals. */
const LEAST_LEASE = 2;

/**
 * Begins another round of requests, and returns the time from which its promises count. A request for a shorter lease is
 * backdated by the difference, so that all leases are counted with one length.
 */
export function openRequest(self: ElectionState): SendTime {
  const { asking, context: { now, wall, config } } = self;
  asking.lease = grantedLease(self);
  const shorter = leaseLength(config.timeout - asking.lease, config.drift);
  const sentAt = { now: now - shorter, wall: wall - shorter };
  asking.sequence += 1;
  asking.newest = sentAt;
  asking.sent.set(asking.sequence, sentAt);
  for (const [sequence, sent] of asking.sent) {
    if (now - sent.now <= config.timeout) break;
    asking.sent.delete(sequence);
  }
  return sentAt;
}

/** Returns the round-trip time of an answer to the leader, in ms. Answers to other members may have waited for a heartbeat. */
export function roundTripOf(
  { asking, candidacy, context: { now, config } }: ElectionState,
  { sequence }: Answer,
): number | undefined {
  const sentAt = asking.sent.get(sequence)?.now;
  if (candidacy?.elected !== true || sentAt === undefined || sentAt < candidacy.startedAt) return undefined;
  return Math.max(0, now - sentAt - leaseLength(config.timeout - asking.lease, config.drift));
}

/** The longest lease in ms that all live voters grant. */
function grantedLease(self: ElectionState): number {
  const { items } = self.membership.voters;
  let lease = self.context.config.timeout;
  for (let place = 0; place < items.length; place++) {
    if (items[place]!.alive) lease = Math.min(lease, recordOf(self, items[place]!).longestLease);
  }
  return lease;
}

/** Adopts a voter's shorter `timeout` as the lease length, if this member can renew such a lease in time. */
export function noteShorterLease(self: ElectionState, peer: Peer, timeout: number): void {
  const { effects, config } = self.context;
  effects.push({ kind: "mismatch", what: "shorter-timeout", member: nameOf(peer), value: timeout });
  if (timeout >= LEAST_LEASE * config.interval) recordOf(self, peer).longestLease = timeout;
}

/**
 * Whether the answers to a heartbeat may ride on the voters' next heartbeats, so that named leads cost no packets. They may while
 * every lease has half of its time left, and would keep that with answers that are an interval late.
 */
export function mayWait({ candidacy, named, asking, membership, context: { now, config } }: ElectionState): boolean {
  if (candidacy !== undefined || named.candidates > 0 || !isMeshed(membership)) return false;
  const half = leaseLength(asking.lease, config.drift) / 2;
  if (2 * config.interval >= half) return false;
  return named.leases.every((lease) => lease === undefined || lease.deadline - now >= half);
}

/** Builds this round's request to a voter. It claims the vote unless the voter has granted it in its current epoch. */
export function requestTo(self: ElectionState, peer: Peer): Request {
  const { asking, candidacy, context: { pool } } = self;
  const request = pool.request();
  void ({
    sequence: request.sequence = asking.sequence,
    part: request.part = 0,
    lease: request.lease = asking.lease,
    urgent: request.urgent = asking.isUrgent,
    claims: request.claims = candidacy === undefined ? NO_CLAIMS : claimsTo(self, candidacy, peer),
  } satisfies Request);
  return request;
}

function claimsTo(self: ElectionState, candidacy: Candidacy, peer: Peer): readonly Claim[] {
  if (isBacked(self, candidacy, peer.address) && recordOf(self, peer).changeover === undefined) return NO_CLAIMS;
  candidacy.claimed.add(peer);
  const { election, term, succeeds, elected: inOffice } = candidacy;
  return [{ election, term, succeeds, inOffice }];
}

/** Returns the last promise reported by the voter at `address`. */
export function backingOf({ asking }: ElectionState, address: string): Backing | undefined {
  return asking.backings.get(address);
}

/**
 * Records a voter's promise. It replaces a different promise only if it answers a newer request, so a late answer from
 * an expired epoch cannot revive that epoch's votes. Returns the promise that backs the votes in the same answer, or
 * undefined if the answer is stale.
 */
export function noteBacking({ asking }: ElectionState, address: string, word: Backing): PromiseId | undefined {
  const known = asking.backings.get(address);
  if (known?.boot === word.boot && known.epoch === word.epoch) {
    if (word.sequence > known.sequence) {
      known.sequence = word.sequence;
      // A request for a shorter lease is backdated, but takes back nothing that was promised before.
      if (word.sentAt.now >= known.sentAt.now) known.sentAt = word.sentAt;
    }
    return known;
  }
  if (known !== undefined && word.sequence <= known.sequence) return undefined;
  asking.backings.set(address, word);
  return word;
}

/** Whether the vote from `address` is backed by that voter's current promise. */
export function isBacked(self: ElectionState, { granted }: Candidacy, address: string): boolean {
  const [vote, known] = [granted.get(address), backingOf(self, address)];
  return vote !== undefined && vote.boot === known?.boot && vote.epoch === known.epoch;
}
