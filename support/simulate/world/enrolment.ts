/**
 * The identity and peer list that each simulated member starts with. A rollout changes them one member at a time.
 *
 * @module
 */

import type { InputEvent, MemberConfig } from "../../../src/core/input.ts";
import type { MachinePlan } from "./machine.ts";
import type { Random } from "./random.ts";
import type { MemberList } from "./member_list.ts";
import type { WorldPlan } from "./world_plan.ts";
import type { Storage } from "../../../src/core/saved_state.ts";

type Peers = Extract<InputEvent, { kind: "peers" }>;

/** The configuration that members share. */
export class Enrolment {
  /** Configurations may differ until this time. Infinity during a rollout, and in a fleet with a witness. */
  settlesAt = 0;
  readonly #plan: WorldPlan;
  /** Whether all listed members always vote, in which case no voter list is passed. */
  readonly isAll: boolean;
  #list: MemberList;
  /** The longest timeout that any member may have had. */
  #longest: number;
  /** How many pods each address has had before its present one. */
  readonly #pods = new Map<string, number>();

  constructor(plan: WorldPlan) {
    this.#plan = plan;
    const named = plan.machines.filter(({ configured }) => configured).slice(0, plan.witness?.size);
    this.isAll = plan.lists?.namesVoters !== true && named.every(({ voter }) => voter);
    this.#list = {
      named: named.map(({ address }) => address),
      voters: named.filter(({ voter }) => voter).map(({ address }) => address),
      timeout: plan.timeout,
    };
    this.#longest = plan.timeout;
    if (plan.witness !== undefined) this.settlesAt = Infinity;
  }

  /** The latest configuration. */
  get list(): MemberList {
    return this.#list;
  }

  /** Changes the configuration for members that start from now on. */
  change(next: Partial<MemberList>): void {
    this.#list = { ...this.#list, ...next };
    this.#longest = Math.max(this.#longest, this.#list.timeout);
  }

  /** Whether a machine has been delisted and must not start. */
  isRemoved({ address, configured }: MachinePlan): boolean {
    return configured && !this.#list.named.includes(address);
  }

  /** Makes the machine a new pod. Its next process proves nothing about earlier ones. */
  renewPod({ address }: MachinePlan): void {
    this.#pods.set(address, (this.#pods.get(address) ?? 0) + 1);
  }

  /** Creates a member's configuration and draws all of its random values. */
  configOf({ name, address, weight, eligible }: MachinePlan, random: Random, storage?: Storage): MemberConfig {
    // A member that finds its state knows its earlier timeout without being told.
    const longest = storage?.saved === undefined ? this.#longest : this.#list.timeout;
    const { interval, drift, quorum, rumorBytes = RUMOR_BYTES } = this.#plan;
    const { preemptAfter, quarantine = longest } = this.#plan;
    return {
      id: name,
      boot: random.boot(),
      address,
      weight,
      eligible,
      preemptAfter,
      interval,
      timeout: this.#list.timeout,
      drift,
      quorum,
      rumorBytes,
      quarantine: quarantine === "until-idle" ? quarantine : Math.max(quarantine, longest),
      storage,
      sealed: true,
      seed: random.bits(),
      nonceSeed: Array.from({ length: 12 }, () => random.bits()),
      ...this.#witnessConfigOf(address, random),
    };
  }

  #witnessConfigOf(address: string, random: Random): Partial<MemberConfig> {
    if (this.#plan.witness === undefined) return {};
    const { timeouts, outages, founding, hasPlaces, proofDelay, sealed, hosts } = this.#plan.witness;
    const place = hasPlaces ? `pod ${this.#pods.get(address) ?? 0} at ${address}` : undefined;
    const ownPlace = proofDelay === undefined ? undefined : random.boot();
    const machine = hosts?.[this.#plan.machines.findIndex((each) => each.address === address)];
    const isAdaptive = hosts !== undefined;
    const timeout = random.pick(timeouts);
    return { timeout, sealed, witness: { ...random.pick(outages), founding, place, ownPlace, isAdaptive, machine } };
  }

  /** Returns a member's peer list. */
  peersOf({ address, configured }: MachinePlan): Peers {
    if (this.#plan.witness?.isOnlyDiscovery) return { kind: "peers", addresses: [], voters: undefined, clusterSize: 1 };
    // An unlisted member still counts itself as a voter.
    const own = configured ? [] : [address];
    const { namesSelf = true } = this.#plan.lists ?? {};
    const addresses = [...this.#list.named, ...own].filter((each) => namesSelf || each !== address);
    const voters = [...this.#list.voters, ...own];
    const { terminating, jobPods, unlisted } = this.#list;
    return {
      kind: "peers",
      addresses,
      voters: this.isAll ? undefined : voters,
      clusterSize: voters.length,
      terminating,
      jobPods,
      unlisted: addresses.length > 0 && unlisted?.includes(address),
      zones: this.#plan.witness?.zones,
    };
  }
}

/** Bytes available for gossip in a default-sized datagram. */
const RUMOR_BYTES = 900;
