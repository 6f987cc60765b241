/**
 * What a seed with jobs decides before it runs.
 *
 * @module
 */

import { Random } from "../world/random.ts";

export const FIRST_SEED_WITH_JOBS = 5_000_000;
export const SECOND = 1000;
export const CLUSTER = "billing";
/** The names of the schedule and of the `runOnce`. */
export const JOBS = ["tick", "migration"] as const;
export type JobName = typeof JOBS[number];

/** The kinds of fault that a seed draws from. */
export const FAULTS = ["crash", "close", "deploy", "partition", "loss", "store"] as const;
export type FaultKind = typeof FAULTS[number];

/** Times are in ms. */
export interface JobPlan {
  readonly seed: number;
  readonly size: number;
  /** With `"shared"`, the store's faults also hit the record of the voters. */
  readonly voters: "fixed" | "witness" | "shared";
  readonly hasFencing: boolean;
  /** The most by which two wall clocks differ. */
  readonly spread: number;
  readonly period: number;
  readonly catchUp: "none" | "last" | "all";
  readonly rerun: boolean;
  readonly patience: number;
  /** The share of firings whose work outlasts a lease, until the faults end. */
  readonly longShare: number;
  /** When the members call `runOnce`. */
  readonly onceAt: number;
  readonly faults: readonly FaultKind[];
  /** The mean time between two faults. */
  readonly pace: number;
  readonly faultsEnd: number;
  /** When the store loses the records of the jobs, or Infinity. */
  readonly flushAt: number;
  /** If above 0, the only fault is a store that takes this long for all members. */
  readonly slowness: number;
  /** Whether the only fault is that the writes of one member hang. */
  readonly hasHangingWriter: boolean;
  /** If set, work lasts until the faults end, and the only faults are these, which hit one of its runs after another. */
  readonly siege?: readonly ("crash" | "close" | "outage")[];
  readonly retries: number;
  readonly backoff: number;
  readonly jitter: number;
  /** The mean time between two commands of the operator, or Infinity. */
  readonly commandPace: number;
}

/** Whether a seed of the sweep has jobs, unless it has copies. */
export function hasJobs(seed: number): boolean {
  return seed >= FIRST_SEED_WITH_JOBS;
}

export function jobPlanOf(seed: number): JobPlan {
  const random = new Random(seed);
  const faultsEnd = random.whole(40, 80) * SECOND;
  // A few kinds at a time reach states that all kinds together would tear down.
  const faults = random.shuffle(FAULTS).slice(0, random.whole(1, FAULTS.length));
  const plan: JobPlan = {
    seed,
    size: random.pick([1, 2, 2, 3, 3, 3, 4, 5]),
    voters: random.pick(["fixed", "witness", "shared"] as const),
    hasFencing: random.chance(0.15),
    spread: random.pick([0, 0, 500, 3000, 3000, 20_000]),
    period: random.pick([2, 3, 5, 10]) * SECOND,
    catchUp: random.pick(["none", "last", "all"] as const),
    rerun: random.chance(0.65),
    patience: random.pick([2, 8, 25]) * SECOND,
    longShare: random.pick([0, 0.2, 0.6]),
    onceAt: random.chance(0.2) ? 0 : random.whole(0, faultsEnd),
    faults: random.chance(0.5) ? [...faults, "partition", "store"] : faults,
    pace: random.pick([3, 6, 12]) * SECOND,
    faultsEnd,
    flushAt: random.chance(0.08) ? random.whole(10 * SECOND, faultsEnd) : Infinity,
    slowness: 0,
    hasHangingWriter: false,
    retries: random.pick([0, 1, 3]),
    backoff: random.pick([0.3, 1, 3]) * SECOND,
    jitter: random.pick([0, 0, 1, 8]) * SECOND,
    commandPace: random.pick([Infinity, 2, 6]) * SECOND,
  };
  if (random.chance(0.84)) return random.chance(0.08) ? withSiege(plan, random) : plan;
  const calm: JobPlan = {
    ...plan,
    faults: [],
    faultsEnd: 150 * SECOND,
    flushAt: Infinity,
    longShare: 0,
    hasFencing: false,
    commandPace: Infinity,
  };
  if (random.chance(0.5)) return { ...calm, slowness: random.whole(SECOND, 9 * SECOND) };
  return {
    ...calm,
    hasHangingWriter: true,
    size: Math.max(2, plan.size),
    voters: plan.voters === "shared" ? "witness" : plan.voters,
    spread: Math.min(plan.spread, 3000),
    period: 20 * SECOND,
    retries: 0,
  };
}

/** Random faults rarely hit one firing often enough to reach its limits. */
function withSiege(plan: JobPlan, random: Random): JobPlan {
  return {
    ...plan,
    siege: random.pick([["crash"], ["outage"], ["outage"], ["crash", "close"], ["crash", "close", "outage"]] as const),
    size: Math.min(plan.size, 3),
    voters: "shared",
    period: 20 * SECOND,
    jitter: SECOND,
    rerun: true,
    faults: [],
    faultsEnd: random.pick([150, 150, 150, 700]) * SECOND,
    flushAt: Infinity,
    commandPace: Infinity,
  };
}

export function patternOf({ period }: JobPlan): string {
  return `*/${period / SECOND} * * * * *`;
}
