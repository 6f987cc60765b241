/**
 * A Deployment at the default timing, and the time for which it has no leader. Times are in ms.
 *
 * @module
 */

import { DEFAULTS } from "../../../../src/base/limits.ts";
import * as core from "../../../../src/core/step.ts";
import { clusterPlan } from "../scale/cluster_plan.ts";
import { carryOf } from "../world/carry.ts";
import { Fleet } from "../world/fleet.ts";
import type { Machine } from "../world/machine.ts";
import { Random } from "../world/random.ts";
import type { Spectator } from "../world/spectator.ts";
import { PROMPT_SERVICE, type WitnessPlan } from "../world/witness_plan.ts";
import { World } from "../world/world.ts";
import type { WorldPlan } from "../world/world_plan.ts";

export type Pod = Machine<core.MemberState>;

/** The longest time that discovery takes to tell a member of a change. */
const DISCOVERY = 100;
/** The longest time that a scene waits for anything. */
const PATIENCE = 3 * DEFAULTS.outage;

/** Returns the plan of a cluster of at most `machines` members with fixed voters, and with the default `drift`. */
export function fixedPlan(machines: number, seed: number): WorldPlan {
  return { ...clusterPlan(machines, seed), drift: DEFAULTS.drift, quorum: "majority", pace: 100 };
}

/** A world with a witness and no pods yet. */
export class Deployment {
  readonly world: World<core.MemberState>;
  readonly fleet: Fleet<core.MemberState>;
  readonly random: Random;
  /** Since the last `measure`: the leaders that were closed. */
  ended = 0;
  readonly #ready = new Set<string>();
  readonly #lost = new Set<Pod>();
  #vacant = 0;
  #vacantSince: number | undefined = 0;

  constructor(machines: number, seed: number, line?: Spectator["line"]) {
    const { outage, shortOutage, timeout } = DEFAULTS;
    const witness: WitnessPlan = {
      size: 0,
      timeouts: [timeout],
      outages: [{ outage, shortOutage }],
      founding: "when-heard",
      hasPlaces: true,
      // Each pod has a node to itself.
      hosts: Array.from({ length: machines }, (_, index) => `node ${index}`),
      sealed: true,
      discovery: DISCOVERY,
      service: PROMPT_SERVICE,
      erases: false,
    };
    this.world = new World({ ...fixedPlan(machines, seed), witness }, core, carryOf(0), {
      line,
      noticed: () => this.#look(),
      told: ({ boot }, effect) => {
        if (effect.kind === "readiness" && effect.ready) this.#ready.add(boot);
      },
    });
    this.random = new Random(seed ^ 0xde9);
    this.fleet = new Fleet(this.world, this.random);
  }

  /** A leader that is cut off serves nobody, so it does not count. */
  get leader(): Pod | undefined {
    return this.world.judge.believers(this.world.now).find((pod) => !this.#lost.has(pod));
  }

  /** The time without a leader since the last `measure`. */
  get vacancy(): number {
    return this.#vacant + this.world.now - (this.#vacantSince ?? this.world.now);
  }

  /** Begins to count the time without a leader, and the requests to the witness. */
  measure(): void {
    this.ended = this.#vacant = 0;
    this.#vacantSince = this.leader === undefined ? this.world.now : undefined;
    Object.assign(this.world.register!.counts, { reads: 0, writes: 0, stored: 0 });
  }

  run(ms: number): void {
    this.world.timeline.runUntil(this.world.now + ms);
  }

  /** Runs until a condition holds. Throws if it never does. */
  until(holds: () => boolean): void {
    for (const end = this.world.now + PATIENCE; !holds(); this.run(10)) {
      if (this.world.now > end) throw new Error(`The scene waits in vain for ${holds}`);
    }
  }

  /** Starts pods at the same moment. */
  add(count: number): Pod[] {
    return Array.from({ length: count }, () => this.fleet.add()!);
  }

  /** Closes pods at the same moment. */
  close(pods: readonly Pod[]): void {
    if (pods.some((pod) => pod === this.leader)) this.ended++;
    for (const pod of pods) this.fleet.close(pod);
  }

  /** Cuts pods off from the others and from the witness, for good. */
  cutOff(pods: readonly Pod[]): void {
    this.world.separate(pods);
    for (const pod of pods) {
      this.world.register!.offline.add(pod.index);
      this.#lost.add(pod);
    }
    this.#look();
  }

  /** Picks that many pods at random. */
  some(count: number): Pod[] {
    return this.random.shuffle(this.fleet.pods).slice(0, count);
  }

  isReady({ boot }: Pod): boolean {
    return this.#ready.has(boot);
  }

  /** Runs until there is a leader, and for ten timeouts more. */
  settle(): void {
    this.until(() => this.leader !== undefined);
    this.run(10 * DEFAULTS.timeout);
  }

  #look(): void {
    this.#vacant = this.vacancy;
    this.#vacantSince = this.leader === undefined ? this.world.now : undefined;
  }
}
