/** The simulator's checks of progress can fail. Few seeds are quiet for long enough to show that. */

import { assertThrows } from "@std/assert";
import * as core from "../../../src/core/step.ts";
import { Failure } from "../../../support/simulate/checkers/failure.ts";
import { Liveness } from "../../../support/simulate/checkers/liveness.ts";
import { planOf } from "../../../support/simulate/faults/seed_plan.ts";
import { carryOf } from "../../../support/simulate/world/carry.ts";
import { World } from "../../../support/simulate/world/world.ts";

/** Every 25th seed has a calm network. */
const PLAN = { ...planOf(25), quorum: "majority" };

/** Runs a cluster under the checks. `config` reaches the members, but not the checks. */
function watch(config = {}) {
  const createMember = (planned, clocks) => core.createMember({ ...planned, ...config }, clocks);
  const world = new World(PLAN, { ...core, createMember }, carryOf(0));
  new Liveness(world).watch(Infinity);
  for (const machine of world.machines) world.start(machine);
  world.timeline.runUntil(8 * PLAN.timeout);
  return world;
}

Deno.test('the check "liveness" fails if nobody stands', () => {
  assertThrows(() => watch({ eligible: false }), Failure, "liveness at");
});

Deno.test('the check "delisted" fails if a removed member goes on leading', () => {
  const { enrolment, timeline, now } = watch();
  enrolment.isRemoved = () => true;
  assertThrows(() => timeline.runUntil(now + 2 * PLAN.timeout), Failure, "delisted at");
});
