/**
 * A member's voter set, and what it follows from: either lists from options or discovery, or the record that a witness
 * stores (see `../message/record.ts`). Plain times are monotonic ms.
 *
 * A boot is the random id of one process. A place names what a process holds while it runs, such as its address in a
 * network namespace. The host can prove that a place is free, and so that the process has ended.
 *
 * @module
 */

import type { Effect } from "../effect.ts";
import type { Instant, MemberConfig, WitnessConfig } from "../input.ts";
import { cookieOf } from "../message/cookie.ts";
import type { Boot } from "../message/message.ts";
import type { Waiter, WitnessRecord } from "../message/record.ts";
import type { Fact, Fields, Genuine } from "../util/access.ts";
import { type ClusterKind, kindOf } from "./kind.ts";
import { configurationOf, VoterSet } from "./voter_set.ts";

/**
 * Where this member's own vote counts: among the current voters, only among former voters that still count, or nowhere.
 */
export type Role = "current" | "outgoing" | "none";

/** A process, and where it listens. */
export interface Process {
  readonly address: string;
  readonly boot: Boot;
}

/** The member itself. The rules read its clocks and options here, so that no caller can give them others. */
export interface Owner extends Instant, Genuine {
  readonly config: MemberConfig;
  readonly effects: Effect[];
  readonly voters: Voters;
}

/** What options or discovery say. Neither list includes this member. */
export interface Proposal {
  /** The members that may lead, whether or not they vote. */
  readonly members: ReadonlySet<string>;
  readonly voters: ReadonlySet<string>;
  /** The number of voters, including this member if it votes. Infinity until it is known. */
  readonly size: number;
  /** Whether every member votes. */
  readonly isAll: boolean;
}

/** What a member keeps of the lists that name its voters. */
export interface Listed extends Genuine {
  readonly owner: Owner;
  /** The voters that a list has dropped. They still count until they have fallen silent and are retired. */
  readonly dropped: Set<string>;
  /** By a voter's address: until when the process that was last heard there may have a vote in force. */
  readonly promises: Map<string, { boot: Boot; until: number }>;
  /**
   * The larger number of voters that applied before the list shrank. Until `until`, a peer may still lead on votes that
   * were counted under that size.
   */
  former: { readonly size: number; readonly until: number } | undefined;
  /** Whether a list of members has ever named this member. Only then does its absence from a list mean a removal. */
  wasNamed: boolean;
  /** The role that this member's own list gives it. The peers' lists can only lower it, see `setDelisted`. */
  roleByList: Role;
}

/** A member's knowledge of the witness's record. */
export interface Recorded extends Genuine {
  readonly owner: Owner;
  readonly config: WitnessConfig;
  /** This member's place. See `RecordedVoter`. */
  readonly place: string;
  /**
   * The adopted record, whose sets are the voters. The witness has stored it, and it has at least one set. Its version
   * never falls, and only an answer of the witness replaces it by a record of another lineage (another origin).
   */
  record: WitnessRecord | undefined;
  /** How many records this member has adopted. A request notes it, so that an outdated answer can be recognized. */
  adoptions: number;
  /** How many writes this member has sent. */
  writes: number;
  /** What the next write replaces: `null` if there is no record, undefined until that is known. */
  base: WitnessRecord | null | undefined;
  /** The `stood` that the witness was last seen to hold with `base`. Neither `base` nor `record` has that field. */
  stood: number | undefined;
  /** The same for the field `waiter`. */
  waiter: Waiter | undefined;
  /** When this member first saw `base`. The witness stored it no later than that. */
  baseAt: number;
  /**
   * If `base` has a notice: since when the witness has confirmed nothing, provided that it still holds `base`. That is
   * `baseAt`, or earlier by the record's `stood`.
   */
  noticeSince: number;
  /**
   * When the record was last confirmed, or earlier. At a confirmation the witness held this record or an older version,
   * without a notice that its voters will be dropped. Leases end one outage after this time.
   */
  confirmedAt: Instant | undefined;
  /** The highest version of this member's record that each recorded voter has said it has adopted. */
  readonly shown: Map<Boot, number>;
  /** The place that each process has given as its own, the oldest first. */
  readonly places: Map<Boot, string>;
  /** Processes that will never vote again. A process that is merely silent is not among them. */
  readonly ended: Set<Boot>;
  /** The places whose end the host has proved, the oldest first. */
  readonly endedPlaces: Set<string>;
  /**
   * When this member learned that half of a set's voters have ended or adopted a later set. The set lapses a timeout
   * after that. The key is `keyOf(set)`.
   */
  readonly movedAt: Map<string, number>;
  /**
   * If the host proved that no other member ran when this one started: the places of the members that had gone by then.
   * No running member ever got their votes.
   */
  predecessors: ReadonlySet<string> | undefined;
  /** The highest term in a peer's status or a record. */
  highestTerm: number;
}

interface VotersOfAnyKind {
  readonly kind: ClusterKind;
  readonly own: string;
  set: VoterSet;
  proposal: Proposal;
  role: Role;
  /** With a witness, the peers that options or discovery list, once they have. */
  discovered: ReadonlySet<string> | undefined;
}

/** A member's voters. They follow either lists or a record. */
export type Voters =
  | VotersOfAnyKind & { readonly listed: Listed; readonly recorded: undefined }
  | VotersOfAnyKind & { readonly listed: undefined; readonly recorded: Recorded };

/** Gives a new member its voters. No number of votes is a majority until a list or a record gives the size. */
export function withVoters<Member extends Omit<Owner, "voters"> & { readonly config: Fact<MemberConfig> }>(
  member: Member,
): Member & Owner {
  const owner = member as Member & Owner;
  const { address, quorum, witness } = member.config;
  const common: VotersOfAnyKind = {
    kind: kindOf(member.config),
    own: address,
    set: new VoterSet(0, configurationOf(quorum, witness ? [] : [address], Infinity)),
    proposal: { members: new Set(), voters: new Set(), size: Infinity, isAll: true },
    role: witness ? "none" : "current",
    discovered: undefined,
  };
  const voters: Voters = witness
    ? { ...common, listed: undefined, recorded: createRecorded(owner, witness) as Recorded }
    : { ...common, listed: createListed(owner) as Listed, recorded: undefined };
  return Object.assign(owner, { voters });
}

function createListed(owner: Owner): Fields<Listed> {
  return { owner, dropped: new Set(), promises: new Map(), former: undefined, wasNamed: false, roleByList: "current" };
}

function createRecorded(owner: Owner, config: WitnessConfig): Fields<Recorded> {
  return {
    owner,
    config,
    place: placeOf(config, owner.config.address),
    record: undefined,
    adoptions: 0,
    writes: 0,
    base: undefined,
    stood: undefined,
    waiter: undefined,
    baseAt: -Infinity,
    noticeSince: -Infinity,
    confirmedAt: undefined,
    shown: new Map(),
    places: new Map(),
    ended: new Set(),
    endedPlaces: new Set(),
    movedAt: new Map(),
    predecessors: undefined,
    highestTerm: 0,
  };
}

/** Returns this member's place. The hash has a zero key: it need not be secret, only the same in all processes. */
function placeOf({ place, ownPlace = "" }: WitnessConfig, address: string): string {
  if (place === undefined) return ownPlace;
  return cookieOf([0, 0, 0, 0], encodeURIComponent(place), `${address} `);
}
