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
  /** The newest request, and a bitmask of its parts. They outlive the promise, so no request is handled twice. */
  sequence: number;
  parts: number;
  /** The request whose receipt set `expiresAt`. Answers name it, and the proposer counts from its send time. */
  promisedBy: number;
  expiresAt: number;
  /** When the votes restored for this process expire. Requests do not prolong them. */
  restoredUntil: number;
  /** The number of elections in which the process has the latest vote. */
  elections: number;
  /** Shared by its newest votes, to save memory. */
  holder: Holder | undefined;
}

/** A process that was granted votes. They are in force as long as its support of this epoch. */
export interface Holder {
  readonly boot: Boot;
  readonly epoch: number;
}

/** What an acceptor remembers of one election. It is one flat object, because there may be ten thousand. */
export interface AcceptorState {
  /** Has the latest vote. While that is in force, only the holder's release or its successor's claim moves it. */
  holder: Holder | undefined;
  term: number;
  /** At least `term`. A new vote needs a higher term, unless the candidate already leads. */
  promisedTerm: number;
  /** The newest released term and its candidate. Claims for it may still be in flight. */
  endedTerm: number;
  endedBy: Boot | undefined;
  /** When the vote first blocked a claim, or its holder was last reminded of it. It is here only to save memory. */
  contestedAt: number | undefined;
}

/** A copy of a peer's claim, with its sender. Policy may keep it, and have it answered later. */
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
  /** The claims of the request that it has just supported. Only these can still be a leader's. */
  claims: readonly PeerClaim[];
}

/** A voter's support of this process, as last reported. */
export interface Acknowledgement extends Holder {
  /** The newest request that it acknowledged. The support outlasts a lease that begins at `sentAt`. */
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
  /** The voters that have granted it under their acknowledged support, and under no earlier one. */
  readonly granted: Set<string>;
  /** The wall clock of a voter that refused the term as far ahead. */
  refusedAt: number | undefined;
  /** Once it is set, the candidacy ends no later than its lease. */
  elected: boolean;
  lease: Lease | undefined;
  /** The lease that the application's view points to. */
  shown: Lease | undefined;
}

/** A lease, shared by the candidacies that the same voters granted, so that a renewal is written once. */
export interface Lease {
  /** The generation tells it from earlier leases in its slot. */
  readonly slot: number;
  readonly generation: number;
  /** Sorted. Each has granted every one of the candidacies. */
  voters: readonly string[];
  readonly candidacies: Set<Candidacy>;
  /** Those that are not elected yet. */
  readonly waiting: Set<Candidacy>;
  /** Processes that left while their votes were in force. No other candidate can get those votes. */
  readonly kept: Set<Boot>;
  /** No later than a quorum's support ends. The lease ends when either clock reaches its deadline. */
  deadline: number;
  wallDeadline: number;
}

/** This member as a candidate and leader. One round of requests serves all its elections. */
export interface Proposer {
  /** The number of the newest request or release, and that of the newest request. */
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
  /** If a lead could not move to the lease of its votes: when the voter set had last been confirmed at that time. */
  moveFailedUnder: Instant | undefined;
}

/** The terms that a new one must exceed. */
export interface Terms {
  /** The highest term seen in the default election. Heartbeats carry it. */
  seen: number;
  /** The highest term that a peer has used, or this member has won, in named elections, and those that reached it. */
  namedSeen: number;
  readonly atNamedSeen: Set<ElectionName>;
  /** What this member's candidacy in the default election has raised. */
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
  /** The newest snapshot, the one before it, and the holders of the newest one's votes. */
  saved: SavedState | undefined;
  before: SavedState | undefined;
  holders: Holder[];
  /** Whether a vote has changed since the last save. */
  isStale: boolean;
  /** Whether this step must save before it has any other effect. */
  isUrgent: boolean;
  isFailing: boolean;
}

/** The code that decides when to stand. It is told of what it did not ask for. */
export interface Observer {
  /** Whether requests of the process would be heard. */
  isAlive(boot: Boot): boolean;
  /** A new vote was granted. `replaced` had the one before. */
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
