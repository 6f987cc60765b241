/**
 * Slow members, as in the Lifeguard paper (arXiv:1707.00788). At random times they stop sending and receiving while
 * their timers keep running. This lasts from a fraction of an interval to tens of intervals.
 *
 * @module
 */

import type { Machine } from "../world/machine.ts";
import { Random } from "../world/random.ts";
import type { World } from "../world/world.ts";
import { INTERVAL } from "./cluster_plan.ts";

/** Durations and gaps in intervals. They span the same range as in the paper, whose interval is 1 s. */
const DURATION = { low: 0.128, high: 32.768 };
const GAP = { low: 0.064, high: 16.384 };

/** Draws a value for which every order of magnitude is equally likely. */
function logUniform(random: Random, { low, high }: { low: number; high: number }): number {
  return low * (high / low) ** random.unit();
}

/**
 * Makes a member slow until `end`. The schedule depends only on the seed and the member's index, so a changed protocol
 * faces the same faults.
 */
export function slowDown<MemberState>(
  world: World<MemberState>,
  machine: Machine<MemberState>,
  seed: number,
  end: number,
): void {
  const random = new Random(seed ^ Math.imul(machine.index + 1, 0x51055105));
  let time = world.now;
  for (;;) {
    time += logUniform(random, GAP) * INTERVAL;
    const duration = logUniform(random, DURATION) * INTERVAL;
    if (time >= end) return;
    world.timeline.at(time, () => world.block(machine, duration));
    time += duration;
  }
}
