/**
 * One walk, from the first start to the last check.
 *
 * @module
 */

import { Applications } from "../world/application.ts";
import type { Core } from "../world/core.ts";
import { AnyPolicy } from "../faults/any_policy.ts";
import { Failure } from "../checkers/failure.ts";
import { Liveness } from "../checkers/liveness.ts";
import { Random } from "../world/random.ts";
import type { Outcome } from "../run_seed.ts";
import type { Carry, Spectator } from "../world/spectator.ts";
import { World } from "../world/world.ts";
import { habitsOf, move, pauseAfter } from "./moves.ts";
import { type WalkPlan, walkPlanOf } from "./walk_plan.ts";

/** Timeouts to run before the first move and after the last. */
const BEFORE = 3;
const AFTER = 2;

/** Runs a walk. A violation is returned as an outcome, not thrown. */
export function runWalk<MemberState>(
  core: Core<MemberState>,
  seed: number,
  carry: Carry,
  spectator?: Spectator,
): Outcome {
  return runWalkPlan(core, walkPlanOf(seed), carry, spectator);
}

/** Runs the walk of a plan, which may differ from that of its seed. */
export function runWalkPlan<MemberState>(
  core: Core<MemberState>,
  plan: WalkPlan,
  carry: Carry,
  spectator?: Spectator,
): Outcome {
  const { seed } = plan;
  const world = new World(plan, new AnyPolicy(core, plan).core, carry, spectator);
  const liveness = new Liveness(world);
  const random = new Random(seed ^ 0x11a7e);
  const applications = plan.work === undefined ? undefined : new Applications(world, random);
  const walk = { world, random, habits: habitsOf(plan, random), applications };
  const { timeline } = world;
  let failure: Outcome["failure"];
  try {
    liveness.watch(Infinity);
    for (const machine of world.machines) {
      timeline.after(random.between(0, 1) * plan.interval, () => world.start(machine));
    }
    timeline.runUntil(BEFORE * plan.timeout);
    world.disks?.setFaulty(true);
    for (let made = 0; made < plan.moves; made++) {
      move(walk);
      timeline.runUntil(world.now + pauseAfter(walk));
    }
    timeline.runUntil(world.now + AFTER * plan.timeout);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    failure = { check: error.check, text: error.message };
    spectator?.line?.(world.now, "JUDGE", error.message);
  }
  const { elections, handovers, forgotten } = world.judge;
  const { sent, blocked } = world.network.counts;
  return {
    seed,
    failure,
    simulated: world.now,
    steps: world.steps,
    elections,
    handovers,
    forgotten,
    worst: liveness.worst,
    faults: { ...Object.fromEntries(world.faults), datagrams: sent, blocked, ...world.register?.counts },
  };
}
