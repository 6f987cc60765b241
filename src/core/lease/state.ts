/**
 * The state that safety rests on, with its invariants. `docs/internals/protocol.md` gives the argument.
 *
 * Every member is an acceptor and a proposer of PaxosLease (arXiv:1209.4187), in all elections at once.
 *
 * @module
 */

import type { KernelContext } from "../context.ts";
import type { ResignReason } from "../effect.ts";
import type { Instant } from "../input.ts";
import {
  type Boot,
  type Claim,
  DEFAULT_ELECTION,
  type ElectionName,
  type Message,
  type TermId,
} from "../message/message.ts";
import type { SavedState } from "../saved_state.ts";
import type { Fact, Fields, Genuine, View } from "../util/access.ts";
import type { Process } from "../voters/mod.ts";
import { quarantineLength, type SendTime } from "./length.ts";

/** An acceptor's promise to one process. It covers that process's votes in all elections. */
export interface Support {
  /** Never reused. Support that has expired goes on under a new epoch, so its votes stay void. */
  epoch: number;
  /**
   * The number of the newest request, and a bitmask of its parts (datagrams) that have arrived. Both are kept after the
   * promise has expired, so that no request is handled twice.
   */
  sequence: number;
  parts: number;
  /** The request whose receipt set `expiresAt`. Answers name it, and the proposer counts from its send time. */
  promisedBy: number;
  expiresAt: number;
  /**
   * When the votes for this process expire that were loaded from disk after a restart. Requests do not prolong them.
   */
  restoredUntil: number;
  /** The number of elections in which the process has the latest vote. */
  elections: number;
  /** The one `Holder` object that the process's newest votes share, to save memory. */
  holder: Holder | undefined;
}

/** A process that was granted votes. They are in force as long as its support of this epoch. */
export interface Holder {
  readonly boot: Boot;
  readonly epoch: number;
}

/** What an acceptor remembers of one election. It is one flat object, because there may be ten thousand. */
export interface AcceptorState {
  /**
   * The process that has the latest vote, given for `term`. While that vote is in force, only the holder's release or
   * its successor's claim moves it.
   */
  holder: Holder | undefined;
  term: number;
  /** At least `term`. A new vote needs a higher term, unless the candidate already leads. */
  promisedTerm: number;
  /** The newest released term and its candidate. Claims for it may still be in flight. */
  endedTerm: number;
  endedBy: Boot | undefined;
  /**
   * When the vote first blocked another candidate's claim, or its holder was last reminded of it. Safety does not rest
   * on this field. It is here because a separate table would take more memory.
   */
  contestedAt: number | undefined;
}

/** A copy of a peer's claim for a vote, with its sender. The caller may keep it, and have it answered later. */
export interface PeerClaim extends Claim, Process, Genuine {}

/** Shared, because most requests carry no claims. */
export const NO_PEER_CLAIMS: readonly PeerClaim[] = [];

/** The message of this step, if any, and its sender. All steps reuse one object. */
interface Received {
  address: string;
  boot: Boot;
  message: Message | undefined;
}

/** This member as a voter. */
export interface Acceptor {
  readonly supports: Map<Boot, Support>;
  /** The newest epoch of all supports. */
  epoch: number;
  readonly states: Map<ElectionName, AcceptorState>;
  /** At least every term promised in a forgotten election. Terms up to it are refused. */
  forgottenTerm: number;
  /** The highest term seen when the quarantine ended, and 0 before. Lower terms are refused. */
  floorTerm: number;
  /** Until then the acceptor grants nothing, because it may have forgotten a vote. */
  quarantineUntil: number;
  /**
   * By address, when each voter last said during the quarantine that it is idle. Undefined after a clock jump,
   * because a message that arrives then may be older than the jump.
   */
  idleAt: Map<string, number> | undefined;
  /**
   * The claims of the request that was supported in this step. Only these are believed if they say that their sender
   * leads, because the sender of an older claim may have lost its lease since.
   */
  claims: readonly PeerClaim[];
}

/** A voter's support of this process, as last reported. */
export interface Acknowledgement extends Holder {
  /** The newest request that the voter has acknowledged. Its support outlasts a lease that begins at `sentAt`. */
  sequence: number;
  sentAt: SendTime;
}

/** A term that this member stands for, or leads. */
export interface Candidacy {
  readonly election: ElectionName;
  /** Used by no other candidacy of this process in the election. It changes only with quorum "none". */
  term: number;
  /** The released term that named this member its successor. */
  readonly succeeds: TermId | undefined;
  readonly startedAt: number;
  /**
   * The addresses of the voters that have voted for this term. A voter is removed when its epoch or process changes.
   */
  readonly granted: Set<string>;
  /** The wall clock of a voter that refused the term as far ahead. */
  refusedAt: number | undefined;
  /** Whether the candidacy has won. From then on it ends no later than its lease. */
  elected: boolean;
  lease: Lease | undefined;
  /** The lease that the application's view points to. */
  shown: Lease | undefined;
}

/** A lease, shared by the candidacies that the same voters granted, so that a renewal is written once. */
export interface Lease {
  /** The lease's index in the table that `isLeader()` reads. `generation` tells it from earlier leases in that slot. */
  readonly slot: number;
  readonly generation: number;
  /** The addresses of the voters, sorted. Each has voted for every one of the candidacies. */
  voters: readonly string[];
  readonly candidacies: Set<Candidacy>;
  /** The candidacies of this lease that are not elected yet. */
  readonly waiting: Set<Candidacy>;
  /** Processes that left while their votes were in force. No other candidate can get those votes. */
  readonly kept: Set<Boot>;
  /** No later than a quorum's support ends. The lease ends when either clock reaches its deadline. */
  deadline: number;
  wallDeadline: number;
}

/** This member as a candidate and leader. One round of requests serves all its elections. */
export interface Proposer {
  /**
   * Requests and releases are numbered in one series. `sequence` is the last number used, and `request` is the number
   * of the newest request.
   */
  sequence: number;
  request: number;
  /** When the newest request was sent, the time from which it counts, and the lease that it asks for, in ms. */
  lastAt: number;
  newest: SendTime | undefined;
  length: number;
  /** The send times of the last timeout's requests, by sequence. */
  readonly sent: Map<number, SendTime>;
  /** By voter address, including this member's own. */
  readonly acknowledgements: Map<string, Acknowledgement>;
  readonly candidacies: Map<ElectionName, Candidacy>;
  readonly withoutOwnVote: Set<Candidacy>;
  /** The peers' released terms that name this member their successor, until it wins. */
  readonly inherited: Map<ElectionName, TermId>;
  /** By slot. */
  readonly leases: (Lease | undefined)[];
  generation: number;
  /** The version of the voter set under which the leases were assigned. */
  votersVersion: number;
  /**
   * Set if a lead had a quorum of new votes, but no lease on them held yet. It is the witness's confirmation of the
   * voters at that time, and the lead tries again once there is a newer confirmation.
   */
  moveFailedUnder: Instant | undefined;
}

/** The terms that a new one must exceed. */
export interface Terms {
  /** The highest term seen in the default election. Heartbeats carry it. */
  seen: number;
  /**
   * The highest term that a peer has used, or this member has won, in named elections, and the elections that have
   * reached that term.
   */
  namedSeen: number;
  readonly atNamedSeen: Set<ElectionName>;
  /**
   * The seen and the promised term before this member last stood in the default election. They are put back if its term
   * turns out to be far ahead of the voters' clocks.
   */
  before: { readonly seen: number; readonly promised: number };
  /** Terms that failed because this member's clock was far ahead. They are never used again. */
  distant: { readonly from: number; readonly to: number } | undefined;
}

/** What is saved, with the option `state`. */
export interface Durability {
  /** The highest term granted to another member, or won. */
  term: number;
  /** The state loaded at startup, as long as it can replace the quarantine. */
  restorable: SavedState | undefined;
  /** The newest snapshot for the disk, the snapshot before it, and the holders of the votes in the newest. */
  saved: SavedState | undefined;
  before: SavedState | undefined;
  holders: Holder[];
  /** Whether a vote has changed since the last save. */
  isStale: boolean;
  /** Whether this step must save before it has any other effect. */
  isUrgent: boolean;
  isFailing: boolean;
}

/** The code that decides when to stand. These calls tell it of the changes that it has not asked for itself. */
export interface Observer {
  /** Whether the process is a live peer, and so may send further requests. */
  isAlive(boot: Boot): boolean;
  /** A new vote was granted. `replaced` held the previous vote in that election. */
  voted(election: ElectionName, replaced: Holder | undefined): void;
  won(candidacy: View<Candidacy>): void;
  ended(candidacy: View<Candidacy>, cause: ResignReason | "outdated"): void;
}

/** Times are monotonic ms. */
export interface LeaseState extends Genuine {
  readonly context: KernelContext;
  readonly received: Received;
  readonly observer: Observer;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  readonly terms: Terms;
  durability: Durability | undefined;
  readonly startedAt: number;
  /** The wall clock minus the monotonic clock, at the last step. */
  skew: number;
  /** Whether this member has said that it leaves. Its peers rely on that. */
  hasLeft: boolean;
}

/** Creates the state of a member that has just started, and so is in quarantine unless it has a witness. */
export function createLeaseState(context: Fact<KernelContext>, observer: Observer): LeaseState {
  const { config, now, wall, voters } = context;
  const quarantineUntil = voters.kind.votesByProcess ? now : now + quarantineLength(config);
  const state: Fields<LeaseState> = {
    context,
    received: { address: "", boot: "", message: undefined },
    observer,
    durability: undefined,
    startedAt: now,
    skew: wall - now,
    hasLeft: false,
    acceptor: {
      supports: new Map(),
      epoch: 0,
      states: new Map([[DEFAULT_ELECTION, newAcceptorState()]]),
      forgottenTerm: 0,
      floorTerm: 0,
      quarantineUntil,
      idleAt: new Map(),
      claims: NO_PEER_CLAIMS,
    },
    proposer: {
      sequence: 0,
      request: 0,
      lastAt: -Infinity,
      newest: undefined,
      length: config.timeout,
      sent: new Map(),
      acknowledgements: new Map(),
      candidacies: new Map(),
      withoutOwnVote: new Set(),
      inherited: new Map(),
      leases: [undefined],
      generation: 0,
      votersVersion: 0,
      moveFailedUnder: undefined,
    },
    terms: { seen: 0, namedSeen: 0, atNamedSeen: new Set(), before: { seen: 0, promised: 0 }, distant: undefined },
  };
  return state as LeaseState;
}

/** Creates the state of an election in which nothing is promised. */
export function newAcceptorState(): AcceptorState {
  return { holder: undefined, term: 0, promisedTerm: 0, endedTerm: 0, endedBy: undefined, contestedAt: undefined };
}

/** Whether this member may have forgotten what it promised. */
export function isQuarantined({ context, acceptor }: LeaseState): boolean {
  return context.now < acceptor.quarantineUntil;
}

/** Whether this member neither votes nor stands: it is quarantined, or cannot save what it would promise. */
export function isWithholding(self: LeaseState): boolean {
  return isQuarantined(self) || self.durability?.isFailing === true;
}
