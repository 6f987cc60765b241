/**
 * A member's state for named elections: its own candidacies, its peers' candidacies and the known leaders.
 *
 * @module
 */

import { LIMITS } from "../../../base/limits.ts";
import type { ContestTerms } from "../../input.ts";
import type { Peer } from "../../membership/peer.ts";
import type { Boot, ElectionList, ElectionName, ListEntry, ReleasedTerm, TermId } from "../../message/message.ts";
import type { PromiseId } from "../promise_id.ts";

/** The successor named by a leader that released its term. It ranks first until `until`. */
export interface Heir {
  readonly boot: Boot;
  readonly released: TermId;
  readonly until: number;
  /** Whether the application chose it. */
  readonly chosen?: boolean;
}

/** An election in which this member stands. Times are monotonic ms. */
export interface Contest extends ContestTerms {
  readonly election: ElectionName;
  bid: Bid | undefined;
  /** When the election became vacant, as far as this member knows. */
  openSince: number | undefined;
  /** A random number in [0, 1), drawn when this member enters the election. */
  lot: number;
  /** The earliest time at which this member may stand. */
  notBefore: number;
  /** After resigning on request, this member does not stand until this time. */
  retiredUntil: number;
  /** Whether this member leads only while no other member can. */
  isLastResort: boolean;
  /** Consecutive candidacies that no quorum answered. */
  failures: number;
  heir: Heir | undefined;
  /** The number of higher-ranked members, and when it was computed. */
  rank: { readonly before: number; readonly at: number; readonly changes: number };
}

/** A term that this member stands for, or leads, in a named election. */
export interface Bid {
  readonly contest: Contest;
  readonly election: ElectionName;
  term: number;
  readonly succeeds: TermId | undefined;
  readonly startedAt: number;
  /** The promises that back its votes, by voter address. */
  readonly granted: Map<string, PromiseId>;
  /** The voters to which this term was ever claimed, with the sequence of the last request that did. */
  readonly claimed: Map<Peer, number>;
  /** The voters that have answered, granted or not, except those that found the term far ahead. */
  readonly answered: Set<string>;
  /** The wall clock of a voter that refused the term as far ahead. */
  refusedAt: number | undefined;
  /** Whether the application chose this member, so that rebalancing leaves the lead here. */
  readonly chosen: boolean;
  elected: boolean;
  lease: SharedLease | undefined;
  /** The lease that the application's view points to. */
  told: SharedLease | undefined;
}

/** A lease shared by all bids that the same voters granted, so a renewal is written only once. */
export interface SharedLease {
  /** The lease's slot, and a generation that distinguishes it from earlier leases in that slot. */
  readonly slot: number;
  readonly generation: number;
  /** The voters' addresses, sorted. */
  readonly voters: readonly string[];
  readonly bids: Set<Bid>;
  /** Bids that are not elected yet. Tracking them avoids per-election work in steady state. */
  readonly newcomers: Set<Bid>;
  /** Processes that left while their votes were in force. No other candidate can get those votes. */
  readonly kept: Set<Boot>;
  deadline: number;
  wallDeadline: number;
}

/** The election list that this member publishes. See {@linkcode ListEntry}. */
export interface OwnList {
  version: number;
  /** Withdrawals before this version were discarded. A peer with an older version gets the full election list. */
  floor: number;
  /** The last version announced, and when. */
  told: number;
  toldAt: number;
  /** Ordered by the version of each entry's last change. */
  readonly entries: Map<ElectionName, ListEntry & { readonly version: number }>;
}

/** The local copy of a peer's election list. */
export interface PeerList {
  readonly boot: Boot;
  /** When this member first learned that the peer stands in an election. */
  readonly since: number;
  key: string;
  /** Whether the peer is ineligible in the default election only. */
  isAside: boolean;
  /** The version applied so far, and the newest version that the peer has advertised. */
  known: number;
  newest: number;
  /** When missing changes were last requested. */
  askedAt: number;
  /** Changes that arrived out of order, keyed by the version they follow. */
  readonly early: Map<number, ElectionList>;
  readonly entries: Map<ElectionName, ListEntry>;
}

/** An election's leader as known to this member. */
export interface KnownLead {
  readonly boot: Boot;
  readonly term: number;
}

/** A term given up in this step, and the peers to notify. */
export interface Surrender {
  readonly released: ReleasedTerm;
  readonly told: ReadonlySet<Peer>;
}

/** The named elections. Times are monotonic ms. */
export interface Named {
  /** The elections that this member stands in. */
  readonly contests: Map<ElectionName, Contest>;
  /** Contests with no leader and no bid from this member. */
  readonly open: Set<Contest>;
  /** Contests that this member is sitting out for a while. */
  readonly retired: Set<Contest>;
  readonly bids: Set<Bid>;
  /** How many of the bids are not elected yet. */
  candidates: number;
  /** How many candidacies may wait at once. */
  window: number;
  /** Bids whose claims have not been sent yet, and when fresh claims were last sent. */
  readonly fresh: Set<Bid>;
  claimedAt: number;
  /** The bids that each voter has not granted in its current epoch, by voter address. */
  readonly owed: Map<string, Set<Bid>>;
  /** Indexed by slot. A slot without bids is free. */
  readonly leases: (SharedLease | undefined)[];
  /**
   * The highest term that a peer has used, or this member has won, in any named election. It is separate from the default election's, whose leader would
   * otherwise have to keep up with it under quorum "none".
   */
  seenTerm: number;
  /** The elections that have reached that term. The others may still use it. */
  readonly atSeenTerm: Set<ElectionName>;
  /** Incremented for each new lease. */
  generation: number;
  readonly list: OwnList;
  readonly lists: Map<Boot, PeerList>;
  readonly leads: Map<ElectionName, KnownLead>;
  surrendered: Surrender[];
  /** Whether something has happened that may let this member stand. */
  isDirty: boolean;
  /** When to next check whether this member should stand. */
  dueAt: number;
  /** When this member became able to stand, or unable to. */
  readySince: number | undefined;
  notReadySince: number | undefined;
  /** Counts changes to the peers' election lists. */
  listChanges: number;
  /** The value of `membership.changes` at the last review. */
  seenChanges: number;
  /** The count of weight and eligibility changes at the last review. */
  seenRankChanges: number;
  /** When leaderships may next move to top-ranked members. Infinity if none needs to. */
  rebalanceAt: number;
  /** When this member's own election list last changed. */
  listedAt: number;
  /** Recent removal times, by rank key. */
  readonly departures: Map<string, number[]>;
}

/** Creates the empty state of a newly started member. */
export function createNamed(): Named {
  return {
    contests: new Map(),
    open: new Set(),
    retired: new Set(),
    bids: new Set(),
    candidates: 0,
    window: LIMITS.candidacies,
    fresh: new Set(),
    claimedAt: -Infinity,
    owed: new Map(),
    leases: [],
    generation: 0,
    seenTerm: 0,
    atSeenTerm: new Set(),
    list: { version: 0, floor: 0, told: 0, toldAt: -Infinity, entries: new Map() },
    lists: new Map(),
    leads: new Map(),
    surrendered: [],
    isDirty: false,
    dueAt: Infinity,
    readySince: undefined,
    notReadySince: undefined,
    listChanges: 0,
    seenChanges: 0,
    seenRankChanges: 0,
    listedAt: -Infinity,
    rebalanceAt: Infinity,
    departures: new Map(),
  };
}
