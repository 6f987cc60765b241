/**
 * An orchestrator that starts and deletes pods, with a discovery that tells each member a little later.
 *
 * @module
 */

import type { Machine } from "./machine.ts";
import type { Random } from "./random.ts";
import type { World } from "./world.ts";

/** The pods of a world with a witness. A machine that is neither listed nor running is free for a new one. */
export class Fleet<MemberState> {
  readonly #world: World<MemberState>;
  readonly #random: Random;

  constructor(world: World<MemberState>, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** The machines that discovery lists, the oldest first. */
  get pods(): Machine<MemberState>[] {
    const { machines, enrolment } = this.#world;
    return enrolment.list.named.map((address) => machines.find(({ plan }) => plan.address === address)!);
  }

  /** Starts a new pod, at an address that an earlier one may have had. Returns undefined if no machine is free. */
  add(): Machine<MemberState> | undefined {
    const { machines, enrolment } = this.#world;
    const free = machines.filter(({ alive, plan }) => !alive && enrolment.isRemoved(plan));
    if (free.length === 0) return undefined;
    const machine = this.#random.pick(free);
    this.list(machine);
    this.#world.start(machine);
    return machine;
  }

  /** Lists a free machine as a new pod, without starting its process. */
  list({ plan }: Machine<MemberState>): void {
    const { enrolment } = this.#world;
    this.#world.fault("new pod", plan.name, "is a new pod");
    enrolment.renewPod(plan);
    this.#list([...enrolment.list.named, plan.address]);
  }

  /** Takes a pod off the list. Its process, if it has one, runs on. */
  delist({ plan }: Machine<MemberState>): void {
    const { enrolment } = this.#world;
    if (enrolment.isRemoved(plan)) return;
    this.#world.fault("deleted pod", plan.name, "is no longer listed");
    this.#list(enrolment.list.named.filter((address) => address !== plan.address));
  }

  /** Closes a pod's member gracefully, and takes it off the list once it has ended. */
  close(machine: Machine<MemberState>): void {
    const { life } = machine;
    const wait = (): void => {
      if (machine.life !== life) return;
      if (machine.alive) this.#world.timeline.after(this.#world.plan.interval / 4, wait);
      else this.delist(machine);
    };
    this.#world.command(machine, { kind: "close", graceful: true });
    wait();
  }

  /** The pods that discovery shows as terminating. */
  get terminating(): Machine<MemberState>[] {
    return this.pods.filter(({ plan }) => this.#world.enrolment.list.terminating?.includes(plan.address));
  }

  /** Shows a pod as terminating, and kills it after `grace` ms. Its member gets no signal. */
  terminate(machine: Machine<MemberState>, grace: number): void {
    const { enrolment: { list: { named, terminating = [] } }, timeline } = this.#world;
    this.#world.fault("terminating pod", machine.plan.name, "is terminating");
    this.#list(named, [...terminating, machine.plan.address]);
    timeline.after(grace, () => {
      if (this.terminating.includes(machine)) this.kill(machine);
    });
  }

  /** Ends a pod without a word. */
  kill(machine: Machine<MemberState>): void {
    this.#world.crash(machine);
    this.delist(machine);
  }

  /** Tells a member the latest list, if it lacks that and is not cut off from the orchestrator's store. */
  inform(machine: Machine<MemberState>): void {
    const { enrolment, register } = this.#world;
    if (machine.list !== enrolment.list && !register!.offline.has(machine.index)) this.#world.tell(machine);
  }

  #list(named: readonly string[], terminating = this.#world.enrolment.list.terminating): void {
    const { machines, enrolment, timeline, plan } = this.#world;
    enrolment.change({ named, voters: named, terminating: terminating?.filter((address) => named.includes(address)) });
    for (const machine of machines.filter(({ alive }) => alive)) {
      timeline.after(this.#random.between(0, plan.witness!.discovery), () => this.inform(machine));
    }
  }
}
