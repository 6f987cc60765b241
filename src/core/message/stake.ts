/**
 * A member's _stake_ in an election: what it has declared that it would do as the leader. See
 * `../election/yielding.ts`.
 *
 * @module
 */

/**
 * The stakes, in rising order. A member with `nothing` may still work in its handlers of events. One with `otherWork`
 * is known to have no use for this lead.
 */
export const STAKE = { otherWork: -1, nothing: 0, routes: 1, work: 2 } as const;
/** A value of {@linkcode STAKE}. */
export type Stake = typeof STAKE[keyof typeof STAKE];

/** This member's stake in one election. */
export interface Stakes {
  /** It yields to a peer that shows more than this. */
  readonly own: Stake;
  /** What it shows its peers. At most `own`, so that no two members yield to each other. */
  readonly shown: Stake;
}

/** The stakes with which a member enters an election before it has declared work there. */
export const NO_STAKES: Stakes = { own: STAKE.nothing, shown: STAKE.nothing };
/** The stakes of a member that enters an election for a shard or a job. */
export const WORK_STAKES: Stakes = { own: STAKE.work, shown: STAKE.work };
