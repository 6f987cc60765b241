/**
 * A member's _stake_ in an election: what it has declared that it would do as the leader. See
 * `../election/yielding.ts`.
 *
 * @module
 */

/**
 * The stakes, in rising order. A member with `nothing` may still work in its handlers of events. One with `otherWork`
 * is known to have no use for this lead. A `task` needs one lead, and a `loop` runs under every lead. All stakes from
 * `task` up are _work_.
 */
export const STAKE = { otherWork: -1, nothing: 0, routes: 1, task: 2, loop: 3, loopAndRoutes: 4 } as const;
/** A value of {@linkcode STAKE}. */
export type Stake = typeof STAKE[keyof typeof STAKE];

/** Whether the stake includes a loop. */
export function isLoop(stake: Stake | undefined): boolean {
  return stake === STAKE.loop || stake === STAKE.loopAndRoutes;
}

/** This member's stake in one election. */
export interface Stakes {
  /** It yields to a peer that shows more than this. */
  readonly own: Stake;
  /** What it shows its peers. At most `own`, so that no two members yield to each other. */
  readonly shown: Stake;
  /** Whether it has routes, which the stake of a task does not say. */
  readonly hasRoutes?: boolean;
}

/** The stakes with which a member enters an election before it has declared work there. */
export const NO_STAKES: Stakes = { own: STAKE.nothing, shown: STAKE.nothing };
/**
 * The stakes of a member that enters an election for a shard or a job. It yields to nobody. It does not show a `loop`,
 * which would say that it has no routes.
 */
export const WORK_STAKES: Stakes = { own: STAKE.loopAndRoutes, shown: STAKE.task };
/** The stakes for a job that runs only under its lead. It shows more, so that its peers keep the voters' seats for it. */
export const LEAD_NEEDED_STAKES: Stakes = { own: STAKE.loopAndRoutes, shown: STAKE.loopAndRoutes };
