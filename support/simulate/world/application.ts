/**
 * The application as the core sees it: updates, work that takes time to end or fails, and mints that fail.
 *
 * @module
 */

import type { Resignation } from "../../../src/core/input.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../../../src/core/message/message.ts";
import { resignationFor } from "../../harness/relocation.ts";
import type { Machine } from "./machine.ts";
import type { Random } from "./random.ts";
import type { World } from "./world.ts";

/** A time aside that outlasts every run, in timeouts. */
const FOR_GOOD = 1000;
/** The longest work after an expired lease, in timeouts. It outlasts the restart and the quarantine of the voters. */
const MAX_FINISH = 8;

/** The applications of all members of a world. */
export class Applications<MemberState> {
  readonly #world: World<MemberState>;
  readonly #random: Random;
  readonly #faultsEnd: number;

  /** Takes over the answers to `relocate` and `finishing`. What a fault has not undone by `faultsEnd` stays. */
  constructor(world: World<MemberState>, random: Random, faultsEnd = Infinity) {
    this.#world = world;
    this.#random = random;
    this.#faultsEnd = faultsEnd;
    world.relocate = (machine, effect) => this.#giveAway(machine, resignationFor(effect));
    world.finish = (machine, election) => this.#finish(machine, election);
  }

  /** Does one thing to a random election, mostly at its leader. */
  trouble(): void {
    const [world, random] = [this.#world, this.#random];
    const { elections = [], timeout } = world.plan;
    const election = elections.length > 0 && random.chance(0.6) ? random.pick(elections) : undefined;
    const leader = world.machines.find((each) => each.leads(election ?? DEFAULT_ELECTION, world.now));
    const machine = leader !== undefined && random.chance(0.7) ? leader : random.pick(world.machines);
    if (machine.phase !== "running" || machine.closing) return;
    switch (random.pick(["weight", "eligible", "work", "mint", "to", "close", "followers"])) {
      case "weight":
        return world.command(machine, { kind: "update", weight: random.whole(-2, 9) });
      case "eligible":
        return this.#pauseEligibility(machine);
      case "work": {
        const aside = random.between(0, 4) * timeout;
        if (world.now + aside < this.#faultsEnd && random.chance(0.6)) return this.#fail(machine, election, aside);
        return this.#failEverywhere(election, world.machines.length);
      }
      case "mint":
        world.command(machine, { kind: "last-resort", election, isLastResort: true });
        if (random.chance(0.5)) world.command(machine, { kind: "resign", election, reason: "failed" });
        return this.#undo(
          machine,
          () => world.command(machine, { kind: "last-resort", election, isLastResort: false }),
        );
      case "to":
        return this.#giveAway(machine, { election, to: random.pick(world.machines).plan.name });
      case "close":
        return this.#close(machine);
      case "followers":
        return world.machines.filter((each) => each !== machine).forEach((each) => this.#restart(each));
    }
  }

  /** Restarts a fixed voter on purpose. */
  #restart(machine: Machine<MemberState>): void {
    const world = this.#world;
    const time = world.now + this.#random.between(0.5, 2) * world.plan.timeout;
    if (world.plan.witness !== undefined || time >= this.#faultsEnd) return;
    world.command(machine, { kind: "close" });
    world.timeline.at(time, () => world.start(machine));
  }

  #finish(machine: Machine<MemberState>, election: ElectionName | undefined): void {
    const world = this.#world;
    machine.intent.finishing.add(election ?? DEFAULT_ELECTION);
    const answer = (): void => world.command(machine, { kind: "finished", election });
    this.#afterWork(machine, answer, world.now < this.#faultsEnd ? MAX_FINISH * world.plan.timeout : 0);
  }

  #fail(machine: Machine<MemberState>, election: ElectionName | undefined, aside: number): void {
    this.#world.fault("failed work", machine.plan.name, `its work${election ? ` in ${election}` : ""} fails`);
    this.#giveAway(machine, { election, reason: "failed", aside });
  }

  /** Lets the work fail for good on one leader after the other, as a bug in it would. */
  #failEverywhere(election: ElectionName | undefined, times: number): void {
    const { now, machines, timeline, plan: { timeout, interval, work = 0 } } = this.#world;
    if (times === 0 || now >= this.#faultsEnd) return;
    const leader = machines.find((each) => each.leads(election ?? DEFAULT_ELECTION, now));
    if (leader !== undefined) this.#fail(leader, election, FOR_GOOD * timeout);
    timeline.after(work + interval, () => this.#failEverywhere(election, times - 1));
  }

  #pauseEligibility(machine: Machine<MemberState>): void {
    const keep = this.#working(machine);
    this.#world.command(machine, { kind: "update", eligible: false, keep });
    for (const election of keep) this.#giveAway(machine, { election: election || undefined });
    this.#undo(machine, () => this.#world.command(machine, { kind: "update", eligible: true }));
  }

  #close(machine: Machine<MemberState>): void {
    const world = this.#world;
    if (machine.intent.eligibleSince === Infinity) return;
    world.command(machine, { kind: "step-down", keep: this.#working(machine) });
    this.#afterWork(machine, () => {
      world.command(machine, { kind: "close", graceful: true });
      const time = world.now + this.#random.between(0, 3) * world.plan.timeout;
      if (time < this.#faultsEnd) world.timeline.at(time, () => world.start(machine));
    });
  }

  /** Picks the leads that have running work. */
  #working(machine: Machine<MemberState>): ElectionName[] {
    const elections = [...machine.intent.stances.keys()];
    return elections.filter((election) => machine.leads(election, this.#world.now) && this.#random.chance(0.7));
  }

  /** Resigns once the work has ended, as `ElectionHandle.giveAway` does. */
  #giveAway(machine: Machine<MemberState>, resignation: Resignation): void {
    const { election = DEFAULT_ELECTION, to, reason = "requested" } = resignation;
    const { ending } = machine.intent;
    const isAble = (): boolean => to !== undefined && machine.whyNotSuccessor(to, resignation.election) === undefined;
    if (ending.has(election) || (to !== undefined && !isAble())) return;
    ending.add(election);
    this.#afterWork(machine, () => {
      ending.delete(election);
      const successor = isAble() ? this.#world.machines.find(({ plan }) => plan.name === to) : undefined;
      if (reason === "requested") successor?.intent.chosen.add(election);
      this.#world.command(machine, { ...resignation, kind: "resign", to: successor?.plan.name });
    });
  }

  /** Work that a fault has aborted ends with the faults at the latest. */
  #afterWork(machine: Machine<MemberState>, act: () => void, work: number = this.#world.plan.work ?? 0): void {
    const { now } = this.#world;
    const time = now + this.#random.pick([0, this.#random.unit(), 1]) * work;
    this.#at(machine, now < this.#faultsEnd ? Math.min(time, this.#faultsEnd) : time, act);
  }

  #undo(machine: Machine<MemberState>, act: () => void): void {
    const time = this.#world.now + this.#random.between(0, 6) * this.#world.plan.timeout;
    if (time < this.#faultsEnd) this.#at(machine, time, act);
  }

  #at(machine: Machine<MemberState>, time: number, act: () => void): void {
    const { life } = machine;
    this.#world.timeline.at(time, () => {
      if (machine.alive && machine.life === life) act();
    });
  }
}
