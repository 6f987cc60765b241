/**
 * The policy of a member with a witness: whom to choose as voters, and when to read and write. Nothing here can make a
 * second leader; the rules for that are in `../voters` and `../lease`.
 *
 * @module
 */

import type { Context } from "../context.ts";
import type { ElectionState } from "../election/state.ts";
import type { WitnessConfig } from "../input.ts";
import type { Peer } from "../membership/peer.ts";
import type { Membership } from "../membership/state.ts";
import type { Boot, ElectionName } from "../message/message.ts";
import { UNKNOWN_MACHINE, type WitnessRecord } from "../message/record.ts";
import { hashOf } from "../util/hash.ts";
import type { Recorded, Role, VoterSet } from "../voters/mod.ts";

/** Timeouts without an answer after which the witness is away. */
const AWAY = 2;

/** The names of the members' zones, by address. */
export type Zones = Readonly<Record<string, string>>;

/** What one process last said about the record. */
export interface PeerStatus {
  readonly boot: Boot;
  lineage: string;
  machine: number;
  isLeaving: boolean;
  hasQuorum: boolean;
  readonly acceptsFewer: boolean;
  followsPlatform: boolean;
  heardAt: number;
  /** When this member sent the latest ping that the process answered while it was not leaving. */
  stayedAt: number;
  /** The number of this member's adoption whose record it was last sent, and when. */
  told: number;
  toldAt: number;
}

/** Notices whose writer may still be cut off. See `cut_off.ts`. */
export interface PeerNotices {
  /** From when they shorten the outage. */
  readonly countFrom: number;
  /** When the last one was seen, and the peers that were out of reach then. */
  readonly lastAt: number;
  readonly unreached: readonly Peer[];
}

/** Times are monotonic ms. */
export interface WitnessState {
  readonly context: Context;
  readonly config: WitnessConfig;
  readonly membership: Membership;
  readonly election: ElectionState;
  readonly recorded: Recorded;
  /** See `RecordStatus`. */
  readonly machine: number;
  readonly statuses: WeakMap<Peer, PeerStatus>;
  /** The ended processes whose end only this member may know: itself, and those that held its address before. */
  readonly ownEnds: Set<Boot>;
  /** The boot and the number of adoptions that the policy has caught up with, and the voters and the role that they gave. */
  boot: Boot;
  adoptions: number;
  voterSet: VoterSet;
  role: Role;
  /** The record of that adoption, and since when this member has known its current set. */
  applied: WitnessRecord | undefined;
  currentSince: number;
  /** When the witness last answered, and when the newest request was sent. */
  answeredAt: number;
  askedAt: number;
  /** When the newest request that it answered was sent. */
  readAt: number;
  /** No request is sent before this time. */
  busyUntil: number;
  /** Requests since the last answer, and when the first of them was sent. */
  unanswered: number;
  unansweredSince: number;
  /** When a request last failed. */
  failedAt: number;
  /** When the work of each election failed here, until the witness's next answer. */
  readonly failedWork: Map<ElectionName, number>;
  /** Writes in a row that neither succeeded nor lost to another, and when to try the next. */
  failedWrites: number;
  writesFrom: number;
  /** The newest write is in flight until then, unless it is answered. */
  writingUntil: number;
  /** When this member last sent a write that lists it as a voter. */
  listedAt: number;
  /** Since when a write has been due. */
  dueSince: number | undefined;
  /** When a peer last showed another lineage, and when a listed member without a witness was last heard. */
  otherLineageAt: number;
  otherKindAt: number;
  /** Until then a peer may have a lease under a record that this member's witness does not hold. */
  otherRecordUntil: number;
  /** The lineage of that record. */
  otherLineage: string;
  /** When this member last saw a notice appear. */
  noticeAt: number;
  peerNotices: PeerNotices | undefined;
  /** See `List`. */
  terminating: readonly string[];
  zones: Zones | undefined;
  /** How long the cluster must be calm before it gets the long outage back, in ms, and when that will be over. */
  damping: number;
  dampedUntil: number;
  /** When a voter that was out of reach last left the current set. */
  voterLostAt: number;
  /** Whether a member with another store has refused this one since it last heard a quorum. */
  isRefused: boolean;
  /** When this member was first and last asked for its nonce. */
  admission: { readonly since: number; readonly askedAt: number } | undefined;
  /** Since when no leader is known. */
  vacantSince: number | undefined;
  /** Whether it knows a leader or hears a quorum. */
  hasQuorum: boolean;
  /** Since when other voters would be better, and when to compare them again. */
  betterSince: number | undefined;
  choosesAt: number;
  /** When the policy next needs a review, apart from heartbeats. */
  dueAt: number;
}

/** Creates the policy's state for a member that has just started. */
export function createWitness(election: ElectionState, recorded: Recorded): WitnessState {
  const { config } = recorded;
  const { context, membership, context: { now, voters, config: { boot } } } = election;
  const never = -Infinity;
  return {
    context,
    config,
    membership,
    election,
    recorded,
    machine: config.machine === undefined ? UNKNOWN_MACHINE : hashOf(config.machine),
    statuses: new WeakMap(),
    ownEnds: new Set(),
    boot,
    adoptions: 0,
    voterSet: voters.set,
    role: voters.role,
    applied: undefined,
    currentSince: now,
    answeredAt: never,
    askedAt: never,
    readAt: never,
    busyUntil: never,
    unanswered: 0,
    unansweredSince: now,
    failedAt: never,
    failedWork: new Map(),
    failedWrites: 0,
    writesFrom: never,
    writingUntil: never,
    listedAt: never,
    dueSince: undefined,
    otherLineageAt: never,
    otherRecordUntil: never,
    otherLineage: "",
    otherKindAt: never,
    noticeAt: never,
    peerNotices: undefined,
    terminating: [],
    zones: undefined,
    damping: 0,
    voterLostAt: never,
    dampedUntil: never,
    isRefused: false,
    admission: undefined,
    vacantSince: now,
    hasQuorum: false,
    betterSince: undefined,
    choosesAt: now,
    dueAt: Infinity,
  };
}

/** Returns what the process at a peer's address has said, if anything. */
export function statusOf({ statuses }: WitnessState, peer: Peer): PeerStatus | undefined {
  const known = statuses.get(peer);
  return known?.boot === peer.boot ? known : undefined;
}

/** Returns how long a peer has run, in ms. Its first incarnation was the time of its start, on its own wall clock. */
export function uptimeOf({ context: { now, wall } }: WitnessState, { aliveSince, incarnation }: Peer): number {
  return Math.max(now - aliveSince, wall - incarnation);
}

/** Whether the witness has answered no request for a while. */
export function isSilent({ unanswered, unansweredSince, context: { now, config } }: WitnessState): boolean {
  return unanswered > 0 && now - unansweredSince >= AWAY * config.timeout;
}

/** Whether this member should not be a voter. */
export function isLeaving({ election, membership }: WitnessState): boolean {
  return election.closing || membership.listing.isDelisted;
}
