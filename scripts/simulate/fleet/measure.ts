/**
 * Measures the scenes of a Deployment with a witness, and its costs. Each result names the bounds that it misses.
 *
 * @module
 */

import { DEFAULTS } from "../../../src/base/limits.ts";
import * as core from "../../../src/core/step.ts";
import { greatest, median } from "../../harness/statistics.ts";
import { carryOf } from "../world/carry.ts";
import { World } from "../world/world.ts";
import { Deployment, fixedPlan } from "./deployment.ts";
import type { FleetScene } from "./scenes.ts";

const DAY = 86_400_000;
/** How long steady members are watched, in ms. */
const STEADY = 2 * DEFAULTS.outage;
const MOST_READS_A_DAY = 15_000;
const MOST_PACKETS = 1.1;
const CROWD = 100;
const CROWD_WRITES = 300;

/** A figure for each run. */
export interface Measured {
  readonly name: string;
  readonly missed: readonly string[];
  readonly figures: Readonly<Record<string, readonly number[]>>;
}

/** Starts a Deployment, and leaves it at a random point between two reads. */
function steady(size: number, machines: number, seed: number): Deployment {
  const deployment = new Deployment(machines, seed);
  deployment.add(size);
  deployment.settle();
  deployment.run(deployment.random.between(0, DEFAULTS.outage / 6));
  deployment.measure();
  return deployment;
}

function unless(isMet: boolean, text: string): string[] {
  return isMet ? [] : [text];
}

/** Plays a scene once for each seed, until it has had a leader for ten timeouts. */
export function measureScene({ name, size, machines, play, bounds }: FleetScene, seeds: readonly number[]): Measured {
  const runs = seeds.map((seed) => {
    const deployment = steady(size, machines, seed);
    play(deployment);
    deployment.run(2 * DEFAULTS.timeout);
    deployment.settle();
    return { seed, vacancy: deployment.vacancy, ended: deployment.ended, ...deployment.world.register!.counts };
  });
  const vacancies = runs.map(({ vacancy }) => vacancy);
  const { median: usual = Infinity, worst = Infinity, perLeader } = bounds;
  const missed = runs.flatMap(({ seed, vacancy, ended }) => {
    const most = perLeader === undefined ? worst : perLeader * ended;
    return unless(vacancy <= most, `seed ${seed} has no leader for ${vacancy.toFixed(0)} ms, more than ${most}`);
  });
  return {
    name,
    missed: [...missed, ...unless(median(vacancies) <= usual, `the median is above ${usual} ms`)],
    figures: {
      "seconds without a leader": vacancies.map((ms) => ms / 1000),
      reads: runs.map(({ reads }) => reads),
      writes: runs.map(({ writes }) => writes),
    },
  };
}

/** Watches three steady members, and the same three as fixed voters. */
export function measureSteady(seeds: readonly number[]): Measured {
  const runs = seeds.map((seed) => {
    const { world } = steady(3, 3, seed);
    const fixed = new World(fixedPlan(3, seed), core, carryOf(0));
    for (const machine of fixed.machines) fixed.start(machine);
    fixed.timeline.runUntil(world.now);
    return { packets: packetsOf(world) / packetsOf(fixed), ...world.register!.counts };
  });
  const reads = runs.map(({ reads }) => reads * DAY / STEADY);
  const [writes, packets] = [runs.map(({ writes }) => writes * DAY / STEADY), runs.map(({ packets }) => packets)];
  return {
    name: "Three steady members",
    missed: [
      ...unless(greatest(reads) <= MOST_READS_A_DAY, `more than ${MOST_READS_A_DAY} reads a day`),
      ...unless(greatest(writes) === 0, "they write"),
      ...unless(greatest(packets) <= MOST_PACKETS, `more than ${MOST_PACKETS} times the packets of fixed voters`),
    ],
    figures: { "reads a day": reads, "writes a day": writes, "packets for each of fixed voters": packets },
  };
}

function packetsOf({ network: { counts }, timeline }: World<core.MemberState>): number {
  const before = counts.sent;
  timeline.runUntil(timeline.now + STEADY);
  return counts.sent - before;
}

/** Starts a hundred members at the same moment. */
export function measureCrowd(seeds: readonly number[]): Measured {
  const runs = seeds.map((seed) => {
    const deployment = new Deployment(CROWD, seed);
    deployment.add(CROWD);
    deployment.settle();
    const { counts, record } = deployment.world.register!;
    deployment.world.judge.agreed(deployment.world.now);
    return { vacancy: deployment.vacancy, ...counts, isAtRest: record!.sets.length === 1 };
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
