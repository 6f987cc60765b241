/**
 * Reports which voters are responding. This is the first thing to check when a cluster cannot elect a leader.
 *
 * @module
 */

import { isQuarantined, isWithholding, quarantineLength } from "../lease/mod.ts";
import { isSlow } from "../membership/congestion.ts";
import type { Peer } from "../membership/peer.ts";
import { isTrusted } from "../membership/state.ts";
import { isEligible } from "./eligibility.ts";
import { finishingMember } from "./finishing.ts";
import { type ElectionState, isQuorum, recordOf } from "./state.ts";

/** A voter's state as seen by a member that needs a quorum. */
export type VoterState =
  | "votes"
  /** The voter withholds its vote: it started recently, its clock jumped, or it cannot save its votes. */
  | "quarantined"
  /** This member hears the voter, but the voter has not heard this member for a full timeout without a leader. */
  | "one-way"
  | "silent";

/** One voter. Times are monotonic ms. */
export interface VoterStatus {
  readonly address: string;
  /** Empty if unknown. */
  readonly id: string;
  readonly self: boolean;
  readonly state: VoterState;
  /** When the voter became alive or fell silent. `-Infinity` if it was never heard. */
  readonly since: number;
  /** When its quarantine ends. For a peer this is an upper bound that assumes the same `quarantine` setting. */
  readonly until: number | undefined;
}

/** The state of the voters as one member sees it. */
export interface ElectionQuorumStatus {
  /** Whether enough voters respond to elect a leader. */
  readonly isQuorum: boolean;
  /** Whether nobody leads, and a quorum would need voters whose answers come late. */
  readonly isLate: boolean;
  readonly hasLeader: boolean;
  /** Whether a leader is known and every voter votes. */
  readonly isSettled: boolean;
  /** Number of votes needed. */
  readonly needed: number;
  /** Number of voters. Infinity until it is known. */
  readonly size: number;
  /** The voters with a known address, including this member if it votes. */
  readonly voters: readonly VoterStatus[];
  /** Number of live eligible members, including this one. */
  readonly candidates: number;
  /** The id of the member that is finishing the default election. See `finishing.ts`. */
  readonly finishing: string | undefined;
}

/** The quorum status that a leader could count on now. */
export function quorumStatusOf(self: ElectionState): ElectionQuorumStatus {
  const { membership, membership: { byBoot, voterPeers }, context: { voters: { set, role, own } } } = self;
  const { addresses, boots } = set.current;
  const isReplaced = ({ address, boot }: Peer): boolean => (boots?.[addresses.indexOf(address)] ?? boot) !== boot;
  const others = voterPeers.items.filter(({ address }) => set.isCurrent(address)).map((peer) =>
    isReplaced(peer) ? silentAt(peer.address) : statusOf(self, peer)
  );
  if (role !== "current" && set.isCurrent(own)) others.push(silentAt(own));
  const rivals = [...byBoot.values()].filter((peer) => peer.eligible && isTrusted(membership, peer));
  const voters = role === "current" ? [ownStatus(self), ...others] : others;
  return {
    isQuorum: isQuorum(self, (peer) => ["votes", "quarantined"].includes(stateOf(self, peer))),
    isLate: self.leader === undefined && isQuorumLate(self),
    hasLeader: self.leader !== undefined,
    isSettled: self.leader !== undefined && voters.every(({ state }) => state === "votes"),
    needed: set.current.needed,
    size: set.current.size,
    voters,
    candidates: rivals.length + (isEligible(self) ? 1 : 0),
    finishing: finishingMember(self, self.default),
  };
}

function isQuorumLate(self: ElectionState): boolean {
  const isVoting = (peer: Peer): boolean => stateOf(self, peer) === "votes";
  // `isSlow` forgets a late ack after a while, and a candidate that backs off gets no new acks. So a late ack also
  // counts until the vacancy ends.
  const isLate = (peer: Peer): boolean =>
    isSlow(self.membership, peer)
      ? stateOf(self, peer) !== "quarantined"
      : isVoting(peer) && peer.lateAckAt >= (self.default.vacantSince ?? Infinity);
  return !isQuorum(self, (peer) => isVoting(peer) && !isLate(peer)) &&
    isQuorum(self, (peer) => isVoting(peer) || isLate(peer));
}

/** Returns the status of a recorded voter that this member has not met, or whose address another process has taken. */
function silentAt(address: string): VoterStatus {
  return { address, id: "", self: false, state: "silent", since: -Infinity, until: undefined };
}

function ownStatus(self: ElectionState): VoterStatus {
  const { lease, context: { config: { address, id } } } = self;
  return {
    address,
    id,
    self: true,
    since: lease.startedAt,
    state: isWithholding(lease) ? "quarantined" : "votes",
    until: isQuarantined(lease) ? lease.acceptor.quarantineUntil : undefined,
  };
}

function statusOf(self: ElectionState, peer: Peer): VoterStatus {
  const { address, id, alive, aliveSince, lastHeard } = peer;
  const state = stateOf(self, peer);
  return {
    address,
    id,
    self: false,
    state,
    since: alive ? aliveSince : lastHeard,
    until: state === "quarantined" ? aliveSince + quarantineLength(self.context.config) : undefined,
  };
}

function stateOf(self: ElectionState, peer: Peer): VoterState {
  if (!peer.alive) return "silent";
  const { default: { vacantSince }, context: { now, config: { interval, timeout } } } = self;
  const isUnheard = now - Math.max(vacantSince ?? now, peer.lastHeardBy, peer.aliveSince) > timeout;
  // Silence shows a one-way link only if a ping has gone unanswered. In a large cluster, a member does not ping the
  // voters until its turn to stand comes.
  if (isUnheard && peer.pings.hasBetween(peer.lastHeardBy, now - interval)) return "one-way";
  // Only a peer's own status says whether it can vote. A peer that is known to be alive only by gossip is assumed to.
  const isToldByItself = peer.lastHeard >= peer.aliveSince && now - peer.lastHeard <= timeout;
  return isToldByItself && !recordOf(self, peer).voting ? "quarantined" : "votes";
}
