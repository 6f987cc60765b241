/** The replicas of one placement in the simulator, and what a platform or a fault can do to them. Times are in ms. */

import { DEFAULT_ELECTION } from "../../../src/core/message/message.ts";
import * as core from "../../../src/core/step.ts";
import { weatherOf } from "../../../support/simulate/scale/cluster_plan.ts";
import { Fleet } from "../../../support/simulate/world/fleet.ts";
import { Random } from "../../../support/simulate/world/random.ts";
import { World } from "../../../support/simulate/world/world.ts";
import { Costs } from "./costs.ts";
import { planOf } from "./plan.ts";

/** The longest time that an event waits for anything. */
const PATIENCE = 400_000;

export class Service {
  readonly costs = new Costs();
  readonly placement;
  readonly world;
  readonly random;
  readonly #fleet;
  readonly #hosts;
  readonly #used = new Set();
  /** The address of a replica whose messages lack the flags `acceptsFewer` and `followsPlatform`. */
  #strict;

  /** No replica runs yet. */
  constructor(placement, seed) {
    const { plan, hosts } = planOf(placement, seed);
    this.placement = placement;
    this.world = new World(plan, core, (packet) => this.#carry(packet), this.costs.spectator);
    this.random = new Random(seed ^ 0xe7e);
    this.#fleet = plan.witness && new Fleet(this.world, this.random);
    this.#hosts = hosts;
  }

  /** The replicas that have a process, the oldest first. */
  get pods() {
    return [...this.#used].filter(({ alive }) => alive);
  }

  get leader() {
    return this.costs.leader;
  }

  /** The replicas that do not lead, the voters first. */
  get followers() {
    const { voters } = this.world;
    const others = this.pods.filter((pod) => pod !== this.leader);
    return others.sort((one, other) => Number(voters.includes(other)) - Number(voters.includes(one)));
  }

  machineOf(pod) {
    return this.#hosts[pod.index];
  }

  podsOn(machines) {
    return this.pods.filter((pod) => machines.includes(this.machineOf(pod)));
  }

  run(ms) {
    this.world.timeline.runUntil(this.world.now + ms);
  }

  /** Runs until a condition holds. Throws if it never does. */
  until(holds) {
    for (const end = this.world.now + PATIENCE; !holds(); this.run(10)) {
      if (this.world.now > end) throw new Error(`The event waits in vain for ${holds}`);
    }
  }

  /** Lists a new replica on a machine, without starting it. */
  list(machine) {
    const pod = this.#take(machine);
    this.#fleet?.list(pod);
    return pod;
  }

  /** Lists the pod of a Job, which runs no member. */
  listJob(machine) {
    this.world.enrolment.change({ jobPods: [this.list(machine).plan.address] });
  }

  /** Starts a replica that discovery never lists, such as a debugging copy. */
  addUnlisted(machine) {
    const pod = this.#take(machine);
    this.world.enrolment.change({ unlisted: [pod.plan.address] });
    this.restart([pod]);
    return pod;
  }

  /** Starts a new replica on each of these machines. */
  add(machines) {
    const pods = machines.map((machine) => this.list(machine));
    this.restart(pods);
    return pods;
  }

  /** Starts a replica that the others take for one with `adaptiveOutage: false`, which needs three voters. */
  addStrict(machine) {
    this.#strict = this.add([machine])[0].plan.address;
  }

  /** Starts new processes in the places of those that have ended. */
  restart(pods) {
    for (const pod of pods) this.world.start(pod);
  }

  /** Starts successors of replicas that have ended, on the machines that `move` names. A fixed voter keeps its address. */
  replace(pods, move = (machine) => machine) {
    if (this.#fleet !== undefined) return this.add(pods.map((pod) => move(this.machineOf(pod))));
    this.restart(pods);
    return pods;
  }

  /** Sends SIGTERM, and runs until the processes have ended. */
  close(pods) {
    for (const pod of pods) {
      if (this.#fleet === undefined) this.world.command(pod, { kind: "close", graceful: true });
      else this.#fleet.close(pod);
    }
    this.until(() => pods.every(({ alive }) => !alive));
  }

  /** Sends SIGTERM to members whose work does not end. They keep their leads, and those without one close. */
  stopWithWork(pods) {
    const elections = [DEFAULT_ELECTION, ...this.world.plan.elections ?? []];
    const leadsOf = (pod) => elections.filter((election) => pod.leads(election, this.world.now));
    const idle = pods.filter((pod) => leadsOf(pod).length === 0);
    for (const pod of pods) this.world.command(pod, { kind: "step-down", keep: leadsOf(pod) });
    this.close(idle);
  }

  /** Ends processes without a word. Discovery goes on listing them. */
  crash(pods) {
    for (const pod of pods) this.world.crash(pod);
  }

  /** Ends processes without a word, and deletes their pods. */
  kill(pods) {
    this.crash(pods);
    for (const pod of pods) this.#fleet?.delist(pod);
  }

  /** Deletes pods whose members get no signal, and runs until they are killed after `grace`. */
  terminate(pods, grace, meanwhile = () => {}) {
    const end = this.world.now + grace;
    for (const pod of pods) this.#fleet?.terminate(pod, grace);
    meanwhile();
    this.run(end - this.world.now);
    this.kill(pods);
  }

  /** Freezes processes for `ms` from now. */
  pause(pods, ms) {
    for (const pod of pods) {
      this.costs.impaired.add(pod);
      this.world.pause(pod, ms);
    }
  }

  /** Cuts replicas off from all others, until `heal`. With `isOneWay`, their own datagrams still arrive. */
  cutOff(pods, { isOneWay = false } = {}) {
    for (const pod of pods) this.costs.impaired.add(pod);
    if (!isOneWay) return this.world.separate(pods);
    for (const other of this.pods) for (const pod of pods) this.world.network.cut(other.index, pod.index);
  }

  /** Cuts replicas off from the store, and in Kubernetes from discovery too, until `heal`. By default, all of them. */
  loseStore(pods = this.world.machines) {
    for (const { index } of pods) this.world.register?.offline.add(index);
  }

  setLoss(share) {
    this.world.network.setWeather(weatherOf(share));
  }

  /** Ends all cuts. */
  heal() {
    this.world.network.heal();
    this.world.register?.heal();
    this.costs.impaired.clear();
    for (const pod of this.pods) this.#fleet?.inform(pod);
  }

  #take(machine) {
    const pod = this.world.machines.find((each) => this.machineOf(each) === machine && !this.#used.has(each));
    this.#used.add(pod);
    return pod;
  }

  #carry(packet) {
    const status = packet.source === this.#strict ? packet.message.witness : undefined;
    if (status) status.acceptsFewer = status.followsPlatform = false;
    return packet;
  }
}
