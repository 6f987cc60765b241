/**
 * A member's state for SWIM, which finds out who is alive. These terms are used throughout the folder:
 *
 * - A boot is the random id of one process. A peer is an address, at which boots follow each other.
 * - A peer is configured, or listed, if options or discovery name it. Any other peer is a stranger.
 * - A peer is credible if its gossip is believed: it is configured, or a secret authenticates all datagrams.
 * - A configured peer that is not alive is absent.
 * - A cookie is a value that a member sends to a peer's address. The peer presents it to prove that it receives there.
 * - A cluster is a full mesh if it is so small that every member pings all others.
 *
 * @module
 */

import type { Context } from "../context.ts";
import type {
  Ack,
  Boot,
  Claims,
  ElectionList,
  LeaderHint,
  Leave,
  ListRequest,
  Ping,
  RecordCopy,
  Release,
  VoterList,
  Votes,
} from "../message/message.ts";
import type { Mutable } from "../message/blank.ts";
import { createNonces, drawNonce, type Nonces, type Words } from "../util/nonce.ts";
import { SmallSet } from "../util/small_set.ts";
import { LIMITS } from "../../base/limits.ts";
import { type Bucket, fullBucket } from "../util/bucket.ts";
import { isDropped } from "../voters/mod.ts";
import { BroadcastQueue } from "./broadcast_queue.ts";
import { type Peer, unknownPeer } from "./peer.ts";
import { PendingProbes } from "./pending_probes.ts";
import { ProbeOrder } from "./probe_order.ts";
import type { RoundTrips } from "./round_trip.ts";
import { type Budget, budgetOf, isMesh } from "./swim.ts";

/** An indirect probe that this member runs for other members. This is the receiving side of SWIM's ping-req. */
export interface IndirectProbe {
  readonly askers: Set<Boot>;
  /** Whether the target was pinged on behalf of the askers. */
  pinged: boolean;
  /** When to send the askers a nack. It is sent only once. */
  nackAt: number;
  /** When to give up waiting for the target. */
  readonly until: number;
}

/** The progress of pulling a peer's member list page by page. */
export interface AntiEntropy {
  /** The peer whose page is awaited, if any. */
  peer: Boot | undefined;
  /** The next page starts after this address. */
  after: string;
  /** Whether this pass pulls pages back to back, because this member is new or a partition has healed. */
  eager: boolean;
  /** When to request the next page. */
  nextAt: number;
  /** No new eager pass starts before this time. */
  restsUntil: number;
}

/** A verified peer's packet as passed to the election. The next packet overwrites it. */
export interface Heard {
  readonly peer: Peer;
  /** The sending process. The sender of a release may have left since. */
  readonly from: Boot;
  readonly message: Ping | Ack | Release | Leave | Claims | Votes | ListRequest | ElectionList | RecordCopy;
  /** Whether the status is the newest so far. A delayed or replayed status is ignored. */
  readonly isNews: boolean;
  /** The leader, as reported by a credible peer. */
  readonly leaderHint: LeaderHint | undefined;
  /** Whether this member owes the sender an ack. The election may add its votes to that ack. */
  readonly wantsAck: boolean;
}

/** Whether this member is on the list of members. See `listing.ts`. */
export interface Listing {
  /** Which list has ever named this member: its own list of members, or only a list of voters. Undefined if none. */
  listedBy: "own-list" | "voters" | undefined;
  /**
   * Until this time the voters' lists are ignored. Voters count a former voter as listed until they have retired it.
   */
  inDoubtUntil: number;
  /** Whether this member was listed and has been taken off the list. It must then hand over and stay out. */
  isDelisted: boolean;
  /** Whether the platform lists all members, and has never listed this one. Only with a witness. */
  isUnlisted: boolean;
  /**
   * The listed addresses at which no member seems to run, such as the pods of a Kubernetes Job. Only with a witness.
   */
  jobPods: ReadonlySet<string>;
}

/** The list of voters that this member compares with its peers'. See `voter_lists.ts`. */
export interface OwnVoterList {
  /** Whether discovery is unavailable. */
  isStale: boolean;
  /** The list as sent to peers. */
  told: Pick<VoterList, "isMany" | "hashes">;
  /** When to next check for mismatched lists. */
  nextReview: number;
}

/** The membership half of a member's state. Times are monotonic ms. */
export interface Membership {
  readonly context: Context;
  readonly nonces: Nonces;
  /** This boot's incarnation. It overrides all rumors with an older one. */
  incarnation: number;
  /** The eligibility last gossiped to peers. */
  toldEligible: boolean;
  readonly listing: Listing;
  readonly voterList: OwnVoterList;
  /** By address. */
  readonly peers: Map<string, Peer>;
  /** Counts additions and removals of peers. */
  changes: number;
  /** Counts the changes of a peer's weight or eligibility. */
  rankChanges: number;
  /** Alive peers by boot. */
  readonly byBoot: Map<Boot, Peer>;
  /** Peers by the boot that has left. */
  readonly departed: Map<Boot, Peer>;
  /** Alive peers by id. */
  readonly byId: Map<string, Peer>;
  /** The peers in the voter set. */
  readonly voterPeers: SmallSet<Peer>;
  /**
   * The probe orders for live credible peers, live strangers and absent configured peers. Strangers have their own
   * order so they do not take turns from credible peers.
   */
  readonly orders: {
    readonly credible: ProbeOrder<Peer>;
    readonly strangers: ProbeOrder<Peer>;
    readonly absent: ProbeOrder<Peer>;
  };
  readonly roundTrips: RoundTrips;
  /** The peers to ping in the current round. */
  readonly turns: SmallSet<Peer>;
  /** The remaining send budget for this interval. */
  budget: Budget;
  /**
   * Pings of this interval that a member of a large cluster has skipped because all was calm. News makes it send them.
   */
  skippedTurns: number;
  /** Ranges from 0 to `WORST_HEALTH`. The higher it is, the more likely the peers' silence is a local fault. */
  localHealth: number;
  /**
   * The congestion, on the scale of `localHealth`. It stretches the deadlines of probes. It is updated only at the
   * start of a tick, because a fall at any other time would move those deadlines into the past.
   */
  congestion: number;
  /** Peers with a pending probe. */
  readonly probing: PendingProbes;
  readonly suspects: Set<Peer>;
  /** No suspect is removed before this time. */
  removalsFrom: number;
  /** Peers to ping with the next heartbeat because of rumors about them. */
  readonly lookups: Set<Peer>;
  readonly broadcasts: BroadcastQueue;
  readonly antiEntropy: AntiEntropy;
  /** The sorted peer addresses. Undefined when the list must be rebuilt. */
  directory: readonly string[] | undefined;
  /** By target address. */
  readonly indirectProbes: Map<string, IndirectProbe>;
  /** Rate limits for sending cookies to unverified processes, at configured addresses and at other addresses. */
  readonly greetings: {
    readonly configured: Bucket;
    readonly others: Bucket;
    /** Rate limit for admitting unlisted processes that presented their cookie. */
    readonly entries: Bucket;
    /** Rate limit for changes to the weight, eligibility or metadata of unlisted processes. */
    readonly updates: Bucket;
  };
  readonly heard: Mutable<Heard>;
  /** Until this time the member is new, and pings absent voters even if it does not vote. */
  readonly newUntil: number;
}

/** Creates the initial membership state, with no peers. */
export function createMembership(context: Context): Membership {
  const { config, now, wall } = context;
  return {
    context,
    nonces: createNonces(config.nonceSeed),
    incarnation: Math.min(Math.max(0, Math.floor(wall)), LIMITS.maxTerm - 1),
    toldEligible: config.eligible,
    listing: { listedBy: undefined, inDoubtUntil: -Infinity, isDelisted: false, isUnlisted: false, jobPods: new Set() },
    voterList: { isStale: false, told: { isMany: false, hashes: [] }, nextReview: now },
    peers: new Map(),
    changes: 0,
    rankChanges: 0,
    byBoot: new Map(),
    departed: new Map(),
    byId: new Map(),
    voterPeers: new SmallSet(),
    orders: { credible: new ProbeOrder(), strangers: new ProbeOrder(), absent: new ProbeOrder() },
    roundTrips: { mean: NaN, deviation: 0, latest: 0, latestAt: -Infinity, isUpperBound: false },
    turns: new SmallSet(),
    skippedTurns: 0,
    budget: budgetOf({ peers: 0, absent: 0, lookups: 0, strain: 0 }),
    localHealth: 0,
    congestion: 0,
    probing: new PendingProbes(),
    suspects: new Set(),
    removalsFrom: Infinity,
    lookups: new Set(),
    broadcasts: new BroadcastQueue(),
    antiEntropy: { peer: undefined, after: "", eager: true, nextAt: now, restsUntil: -Infinity },
    directory: undefined,
    indirectProbes: new Map(),
    greetings: {
      configured: fullBucket(LIMITS.greetings, now),
      others: fullBucket(LIMITS.greetings, now),
      entries: fullBucket(LIMITS.entries, now),
      updates: fullBucket(LIMITS.entries, now),
    },
    heard: {
      peer: unknownPeer(""),
      from: "",
      message: { kind: "leave", nonce: 0, idle: false },
      isNews: false,
      leaderHint: undefined,
      wantsAck: false,
    },
    newUntil: now + config.timeout,
  };
}

/** Draws the nonce for a message to a peer. Nobody can echo it without having seen that message. */
export function nextNonce(self: Membership, peer: Peer): number {
  return drawNonce(noncesFor(self, peer));
}

/** Returns the stream of the nonces that go to a peer. Strangers see nothing of the stream for configured peers. */
export function noncesFor({ nonces }: Membership, peer: Peer): Words {
  return peer.configured ? nonces.configured : nonces.strangers;
}

/** Whether the peer's vote counts. */
export function isVoter({ context }: Membership, { address }: Peer): boolean {
  return context.voters.set.isVoter(address);
}

/**
 * Whether a new list has dropped the peer from the voters. Its vote still counts until it falls silent and is retired.
 */
export function isOutgoing({ context }: Membership, { address }: Peer): boolean {
  return isDropped(context.voters, address);
}

/** Whether this member's own vote counts. With quorum "none", every member votes for itself. */
export function votes({ context }: Membership): boolean {
  return context.voters.role !== "none";
}

/** Returns the peers that options or discovery list. */
export function listed({ context }: Membership): ReadonlySet<string> {
  return context.voters.proposal.members;
}

/**
 * Whether a peer may lead. An unlisted peer may not: in majority mode it would get no votes, and with quorum "none" any
 * stranger could take over. The exception is a secret, which authenticates the peer, with quorum "none" or a witness.
 */
export function isTrusted({ context: { config, voters } }: Membership, peer: Peer): boolean {
  return peer.configured || (config.sealed && voters.kind.trustsSecret);
}

/** Whether a peer's votes, releases and leaves count. A stranger can only follow. */
export function hasSay(self: Membership, peer: Peer): boolean {
  return peer.wasConfigured || isTrusted(self, peer);
}

/** Whether a peer may ask for votes. */
export function mayClaim(self: Membership, peer: Peer): boolean {
  return self.context.voters.kind.hasVotes ? isTrusted(self, peer) : peer.configured;
}

/**
 * Whether to trust a peer's reports about other members. A stranger could otherwise get every member removed, or keep
 * dead members alive.
 */
export function isCredible({ context: { config } }: Membership, peer: Peer): boolean {
  return peer.configured || config.sealed;
}

/** Returns the probe order for a live peer. */
export function orderOf(self: Membership, peer: Peer): ProbeOrder<Peer> {
  const { credible, strangers } = self.orders;
  return isCredible(self, peer) ? credible : strangers;
}

/** Whether the credible peers are a full mesh, so that this member hears from each of them regularly. */
export function isMeshed({ orders }: Membership): boolean {
  return isMesh(orders.credible.size);
}

/**
 * Returns the peers to notify directly of leadership changes: the voters and the peers heard in every interval. The
 * rest learn through gossip.
 */
export function audience(self: Membership): Set<Peer> {
  const told = new Set<Peer>();
  for (const peer of self.byBoot.values()) {
    if (isVoter(self, peer) || isMesh(orderOf(self, peer).size)) told.add(peer);
  }
  return told;
}
