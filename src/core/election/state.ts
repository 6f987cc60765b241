/**
 * The state of the election's policy: when to stand, who leads, and what is still owed to peers. Nothing here can make
 * a second leader; that is the concern of `../lease`.
 *
 * @module
 */

import type { Context } from "../context.ts";
import type { LeaderInfo } from "../effect.ts";
import type { Candidacy, HeldAnswers, LeaseState, PeerClaim } from "../lease/mod.ts";
import type { Peer } from "../membership/peer.ts";
import type { Membership } from "../membership/state.ts";
import { type Boot, DEFAULT_ELECTION, type ElectionName } from "../message/message.ts";
import { FlapDamping } from "./flap_damping.ts";
import { createNamed, type Named, type NamedParticipation } from "./named/state.ts";
import { type Blocked, newParticipation, type Participation } from "./participation.ts";
import { SendWindow } from "./window.ts";
import type { WitnessNews } from "./witness_news.ts";

/** The newest claim in the default election that was refused. It is answered if the vote is free while it is fresh. */
export interface DeferredClaim {
  readonly claim: PeerClaim;
  readonly nonce: number;
  readonly receivedAt: number;
}

/** The default election's leader as this member knows it. */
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

/** The known state of one process as a voter, candidate and leader. */
export interface PeerRecord {
  boot: Boot;
  /** Whether it can vote, according to its latest status. */
  voting: boolean;
  /** Its answers since a restart, which are held back until it has voted again in all elections. */
  changeover: HeldAnswers | undefined;
  /** The longest lease in ms that it grants; Infinity until it has refused one. */
  longestLease: number;
  /** Whether the answer to its last request waits for this member's next heartbeat. */
  awaitsAnswer: boolean;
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

/** Times are monotonic ms. */
export interface ElectionState {
  readonly context: Context;
  /** The policy reads these two, and changes them only through their functions. */
  readonly membership: Membership;
  readonly lease: LeaseState;
  readonly records: WeakMap<Peer, PeerRecord>;
  readonly default: Participation;
  readonly named: Named;
  /** When this member last asked all voters to answer at once, and whether its newest request does. */
  askedAt: number;
  isUrgent: boolean;
  /** The peers that were recently sent claims or releases, or are owed some. */
  readonly windows: Map<Peer, SendWindow>;
  deferred: DeferredClaim | undefined;
  /** Whether the vote in the default election has neither elected its holder nor been recorded as wasted. */
  isUndecided: boolean;
  leader: KnownLeader | undefined;
  /** The last leader event, kept to suppress duplicates. */
  announced: LeaderInfo | undefined;
  /** How many members may stand in the default election before this one, as of `standsAt`. */
  rank: number;
  /** Since when it has had a free vote and a reachable quorum in this vacancy. */
  readySince: number | undefined;
  /** When this member will stand, if it is ready by then. Undefined while there is a leader or it may not stand. */
  standsAt: number | undefined;
  /** For how long it has reached no quorum in this vacancy. */
  readonly blocked: Blocked;
  /** Since when a quorum has missed no heartbeat while this member backs off. See `recovery.ts`. */
  steadySince: number | undefined;
  readonly damping: FlapDamping;
  readonly witnessNews: WitnessNews;
  stalled: boolean;
  /** Whether the witness knows of members with another record of this cluster. */
  isSplit: boolean;
  /** Whether this member has begun to close. */
  closing: boolean;
  /** Whether a quorum has recognized this member. */
  joined: boolean;
  /** The readiness last reported. */
  ready: boolean;
  /** Whether it was delisted at the last review. */
  wasDelisted: boolean;
  /** When `unlisted.ts` next looks at the peers, if this member is unlisted, and how many changes it has seen. */
  readonly yielding: { reviewAt: number | undefined; seenChanges: number };
}

/** Creates the policy's state for a member that has just started. */
export function createElection(membership: Membership, lease: LeaseState): ElectionState {
  const { context } = membership;
  const participation = newParticipation(DEFAULT_ELECTION, 0);
  return {
    context,
    membership,
    lease,
    records: new WeakMap(),
    default: participation,
    named: createNamed(),
    askedAt: -Infinity,
    isUrgent: true,
    windows: new Map(),
    deferred: undefined,
    isUndecided: false,
    leader: undefined,
    announced: undefined,
    rank: 0,
    readySince: undefined,
    standsAt: undefined,
    blocked: { since: context.now, participations: [participation] },
    steadySince: undefined,
    damping: new FlapDamping(context.config.timeout),
    witnessNews: {
      reportedAt: undefined,
      isCutOff: false,
      isWaiting: false,
      mismatchAt: -Infinity,
      lacksVoters: false,
    },
    stalled: false,
    isSplit: false,
    closing: false,
    joined: false,
    ready: false,
    wasDelisted: false,
    yielding: { reviewAt: undefined, seenChanges: 0 },
  };
}

/** Returns this member's part in an election, if it has entered it. */
export function participationIn(self: ElectionState, election: ElectionName): Participation | undefined {
  return election === DEFAULT_ELECTION ? self.default : self.named.participations.get(election);
}

/** Whether this is the member's part in a named election. */
export function isNamedParticipation(participation: Participation): participation is NamedParticipation {
  return participation.election !== DEFAULT_ELECTION;
}

/** Returns the term that this member stands for, or leads. */
export function candidacyIn({ lease }: ElectionState, election = DEFAULT_ELECTION): Candidacy | undefined {
  return lease.proposer.candidacies.get(election);
}

/** Returns the term that this member leads. */
export function leadIn(self: ElectionState, election = DEFAULT_ELECTION): Candidacy | undefined {
  const candidacy = candidacyIn(self, election);
  return candidacy?.elected === true ? candidacy : undefined;
}

/** Returns this member's candidacies and leads in the named elections. */
export function namedCandidacies({ lease }: ElectionState): Candidacy[] {
  return [...lease.proposer.candidacies.values()].filter(({ election }) => election !== DEFAULT_ELECTION);
}

/** Whether this member stands in, or leads, any named election. */
export function hasNamedCandidacy({ lease: { proposer: { candidacies } } }: ElectionState): boolean {
  return candidacies.size > (candidacies.has(DEFAULT_ELECTION) ? 1 : 0);
}

/** Whether this member leads any election. */
export function holdsLease(self: ElectionState): boolean {
  const { lease: { proposer: { candidacies } }, named } = self;
  return candidacies.size > named.candidates + (candidacyIn(self)?.elected === false ? 1 : 0);
}

/** Whether the process `boot` is known to lead any election. */
export function isHolder({ leader, named }: ElectionState, boot: Boot): boolean {
  if (leader?.boot === boot) return true;
  for (const { term } of named.lists.get(boot)?.entries.values() ?? []) if (term > 0) return true;
  return false;
}

/** Whether the peers that `counts` accepts are a quorum, together with this member unless `withSelf` is false. */
export function isQuorum(
  { context, membership }: ElectionState,
  counts: (peer: Peer) => boolean,
  withSelf = true,
): boolean {
  const { set, own } = context.voters;
  return set.hasQuorum((address, boot) => {
    if (address === own) return withSelf && (boot ?? context.config.boot) === context.config.boot;
    const peer = membership.peers.get(address)!;
    return (boot ?? peer.boot) === peer.boot && counts(peer);
  });
}

/** Returns the window to the current or most recent process at a peer's address. */
export function windowTo({ windows, membership }: ElectionState, peer: Peer): SendWindow {
  if (windows.get(peer)?.boot !== peer.boot) windows.set(peer, new SendWindow(membership, peer));
  return windows.get(peer)!;
}

/** Returns the record of the current or most recent process at a peer's address. A new process gets a new record. */
export function recordOf({ records }: ElectionState, peer: Peer): PeerRecord {
  const known = records.get(peer);
  if (known?.boot === peer.boot) return known;
  const record: PeerRecord = {
    boot: peer.boot,
    voting: false,
    changeover: undefined,
    longestLease: Infinity,
    awaitsAnswer: false,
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
