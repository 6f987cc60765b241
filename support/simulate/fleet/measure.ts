/**
 * Measures the calls and packets of a Deployment with a witness. Each result names the bounds that it misses.
 *
 * @module
 */

import { DEFAULTS } from "../../../src/base/limits.ts";
import * as core from "../../../src/core/step.ts";
import { greatest } from "../../harness/statistics.ts";
import { carryOf } from "../world/carry.ts";
import { World } from "../world/world.ts";
import { Deployment, fixedPlan } from "./deployment.ts";

const DAY = 86_400_000;
/** How long steady members are watched in ms, and their most reads a day, before and after they have settled. */
const STEADY = {
  young: { span: 0.75 * DEFAULTS.outage, mostReads: 35_000 },
  settled: { span: 2 * DEFAULTS.outage, mostReads: 5000 },
};
const MAX_PACKETS = 1.1;
const CROWD = 100;
const CROWD_WRITES = 300;

/** A figure for each run. */
export interface Measured {
  readonly name: string;
  readonly missed: readonly string[];
  readonly figures: Readonly<Record<string, readonly number[]>>;
}

/** Starts a Deployment, and leaves it at a random point between two reads. */
function steady(size: number, seed: number, isSettled: boolean): Deployment {
  const deployment = new Deployment(size, seed);
  deployment.settle();
  if (isSettled) deployment.run(DEFAULTS.outage);
  deployment.run(deployment.random.between(0, (isSettled ? DEFAULTS.outage : DEFAULTS.shortOutage) / 6));
  Object.assign(deployment.world.register!.counts, { reads: 0, writes: 0, stored: 0 });
  return deployment;
}

function unless(isMet: boolean, text: string): string[] {
  return isMet ? [] : [text];
}

/** Watches steady members, and as many with fixed voters. */
export function measureSteady(seeds: readonly number[], size: number, age: keyof typeof STEADY): Measured {
  const { span, mostReads } = STEADY[age];
  const runs = seeds.map((seed) => {
    const { world } = steady(size, seed, age === "settled");
    const fixed = new World(fixedPlan(size, seed), core, carryOf(0));
    for (const machine of fixed.machines) fixed.start(machine);
    fixed.timeline.runUntil(10 * DEFAULTS.timeout);
    return { packets: packetsOf(world, span) / packetsOf(fixed, span), ...world.register!.counts };
  });
  const reads = runs.map(({ reads }) => reads * DAY / span);
  const [writes, packets] = [runs.map(({ writes }) => writes * DAY / span), runs.map(({ packets }) => packets)];
  return {
    name: `${size} steady members, ${age}`,
    missed: [
      ...unless(greatest(reads) <= mostReads, `more than ${mostReads} reads a day`),
      ...unless(greatest(writes) === 0, "they write"),
      ...unless(greatest(packets) <= MAX_PACKETS, `more than ${MAX_PACKETS} times the packets of fixed voters`),
    ],
    figures: { "reads a day": reads, "writes a day": writes, "packets for each of fixed voters": packets },
  };
}

function packetsOf({ network: { counts }, timeline }: World<core.MemberState>, span: number): number {
  const before = counts.sent;
  timeline.runUntil(timeline.now + span);
  return counts.sent - before;
}

/** Starts a hundred members at the same moment. */
export function measureCrowd(seeds: readonly number[]): Measured {
  const runs = seeds.map((seed) => {
    const deployment = new Deployment(CROWD, seed);
    const vacancy = deployment.settle();
    const { counts, record } = deployment.world.register!;
    deployment.world.judge.agreed(deployment.world.now);
    return { vacancy, ...counts, isAtRest: record!.sets.length === 1 };
  });
  const writes = runs.map(({ writes }) => writes);
  return {
    name: "A hundred members start at once",
    missed: [
      ...unless(greatest(writes) < CROWD_WRITES, `${CROWD_WRITES} writes or more`),
      ...unless(runs.every(({ isAtRest }) => isAtRest), "the voters are still changing"),
    ],
    figures: {
      "seconds without a leader": runs.map(({ vacancy }) => vacancy / 1000),
      reads: runs.map(({ reads }) => reads),
      writes,
    },
  };
}
