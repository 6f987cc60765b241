/**
 * A Deployment at the default timing. Times are in ms.
 *
 * @module
 */

import { DEFAULTS } from "../../../src/base/limits.ts";
import * as core from "../../../src/core/step.ts";
import { clusterPlan } from "../scale/cluster_plan.ts";
import { carryOf } from "../world/carry.ts";
import { Fleet } from "../world/fleet.ts";
import { Random } from "../world/random.ts";
import { PROMPT_SERVICE, type WitnessPlan } from "../world/witness_plan.ts";
import { World } from "../world/world.ts";
import type { WorldPlan } from "../world/world_plan.ts";

/** The longest time that discovery takes to tell a member of a change. */
const DISCOVERY = 100;
/** The longest time that a Deployment may take to elect a leader. */
const PATIENCE = 3 * DEFAULTS.outage;

/** Returns the plan of a cluster of at most `machines` members with fixed voters, and with the default `drift`. */
export function fixedPlan(machines: number, seed: number): WorldPlan {
  return { ...clusterPlan(machines, seed), drift: DEFAULTS.drift, quorum: "majority", pace: 100 };
}

/** A world with a witness, whose pods have all just started. */
export class Deployment {
  readonly world: World<core.MemberState>;
  readonly random: Random;

  constructor(size: number, seed: number) {
    const { outage, shortOutage, timeout } = DEFAULTS;
    const witness: WitnessPlan = {
      size: 0,
      timeouts: [timeout],
      outages: [{ outage, shortOutage }],
      founding: "when-heard",
      hasPlaces: true,
      // Each pod has a node to itself.
      hosts: Array.from({ length: size }, (_, index) => `node ${index}`),
      sealed: true,
      discovery: DISCOVERY,
      service: PROMPT_SERVICE,
      erases: false,
    };
    this.world = new World({ ...fixedPlan(size, seed), witness }, core, carryOf(0));
    this.random = new Random(seed ^ 0xde9);
    const fleet = new Fleet(this.world, this.random);
    for (let started = 0; started < size; started++) fleet.add();
  }

  run(ms: number): void {
    this.world.timeline.runUntil(this.world.now + ms);
  }

  /** Runs until there is a leader, and for ten timeouts more. Returns the time without one. Throws if none comes. */
  settle(): number {
    const { world } = this;
    while (world.judge.believers(world.now).length === 0) {
      if (world.now > PATIENCE) throw new Error("The Deployment elects no leader");
      this.run(10);
    }
    const vacancy = world.now;
    this.run(10 * DEFAULTS.timeout);
    return vacancy;
  }
}
