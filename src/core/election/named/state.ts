/**
 * A member's state for named elections: its own candidacies, its peers' candidacies and the known leaders.
 *
 * @module
 */

import type { Ranking } from "../../input.ts";
import type { Candidacy } from "../../lease/mod.ts";
import type { Peer } from "../../membership/peer.ts";
import type { Boot, ElectionList, ElectionName, ListEntry } from "../../message/message.ts";
import type { Blocked, Participation } from "../participation.ts";

/** This member's part in a named election. */
export interface NamedParticipation extends Participation, Ranking {
  /** The number of higher-ranked members, and when it was computed. */
  rank: { readonly before: number; readonly at: number; readonly changes: number };
  /** The process where a shard belongs. Undefined if the election goes by rank alone. See `placement.ts`. */
  target: Boot | undefined;
  /** The leader that named this member for its latest candidacy, and when this member stood. */
  handedBy: { readonly boot: Boot; readonly at: number } | undefined;
  /** When the shard's work or mint last failed on this member. */
  failedAt: number;
}

/** What this member knows of a partial partition. See `reach.ts`. */
export interface Reach {
  /** Since when it has tried in vain to reach a quorum. */
  missedSince: number | undefined;
  /** Whether it stands aside for that reason. */
  isCutOff: boolean;
}

/** The candidacies against leaders that are out of touch. See `challenge.ts`. */
export interface Challenge {
  /** How many such leads there were at the last review, and the rounds since that number changed. */
  stale: number;
  rounds: number;
  /** When the next review is due, and the next slow round. */
  reviewAt: number;
  slowAt: number;
}

/** This member's record of failed shards. See `probation.ts`. */
export interface Probation {
  /** When it may try a shard again. Undefined unless it is on probation. */
  trialAt: number | undefined;
  /** The shard that it tries, and since when it has owned that. */
  trial: NamedParticipation | undefined;
  keptSince: number | undefined;
  /** How long it must keep that shard, in ms. */
  trialLength: number;
  /** The failures that have doubled the wait. */
  failures: number;
  /** When to next look at the trial. */
  reviewAt: number;
  /** When the last probation ended. */
  endedAt: number;
}

/** The shards that this member stands for, and what their targets were computed from. */
export interface Placement {
  readonly shards: Set<NamedParticipation>;
  /** When the targets were computed, and for which processes. */
  at: number;
  boots: string;
  /** Whether the candidates have changed since, or a lead has changed other than by going to its target. */
  isStale: boolean;
  /** The shards of each peer at `countedAt`, plus those that this member has handed to it since. */
  readonly counts: Map<Boot, number>;
  countedAt: number;
}

/** The election list that this member publishes. See {@linkcode ListEntry}. */
export interface OwnList {
  version: number;
  /** Withdrawals before this version were discarded. A peer with an older version gets the full election list. */
  floor: number;
  /** The last version announced, and when. */
  told: number;
  toldAt: number;
  /** The version announced before that. */
  toldBefore: number;
  /** Ordered by the version of each entry's last change. */
  readonly entries: Map<ElectionName, ListEntry & { readonly version: number }>;
}

/** The local copy of a peer's election list. */
export interface PeerList {
  readonly boot: Boot;
  /** When this member first learned that the peer stands in an election. */
  readonly since: number;
  /** When it last listed a new shard. */
  grewAt: number;
  key: string;
  /** Whether the peer is ineligible in the default election only. */
  isAside: boolean;
  /** The version applied so far, and the newest version that the peer has advertised. */
  known: number;
  newest: number;
  /** When missing changes may be requested again. */
  asksAt: number;
  /** Changes that arrived out of order, keyed by the version they follow. */
  readonly early: Map<number, ElectionList>;
  readonly entries: Map<ElectionName, ListEntry>;
}

/** An election's leader as known to this member. */
export interface KnownLead {
  readonly boot: Boot;
  readonly term: number;
}

/** The named elections. Times are monotonic ms. */
export interface Named {
  /** The elections that this member stands in. */
  readonly participations: Map<ElectionName, NamedParticipation>;
  /** Those with no leader and no candidacy of this member. */
  readonly open: Set<NamedParticipation>;
  /** Those that this member is sitting out for a while. */
  readonly retired: Set<NamedParticipation>;
  /** How many of its candidacies have not won yet. */
  candidates: number;
  /** Whether a candidacy has begun since the last request. */
  hasStood: boolean;
  /** When claims were last sent between two rounds of pings. */
  claimedAt: number;
  /** The candidacies that each voter has not granted in its current epoch, by voter address. */
  readonly owed: Map<string, Set<Candidacy>>;
  /** Peers that are about to become voters, and are asked for their votes already. Those count only from then on. */
  learners: readonly Peer[];
  readonly list: OwnList;
  readonly lists: Map<Boot, PeerList>;
  readonly leads: Map<ElectionName, KnownLead>;
  readonly placement: Placement;
  readonly reach: Reach;
  readonly challenge: Challenge;
  readonly probation: Probation;
  /** When a peer last won a vacant election, and since when that had been vacant. */
  filled: { readonly at: number; readonly vacantSince: number } | undefined;
  /** Whether something has happened that may let this member stand. */
  isDirty: boolean;
  /** When to next check whether this member should stand. */
  dueAt: number;
  /** The earliest time for that check, whatever happens. */
  restsUntil: number;
  /** When this member became able to stand. */
  readySince: number | undefined;
  /** For how long it has been unable to stand in the open elections. */
  readonly blocked: Blocked;
  /** Counts the changes that can alter ranks. */
  listChanges: number;
  /** The value of `membership.changes` at the last review. */
  seenChanges: number;
  /** The count of weight and eligibility changes at the last review. */
  seenRankChanges: number;
  /** When leaderships may next move to top-ranked members. Infinity if none needs to. */
  rebalanceAt: number;
  /** When this member's own election list last changed. */
  listedAt: number;
  /** Recent removal times, by rank key. Unlike `FlapDamping`, this covers members that never led. */
  readonly departures: Map<string, number[]>;
}

/** Whether this member asks its peers not to hand it an election that it does not lead. */
export function isUnfitFor({ reach, probation }: Named, participation: NamedParticipation): boolean {
  if (reach.isCutOff) return true;
  return participation.isShard === true && probation.trialAt !== undefined && participation !== probation.trial;
}

/** Creates the empty state of a newly started member. */
export function createNamed(): Named {
  const open = new Set<NamedParticipation>();
  return {
    participations: new Map(),
    open,
    retired: new Set(),
    candidates: 0,
    hasStood: false,
    claimedAt: -Infinity,
    owed: new Map(),
    learners: [],
    list: { version: 0, floor: 0, told: 0, toldAt: -Infinity, toldBefore: 0, entries: new Map() },
    lists: new Map(),
    leads: new Map(),
    placement: { shards: new Set(), at: -Infinity, boots: "", isStale: false, counts: new Map(), countedAt: -Infinity },
    reach: { missedSince: undefined, isCutOff: false },
    challenge: { stale: 0, rounds: 0, reviewAt: -Infinity, slowAt: -Infinity },
    probation: {
      trialAt: undefined,
      trial: undefined,
      keptSince: undefined,
      trialLength: 0,
      failures: 0,
      reviewAt: -Infinity,
      endedAt: -Infinity,
    },
    filled: undefined,
    isDirty: false,
    dueAt: Infinity,
    restsUntil: -Infinity,
    readySince: undefined,
    blocked: { since: undefined, participations: open },
    listChanges: 0,
    seenChanges: 0,
    seenRankChanges: 0,
    listedAt: -Infinity,
    rebalanceAt: Infinity,
    departures: new Map(),
  };
}
