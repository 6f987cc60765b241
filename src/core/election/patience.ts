/**
 * How long candidates and leaders wait, in any election.
 *
 * @module
 */

import { answerTime } from "../membership/round_trip.ts";
import { leaseLength } from "./lease.ts";
import type { Election } from "./state.ts";

/** Intervals that a candidate asks for a quorum before it makes way. */
const ASKING_INTERVALS = 3;
/** The same in round trips, if that is longer. */
const ASKING_TRIPS = 1.5;
/** Intervals within which a candidate that others were in the way of stands again. */
export const RETRY = 2;
/** Timeouts that a candidate waits at most after candidacies that were not answered. */
export const LONGEST_WAIT = 32;
/** Timeouts that a member leaves the lead to others which gave it away on request. */
export const RETIREMENT = 2;
/** ms by which a wall clock, which tells whole ms, may come to the end of a lease before the monotonic one. */
export const WALL_GRAIN = 2;

/** ms that a candidate asks for a quorum before it makes way. */
export function askingTime({ ground: { config }, membership }: Election): number {
  return Math.max(ASKING_INTERVALS * config.interval, ASKING_TRIPS * answerTime(membership.roundTrips));
}

/** ms that a candidate leaves to the one before it in rank: an interval, or a round trip if that is longer. */
export function turnOf({ ground: { config }, membership: { roundTrips: { mean } } }: Election): number {
  return mean > config.interval ? mean : config.interval;
}

/** Whether a candidacy is older than a lease. Its term could then win after a newer one that a restarted voter has forgotten. */
export function isOutdated({ asking, ground }: Election, { startedAt }: { readonly startedAt: number }): boolean {
  return ground.now >= startedAt + leaseLength(asking.lease, ground.config.drift);
}
