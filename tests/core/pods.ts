/** Pods with a witness in the simulator, whose Service lists only what a test says. Times are in ms. */

import { DEFAULT_ELECTION } from "../../src/core/message/message.ts";
import * as core from "../../src/core/step.ts";
import { clusterPlan, TIMEOUT } from "../../support/simulate/scale/cluster_plan.ts";
import { carryOf } from "../../support/simulate/world/carry.ts";
import { PROMPT_SERVICE } from "../../support/simulate/world/witness_plan.ts";
import { World } from "../../support/simulate/world/world.ts";

export { TIMEOUT };
export const OUTAGE = 10 * TIMEOUT;

export class Pods {
  readonly world;
  /** Five pods, the heaviest first. None runs or is listed at first. */
  readonly all;
  /** The state of each pod's core. */
  readonly states = new Map();
  /** The pods that discovery reports as `jobPods`. */
  jobPods = [];
  readonly #lists = new Map();
  readonly #wins = new Map();

  /** Without `isComplete`, discovery never reports a member as `unlisted`. */
  constructor({ sealed, isComplete = true, seed = 1 }) {
    const usual = clusterPlan(5, seed);
    const machines = usual.machines.map((machine, index) => ({ ...machine, weight: 9 - index }));
    const witness = {
      size: 5,
      timeouts: [TIMEOUT],
      outages: [{ outage: OUTAGE, shortOutage: OUTAGE }],
      founding: "when-heard",
      hasPlaces: true,
      sealed,
      discovery: 0,
      service: PROMPT_SERVICE,
      erases: false,
    };
    const step = (state, input) => this.#step(state, input);
    this.world = new World({ ...usual, machines, witness }, { ...core, step }, carryOf(0));
    this.all = this.world.machines;
    this.world.enrolment.peersOf = ({ address }) => {
      const addresses = this.#lists.get(address) ?? [];
      const unlisted = isComplete && addresses.length > 0 && !addresses.includes(address);
      return { kind: "peers", addresses, clusterSize: 1, unlisted, jobPods: this.jobPods.map(addressOf) };
    };
  }

  /** Shows a list to some pods. */
  list(listed, to = this.all) {
    for (const pod of to) {
      this.#lists.set(addressOf(pod), listed.map(addressOf));
      if (pod.alive) this.world.tell(pod);
    }
  }

  /** Starts a pod. Elections named like `s1` are shards. */
  start(pod, elections = [], { eligible = true } = {}) {
    pod.plan.eligible = eligible;
    this.world.start(pod);
    for (const election of elections.filter((each) => each !== DEFAULT_ELECTION)) {
      const ranking = { byWeight: election === "by weight", rebalances: true, isShard: /^s\d/.test(election) };
      this.world.command(pod, { kind: "enter", election, ...ranking });
    }
  }

  close(pod) {
    this.world.command(pod, { kind: "close", graceful: true });
  }

  /** Returns the longest time for which one of the `watched` elections had no leader. */
  run(ms, watched = []) {
    const vacant = watched.map(() => 0);
    for (const end = this.world.now + ms; this.world.now < end;) {
      this.world.timeline.runUntil(this.world.now + 10);
      watched.forEach((election, index) => vacant[index] += this.leaderOf(election) ? 0 : 10);
    }
    return Math.max(0, ...vacant);
  }

  leaderOf(election) {
    return this.all.find((pod) => pod.alive && pod.leads(election, this.world.now));
  }

  leadsOf(pod, elections) {
    return elections.filter((election) => this.leaderOf(election) === pod);
  }

  /** Returns how often a pod has been elected, in any election. */
  winsOf(pod) {
    return this.#wins.get(pod) ?? 0;
  }

  #step(state, input) {
    const pod = this.all.find((each) => addressOf(each) === state.context.config.address);
    const effects = core.step(state, input);
    this.states.set(pod, state);
    this.#wins.set(pod, this.winsOf(pod) + effects.filter(({ kind }) => kind === "elected").length);
    return effects;
  }
}

function addressOf({ plan }) {
  return plan.address;
}
