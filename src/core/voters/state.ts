/**
 * A member's voter set, and what it follows from. Plain times are monotonic ms.
 *
 * @module
 */

import type { Effect } from "../effect.ts";
import type { Instant, MemberConfig, WitnessConfig } from "../input.ts";
import { cookieOf } from "../message/cookie.ts";
import type { Boot } from "../message/message.ts";
import type { WitnessRecord } from "../message/record.ts";
import type { Fact, Fields, Genuine } from "../util/access.ts";
import { type ClusterKind, kindOf } from "./kind.ts";
import { configurationOf, VoterSet } from "./voter_set.ts";

/** Where this member's own vote counts. */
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
  /** The peers that a list has dropped, until they are retired. */
  readonly dropped: Set<string>;
  /** By a voter's address: until when the process that was last heard there may have a vote in force. */
  readonly promises: Map<string, { boot: Boot; until: number }>;
  /** A larger size that applied before. A peer may lead on votes counted under it `until` then. */
  former: { readonly size: number; readonly until: number } | undefined;
  /** Whether a list of members has ever named this one. A list need not. */
  wasNamed: boolean;
  /** The most that the lists allow. */
  roleByList: Role;
}

/** A member's knowledge of the witness's record. */
export interface Recorded extends Genuine {
  readonly owner: Owner;
  readonly config: WitnessConfig;
  /** This member's place. See `RecordedVoter`. */
  readonly place: string;
  /** Has been stored, and is no blank. Its version never falls, and only the witness changes its lineage. */
  record: WitnessRecord | undefined;
  adoptions: number;
  writes: number;
  /** What the next write replaces: `null` if there is no record, undefined until that is known. */
  base: WitnessRecord | null | undefined;
  /** When this member first saw the base. It was stored before. */
  baseAt: number;
  /** No later than a time at which the witness held this member's record, or an older one, free of a notice. */
  confirmedAt: Instant | undefined;
  /** The highest version that each listed voter has shown, in this lineage. */
  readonly shown: Map<Boot, number>;
  /** The place that each process has given as its own, the oldest first. */
  readonly places: Map<Boot, string>;
  /** Processes that will never vote again. Silence is no end. */
  readonly ended: Set<Boot>;
  /** The places whose end the host has proved, the oldest first. */
  readonly endedPlaces: Set<string>;
  /** By `keyOf` a set: since when half of it is known to have adopted a later set, or to have ended. */
  readonly movedAt: Map<string, number>;
  /** If this member started alone: the places of those that had gone before. No running member ever got their votes. */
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
    baseAt: -Infinity,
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

/** The hash need not be secret, only the same in all processes. */
function placeOf({ place, ownPlace = "" }: WitnessConfig, address: string): string {
  if (place === undefined) return ownPlace;
  return cookieOf([0, 0, 0, 0], encodeURIComponent(place), `${address} `);
}
