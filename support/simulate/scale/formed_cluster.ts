/**
 * A fully formed large cluster and the operations that experiments use.
 *
 * @module
 */

import type { Core } from "../world/core.ts";
import { Failure } from "../checkers/failure.ts";
import type { Machine } from "../world/machine.ts";
import { Random } from "../world/random.ts";
import { World } from "../world/world.ts";
import { clusterPlan, INTERVAL, TIMEOUT, weatherOf } from "./cluster_plan.ts";
import type { Setting } from "./experiment.ts";
import { Watch } from "./watch.ts";

/** Maximum formation time, in timeouts. */
const FORMATION_LIMIT = 120;
/**
 * Startup gossip has settled once traffic drops by no more than `share` between consecutive windows of `timeouts`. That
 * takes forty seconds with a thousand members.
 */
const REST = { timeouts: 4, share: 0.015, most: 40 };

/** A fully formed cluster and the experiment's own random generator. */
export class FormedCluster<MemberState> {
  readonly world: World<MemberState>;
  readonly watch: Watch;
  readonly random: Random;
  /** Time from the first start until all members saw each other, in ms. */
  readonly formation: number;

  constructor(core: Core<MemberState>, { members, seed, loss }: Omit<Setting, "experiment" | "amount">) {
    this.random = new Random(seed ^ 0x57a6e);
    this.watch = new Watch(members);
    this.world = new World(clusterPlan(members, seed), core, (packet) => packet, this.watch);
    this.watch.attach(this.world.machines);
    const { timeline } = this.world;
    for (const machine of this.machines) {
      timeline.after(this.random.between(0, INTERVAL), () => this.revive(machine));
    }
    this.runFor(INTERVAL);
    if (!this.runUntil(() => this.watch.isComplete(), FORMATION_LIMIT * TIMEOUT)) {
      throw new Failure(this.now, "convergence", `${members} members do not all see each other`);
    }
    this.formation = this.watch.lastAdded;
    this.#rest();
    this.world.network.setWeather(weatherOf(loss));
    this.runFor(TIMEOUT);
  }

  get now(): number {
    return this.world.now;
  }

  get machines(): readonly Machine<MemberState>[] {
    return this.world.machines;
  }

  /** The running machines. */
  get running(): Machine<MemberState>[] {
    return this.machines.filter(({ alive }) => alive);
  }

  runFor(ms: number): void {
    this.world.timeline.runUntil(this.now + ms);
  }

  /** Runs until the condition holds, checking four times per interval. Returns false after `limit` ms. */
  runUntil(condition: () => boolean, limit: number): boolean {
    const end = this.now + limit;
    while (!condition()) {
      if (this.now >= end) return false;
      this.runFor(INTERVAL / 4);
    }
    return true;
  }

  /** Advances to a random point in the heartbeat interval. */
  runToAnyMoment(): void {
    this.runFor(this.random.between(0, INTERVAL));
  }

  crash(machine: Machine<MemberState>): void {
    this.world.crash(machine);
  }

  /** Starts a new process on a machine that is down. */
  revive(machine: Machine<MemberState>): void {
    this.watch.renew(machine.index);
    this.world.start(machine);
  }

  /** Returns the leader that all running members follow and since when, or undefined. */
  agreement(): { readonly leader: Machine<MemberState>; readonly since: number } | undefined {
    const [leader] = this.world.judge.believers(this.now);
    const since = leader && this.watch.followedSince(leader);
    return leader === undefined || since === undefined ? undefined : { leader, since };
  }

  #rest(): void {
    const { counts } = this.world.network;
    let before = Infinity;
    for (let time = 0; time < REST.most; time++) {
      const begun = counts.sent;
      this.runFor(REST.timeouts * TIMEOUT);
      const sent = counts.sent - begun;
      if (sent >= before * (1 - REST.share)) return;
      before = sent;
    }
  }

  /**
   * Restarts stopped machines and waits for full membership. The wait is bounded, because heavy loss may prevent it.
   */
  mend(limit: number): boolean {
    for (const machine of this.machines) if (!machine.alive) this.revive(machine);
    const complete = this.runUntil(() => this.watch.isComplete(), limit);
    this.runFor(2 * TIMEOUT);
    return complete;
  }
}
