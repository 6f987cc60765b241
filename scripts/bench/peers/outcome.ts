/**
 * The results of a comparison.
 *
 * @module
 */

import type { Contender } from "./contender.ts";

/** Measured results. Times are in ms. */
export interface Outcome {
  /** From the last member's start to the first leader. */
  readonly start: number[];
  /** From the leader's SIGKILL to a new leader. */
  readonly crash: number[];
  /** From the call that shuts the leader down to a new leader. */
  readonly stop: number[];
  /** From the call of `resign()` to a new leader. */
  readonly resign: number[];
  /** How long two members both report leading after a replaced leader resumes. NaN if it was not replaced. */
  readonly pause: number[];
  /** How long no member reports leading, from the store's crash until one leads alone after its return. */
  readonly leaderless: number[];
  /** How long several members report leading in that time. */
  readonly overlap: number[];
  /** Mean CPU of the followers in each window, in ms/s. */
  readonly cpu: number[];
  readonly leaderCpu: number[];
  /** Memory of each follower, in MiB. */
  readonly memory: number[];
  /** Total packets per second, including servers, divided by the number of members. */
  readonly packets: number[];
  /** Packets per second that each follower sent, if the system counts them. */
  readonly sent: number[];
  readonly leaderSent: number[];
}

/** A contender's results at one cluster size. */
export interface Row {
  readonly contender: Contender;
  readonly members: number;
  readonly outcome: Outcome;
}

/** Returns an outcome without samples. */
export function emptyOutcome(): Outcome {
  return {
    start: [],
    crash: [],
    stop: [],
    resign: [],
    pause: [],
    leaderless: [],
    overlap: [],
    cpu: [],
    leaderCpu: [],
    memory: [],
    packets: [],
    sent: [],
    leaderSent: [],
  };
}
