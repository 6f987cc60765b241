/**
 * A member's part in one election.
 *
 * @module
 */

import type { Context } from "../context.ts";
import type { Peer } from "../membership/peer.ts";
import type { Boot, ElectionName, TermId } from "../message/message.ts";

/** The process that a leader named when it released its term. It ranks first until `until`. */
export interface Successor {
  readonly boot: Boot;
  readonly released: TermId;
  readonly until: number;
  /** Whether the application chose it. */
  readonly chosen?: boolean;
  /** When this member names a second one unless it has answered. */
  answerDue?: number;
}

/** What decides when this member stands, and how its latest candidacy fared. Times are monotonic ms. */
export interface Participation {
  readonly election: ElectionName;
  /** When this member first saw the vacancy. Failed candidacies do not reset it. */
  vacantSince: number | undefined;
  /** A random number in [0, 1) that spreads out members that would otherwise stand together. */
  lot: number;
  /** This member does not stand before this time. */
  notBefore: number;
  /** After resigning on request, it stands aside until this time. */
  retiredUntil: number;
  /** Whether the application wants it to lead only while no other member can. */
  isLastResort: boolean;
  /** Whether it leaves the election to a listed member. See `unlisted.ts`. */
  yields: boolean;
  /** How often it has won although it yields, since a listed member last led, and when it last did. */
  winsWhileYielding: number;
  wonWhileYieldingAt: number;
  /** Consecutive candidacies that no quorum answered. */
  failures: number;
  successor: Successor | undefined;
  /** The voters that were sent the candidacy's claim, with the sequence of the last request that carried it. */
  readonly claimed: Map<Peer, number>;
  /** The addresses of those that have answered, granted or not, unless they found the term far ahead. */
  readonly answered: Set<string>;
  /** Whether the application chose this member for the candidacy, so that rebalancing leaves the lead here. */
  chosen: boolean;
}

/** A time in which this member cannot stand in these elections. See `noteBlocked`. */
export interface Blocked {
  /** Since when it has been unable to stand. Undefined while it is able to. */
  since: number | undefined;
  readonly participations: Iterable<Participation>;
}

/** Whether this member leads the election only while no other member can. */
export function standsLast({ isLastResort, yields }: Participation): boolean {
  return isLastResort || yields;
}

/** Returns the successor `boot`, which a leader has just named. */
export function newSuccessor({ now, config }: Context, boot: Boot, released: TermId, chosen?: boolean): Successor {
  // The application's choice must outlast a wait for room in the windows.
  return { boot, released, until: now + (chosen ? config.timeout : config.interval), chosen };
}

/** Creates the state of an election that this member enters. */
export function newParticipation(election: ElectionName, lot: number): Participation {
  return {
    election,
    vacantSince: undefined,
    lot,
    notBefore: -Infinity,
    retiredUntil: -Infinity,
    isLastResort: false,
    yields: false,
    winsWhileYielding: 0,
    wonWhileYieldingAt: -Infinity,
    failures: 0,
    successor: undefined,
    claimed: new Map(),
    answered: new Set(),
    chosen: false,
  };
}
