/**
 * Tracks the known leader. A member learns it from the leader's status and forgets it about when the votes would
 * have expired.
 *
 * @module
 */

import { drop } from "../../drop.ts";
import type { LeaderInfo } from "../../effect.ts";
import { isAbsurd } from "../../lease/mod.ts";
import { lookUp } from "../../membership/membership.ts";
import { lacksMetadata } from "../../membership/metadata.ts";
import type { Peer } from "../../membership/peer.ts";
import { isMeshed, isTrusted, votes } from "../../membership/state.ts";
import type { Lead } from "../../message/blank.ts";
import type { Boot, LeaderHint, Status } from "../../message/message.ts";
import { metadataField } from "../../message/metadata.ts";
import { outranks } from "../rank.ts";
import { reviewRouteless } from "../routeless.ts";
import { type ElectionState, type KnownLeader, leadIn, recordOf } from "../state.ts";

/**
 * How long before the votes expire a follower forgets a silent leader, in timeouts. The lease itself ends earlier, by
 * the option `drift`. If followers went by the lease, one late ping would make a member that has not voted for a
 * healthy leader forget it.
 */
const FOLLOWED_DRIFT = 0.01;

/** Returns the current leader with its fencing token. */
export function leaderOf(self: ElectionState): LeaderInfo | undefined {
  const { leader, context: { config }, membership: { byBoot } } = self;
  if (leader === undefined) return undefined;
  const holder = leader.boot === config.boot ? config : byBoot.get(leader.boot);
  return { id: leader.id, source: leader.address, token: leader.term, ...metadataField(holder?.metadata) };
}

/** Replaces the known leader and emits `leader` if it changed. */
export function setLeader(self: ElectionState, leader: KnownLeader | undefined): void {
  self.leader = leader;
  noteOffice(self, leader);
  if (leader !== undefined) {
    self.default.failures = 0;
    self.default.successor = undefined;
  }
  const last = self.announced;
  if (leader?.id === last?.id && leader?.address === last?.source && leader?.term === last?.token) return;
  self.announced = leaderOf(self);
  reviewRouteless(self, self.default, leader);
  self.context.effects.push({ kind: "leader", leader: self.announced });
}

/** Records how long each leader holds office. Only preemption needs this. */
function noteOffice(self: ElectionState, leader: KnownLeader | undefined): void {
  const { damping, announced, context: { config, now }, membership: { byBoot } } = self;
  if (config.preemptAfter === undefined) return;
  if (leader === undefined) return damping.end(now);
  if (leader.id === announced?.id && leader.term === announced.token) return;
  const { weight } = leader.boot === config.boot ? config : byBoot.get(leader.boot) ?? { weight: -Infinity };
  damping.begin({ id: leader.id, address: leader.address, weight }, now);
}

/** Follows a peer that reports leading, unless its leadership is known to be over or superseded. */
export function followLeader(self: ElectionState, peer: Peer, status: Status): void {
  const { leading, beat } = status;
  if (leading !== undefined && isTrusted(self.membership, peer)) follow(self, peer, leading, beat);
}

/**
 * Follows a leader reported by gossip. A hint counts only if it stems from a newer status of the leader than any seen
 * so far. It is then trusted for a full timeout, because gossip takes several intervals to arrive.
 */
export function takeLeaderHint(self: ElectionState, leaderHint: LeaderHint): void {
  if (isAbsurd(self.lease, leaderHint.term)) return drop(self.context, "absurd-term");
  const peer = self.membership.byBoot.get(leaderHint.boot);
  if (peer === undefined || !isTrusted(self.membership, peer)) return;
  if (leadIn(self) !== undefined) {
    // With quorum "none", one of two leaders yields once they make direct contact.
    if (!self.context.voters.kind.hasVotes) lookUp(self.membership, peer);
    return;
  }
  // In a large cluster the next ping to the leader may be far off, but applications need its metadata first.
  // A member that forwards requests also needs the leader's latest stake, if that shows no routes so far.
  const awaitsRoutes = self.default.stakes.hasRoutes && self.default.routeless?.boot === peer.boot;
  if (lacksMetadata(peer) || awaitsRoutes) lookUp(self.membership, peer);
  follow(self, peer, leaderHint, leaderHint.beat);
}

function follow(self: ElectionState, peer: Peer, { term, remaining }: Lead, beat: number): void {
  const { leader: known, context: { now, config, voters } } = self;
  const record = recordOf(self, peer);
  if (term <= record.endedTerm) return;
  const { leading } = record;
  if (leading !== undefined && (term < leading.term || (term === leading.term && beat <= leading.beat))) return;
  if (leading === undefined) record.leading = { term, beat };
  else {
    leading.term = term;
    leading.beat = beat;
  }
  const leaseEnd = now + Math.min(remaining, config.timeout);
  const grace = remaining > 0 ? Math.max(0, config.drift - FOLLOWED_DRIFT) * config.timeout : 0;
  // In a small cluster, a voter waits only until about the end of the reported lease, because `isGone` in
  // `../review.ts` also keeps the leader while this voter's vote lasts. Other members have no such vote to go by, and
  // wait for a full timeout so that they do not forget the leader before the voters do.
  const followsLease = isMeshed(self.membership) && (votes(self.membership) || remaining === 0);
  const until = Math.min(followsLease ? leaseEnd + grace : Infinity, now + config.timeout);
  if (until <= now) return;
  if (known !== undefined && known.boot !== peer.boot && now < known.until) {
    const supersedes = voters.kind.hasVotes ? term > known.term : outranksKnown(self, peer, known);
    if (!supersedes) return;
  }
  const isKnown = known?.boot === peer.boot && known.term === term && known.id === peer.id &&
    known.address === peer.address;
  if (!isKnown) {
    return setLeader(self, {
      id: peer.id,
      address: peer.address,
      boot: peer.boot,
      term,
      beat,
      leaseEnd,
      until,
    });
  }
  known.beat = beat;
  known.leaseEnd = leaseEnd;
  known.until = until;
  setLeader(self, known);
}

/** Forgets the leader when it is this boot and its term is over. */
export function forgetLeader(self: ElectionState, boot: Boot, term: number): void {
  if (self.leader?.boot === boot && self.leader.term <= term) setLeader(self, undefined);
}

function outranksKnown(self: ElectionState, peer: Peer, known: KnownLeader): boolean {
  const { context: { config }, membership: { byBoot } } = self;
  const weight = known.boot === config.boot ? config.weight : byBoot.get(known.boot)?.weight;
  return weight === undefined || outranks(peer, { id: known.id, weight });
}
