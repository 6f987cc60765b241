/**
 * A member's election state: the leader, the candidates and its own promises.
 *
 * @module
 */

import type { LeaderInfo } from "../effect.ts";
import type { Context } from "../context.ts";
import type { MemberConfig } from "../input.ts";
import type { Peer } from "../membership/peer.ts";
import { electorateSize, type Membership } from "../membership/state.ts";
import {
  type Boot,
  type Claim,
  DEFAULT_ELECTION,
  type ElectionName,
  type Release,
  type TermId,
  type Vote,
} from "../message/message.ts";
import type { SmallSet } from "../util/small_set.ts";
import { type Ballot, type Holder, newBallot } from "./ballot.ts";
import { quorumOf, type SendTime } from "./lease.ts";
import { createNamed, type Named } from "./named/state.ts";
import { FlapDamping } from "./flap_damping.ts";
import type { PromiseId } from "./promise_id.ts";
import type { SavedState } from "../saved_state.ts";

/** A voter's promise to one process: the votes given to it in this epoch are in force until it expires. */
export interface Support {
  /** Numbers this member's promises, across all candidates. */
  epoch: number;
  /**
   * The newest request handled, and a bitmask of its parts. They outlive the promise so that older requests are never
   * accepted again.
   */
  sequence: number;
  parts: number;
  /** The sequence of the request whose receipt started the current promise. */
  promisedBy: number;
  /** On the voter's monotonic clock. */
  expiresAt: number;
  /** When the votes restored for this process expire. Requests do not prolong them. */
  restoredUntil: number;
  /** Whether an answer is waiting to be piggybacked on a heartbeat. */
  owesAnswer: boolean;
  /** Number of elections in which that process received the latest vote. */
  elections: number;
  /** Shared by the ballots of its newest votes. */
  holder: Holder | undefined;
}

/** The newest claim that could not be granted yet. It is answered if the vote becomes free while the claim is fresh. */
export interface DeferredClaim {
  readonly address: string;
  readonly boot: Boot;
  readonly claim: Claim;
  readonly nonce: number;
  readonly receivedAt: number;
}

/** This member's voter state. */
export interface Voting {
  /** Keyed by the supported process. */
  readonly supports: Map<Boot, Support>;
  /** The newest epoch across all promises. Epochs are never reused. */
  epoch: number;
  readonly ballots: Map<ElectionName, Ballot>;
  /** Only the default election defers claims. */
  deferred: DeferredClaim | undefined;
  /** Whether the vote in the default election has neither elected its holder nor been recorded as wasted. */
  isUndecided: boolean;
  /** The highest term promised in any forgotten election. Terms up to it are refused. */
  forgottenTerm: number;
  /** The highest term seen before the quarantine ended. Lower terms are stale. */
  floorTerm: number;
  /** The voter grants nothing until this time, because it may have forgotten a vote. */
  quarantineUntil: number;
}

/** The saved and unsaved state of a member with the `state` option. */
export interface Durability {
  /** The highest term granted to another member, or won. */
  term: number;
  /** The state loaded at startup. It is kept as long as it can replace the quarantine. */
  restorable: SavedState | undefined;
  /** The newest snapshot, and the one before it. */
  saved: SavedState | undefined;
  before: SavedState | undefined;
  /** The holders of the saved votes. */
  holders: Holder[];
  /** Whether a vote has changed since the last save. */
  isStale: boolean;
  /** Whether this step must save before it has any other effect. */
  isUrgent: boolean;
  /** Whether the last save has failed. */
  isFailing: boolean;
}

/** A voter's promise to this process, as last reported. */
export interface Backing extends PromiseId {
  /** The newest request that the voter acknowledged, and its send time. */
  sequence: number;
  sentAt: SendTime;
}

/** The answers of a restarted voter that are held back until it has voted again in all elections. */
export interface Changeover {
  readonly epoch: number;
  /** The newest request that it has answered. */
  sequence: number;
  readonly votes: Map<ElectionName, Vote>;
  /** The last election of the newest batch of claims, until it is answered. */
  awaited: ElectionName | undefined;
}

/** This process's requests to the voters, shared by all elections that it stands in or leads. */
export interface Asking {
  /** Sequence number of the newest request or release. */
  sequence: number;
  /** When this process asked last, and when it last asked all voters to answer at once. */
  lastAt: number;
  askedAt: number;
  /** Whether the newest request is to be answered at once. */
  isUrgent: boolean;
  /** The lease length of the newest request, in ms: this member's `timeout`, or a voter's shorter one. */
  lease: number;
  /** When the newest request was sent. */
  newest: SendTime | undefined;
  /** Send times of the requests of the last timeout, by sequence. */
  readonly sent: Map<number, SendTime>;
  /** Keyed by voter address, including this member's own. */
  readonly backings: Map<string, Backing>;
}

/** A term this member stands for, or leads. */
export interface Candidacy {
  readonly election: ElectionName;
  term: number;
  /** The released term that this candidate was named successor of, if any. */
  readonly succeeds: TermId | undefined;
  readonly startedAt: number;
  /** The promises that back its votes, by voter address. */
  readonly granted: Map<string, PromiseId>;
  /** Every voter that was sent a claim for this term. */
  readonly claimed: SmallSet<Peer>;
  /** The voters that have answered, granted or not. */
  readonly answered: SmallSet<Peer>;
  /** Processes that left while their vote for this term was in force. No other candidate can get those votes. */
  readonly kept: Set<Boot>;
  /** Voters that refused the term as far ahead of their wall clocks. */
  readonly distant: SmallSet<Peer>;
  /**
   * The highest terms seen and promised before this candidacy. They are restored if it fails because its term was too
   * far ahead.
   */
  readonly before: { readonly seenTerm: number; readonly promisedTerm: number };
  /** Send times of the valid grants, for the listed voters and for all voters. */
  readonly counting: { readonly named: SendTime[]; readonly all: SendTime[] };
  elected: boolean;
  deadline: number;
  wallDeadline: number;
}

/** The leader as this member knows it. */
export interface KnownLeader {
  readonly id: string;
  readonly address: string;
  readonly boot: Boot;
  readonly term: number;
  /** The beat of its newest status. */
  beat: number;
  /** When its lease ends, according to its newest status. */
  leaseEnd: number;
  /** When to forget this leader unless a newer status arrives. */
  until: number;
}

/** A release that was not acknowledged yet. */
export interface PendingRelease {
  readonly peer: Peer;
  readonly boot: Boot;
  /**
   * When to stop resending to a non-voter. A voter is retried until it acknowledges, because its vote would otherwise
   * last as long as its support.
   */
  readonly until: number;
  readonly message: Release;
  /** When it was last sent. */
  sentAt: number;
  /** Whether a later release was acknowledged since this one was last sent. */
  isOvertaken?: boolean;
}

/** The known state of one process as a voter, candidate and leader. */
export interface PeerRecord {
  boot: Boot;
  /** When it last reported being idle to this boot. Used while this member is quarantined. */
  toldIdleAt: number;
  /** Whether it can vote, according to its latest status. */
  voting: boolean;
  changeover: Changeover | undefined;
  /** The longest lease in ms that it grants; Infinity until it has refused one. */
  longestLease: number;
  /** Its newest term that is known to have ended. */
  endedTerm: number;
  /** Term and beat of the newest report that it leads, direct or gossiped. */
  leading: { term: number; beat: number } | undefined;
  /** Consecutive votes from this member that failed to elect it, and when the last one ended. */
  wasted: number;
  wastedAt: number;
  /** When its current run of claims for this member's vote began, and when it last claimed. */
  asksSince: number;
  askedAt: number;
}

/** The election half of a member's state. Times are monotonic ms. */
export interface ElectionState {
  readonly context: Context;
  /** The election only reads the membership and sends through it. */
  readonly membership: Membership;
  readonly records: WeakMap<Peer, PeerRecord>;
  readonly voting: Voting;
  /** Undefined without the option `state`. */
  durability: Durability | undefined;
  /** The ballot of the default election. */
  readonly ballot: Ballot;
  readonly asking: Asking;
  /** Wall clock minus monotonic clock at the last step. */
  skew: number;
  /** The highest term seen anywhere. */
  seenTerm: number;
  candidacy: Candidacy | undefined;
  /** The range of terms that failed because this member's clock was far ahead. They are never minted again. */
  distantTerms: { readonly from: number; readonly to: number } | undefined;
  releases: PendingRelease[];
  leader: KnownLeader | undefined;
  /** The last leader event, kept to suppress duplicates. */
  announced: LeaderInfo | undefined;
  /** When this member, while allowed to stand, first saw the vacancy. Failed candidacies do not reset it. */
  vacantSince: number | undefined;
  /** How many members may stand before this one, as of `standsAt`. */
  rank: number;
  /** When it also had a free vote and a reachable quorum. */
  readySince: number | undefined;
  /** When this member will stand, if it is ready by then. Undefined while there is a leader or it may not stand. */
  standsAt: number | undefined;
  /** A random number in [0, 1), drawn per vacancy. It spreads out members that would otherwise stand together. */
  lot: number;
  standNotBefore: number;
  /**
   * Consecutive candidacies that no quorum answered. Reset when a leader is known, or after a quorum was unreachable
   * for a long time.
   */
  failures: number;
  /** When the quorum became unreachable. Undefined while it is reachable. */
  outOfReachSince: number | undefined;
  /** Since when a quorum has missed no heartbeat while this member backs off. See `recovery.ts`. */
  steadySince: number | undefined;
  /** The successor named by a leader that released its term. It ranks first until `until`. See `succession.ts`. */
  successor: { readonly boot: Boot; readonly released: TermId; readonly until: number; answerDue?: number } | undefined;
  readonly offices: FlapDamping;
  readonly startedAt: number;
  stalled: boolean;
  /** Whether this member has begun to close. */
  closing: boolean;
  /** Whether a quorum has recognized this member. */
  joined: boolean;
  /** The readiness last reported. */
  ready: boolean;
  /** After resigning on request, this member does not stand in the default election until this time. */
  retiredUntil: number;
  /** Whether it leads the default election only while no other member can. */
  isLastResort: boolean;
  /** The value of `electorate.isDelisted` at the last review. */
  wasDelisted: boolean;
  readonly named: Named;
}

/** Creates the initial election state. The member starts in quarantine, because it may have forgotten a grant. */
export function createElection(membership: Membership): ElectionState {
  const { context } = membership;
  const { config, now, wall } = context;
  const ballot = newBallot();
  return {
    context,
    membership,
    records: new WeakMap(),
    voting: {
      supports: new Map(),
      epoch: 0,
      ballots: new Map([[DEFAULT_ELECTION, ballot]]),
      deferred: undefined,
      isUndecided: false,
      forgottenTerm: 0,
      floorTerm: 0,
      quarantineUntil: now + quarantineOf(config),
    },
    durability: undefined,
    ballot,
    asking: {
      sequence: 0,
      lastAt: -Infinity,
      askedAt: -Infinity,
      isUrgent: true,
      lease: config.timeout,
      newest: undefined,
      sent: new Map(),
      backings: new Map(),
    },
    skew: wall - now,
    seenTerm: 0,
    candidacy: undefined,
    distantTerms: undefined,
    releases: [],
    leader: undefined,
    announced: undefined,
    vacantSince: undefined,
    rank: 0,
    readySince: undefined,
    standsAt: undefined,
    lot: 0,
    standNotBefore: -Infinity,
    failures: 0,
    outOfReachSince: now,
    steadySince: undefined,
    successor: undefined,
    offices: new FlapDamping(config.timeout),
    startedAt: now,
    stalled: false,
    closing: false,
    joined: false,
    ready: false,
    retiredUntil: -Infinity,
    isLastResort: false,
    wasDelisted: false,
    named: createNamed(),
  };
}

/** Returns how long a member that has forgotten its promises withholds its vote, in ms. */
export function quarantineOf({ quarantine, timeout }: MemberConfig): number {
  return quarantine === "until-idle" ? timeout : quarantine;
}

/** Whether this member may have forgotten what it promised. */
export function isQuarantined({ context, voting }: ElectionState): boolean {
  return context.now < voting.quarantineUntil;
}

/** Whether this member neither votes nor stands: it is quarantined, or cannot save what it would promise. */
export function isWithholding(self: ElectionState): boolean {
  return isQuarantined(self) || self.durability?.isFailing === true;
}

/**
 * The grants that a leader needs from the voters listed by options or discovery, and from all voters that still count.
 */
export interface Quorum {
  readonly named: number;
  /** Delisted voters count until they fall silent, because they may have helped elect a leader. */
  readonly all: number;
}

/** How many grants a leader needs now. */
export function quorum({ context: { config }, membership }: ElectionState): Quorum {
  const { named, all } = electorateSize(membership);
  return { named: quorumOf(config.quorum, named), all: quorumOf(config.quorum, all) };
}

/** Whether these vote counts form a quorum of both the listed voters and all voters. */
export function isQuorum(self: ElectionState, named: number, all: number): boolean {
  const needed = quorum(self);
  return named >= needed.named && all >= needed.all;
}

/** Returns the record of the current or most recent process at a peer's address. A new process gets a new record. */
export function recordOf({ records }: ElectionState, peer: Peer): PeerRecord {
  const known = records.get(peer);
  if (known?.boot === peer.boot) return known;
  const record: PeerRecord = {
    boot: peer.boot,
    toldIdleAt: -Infinity,
    voting: false,
    changeover: undefined,
    longestLease: Infinity,
    endedTerm: 0,
    leading: undefined,
    wasted: 0,
    wastedAt: -Infinity,
    asksSince: -Infinity,
    askedAt: -Infinity,
  };
  records.set(peer, record);
  return record;
}
