/**
 * One system's network, store, machines and members in one scene.
 *
 * @module
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Network } from "../../../support/harness/netns/network.ts";
import { DURABLE_REDIS, type Server, startPostgres, startRedis } from "../../../support/harness/servers.ts";
import type { Effort } from "../effort.ts";
import type { Program } from "../peers/contender.ts";
import { type Container, type Machine, within } from "./container.ts";
import { isOurs, memberOf, type System } from "./contenders.ts";
import { leadsOf } from "./gaps.ts";
import { type Ending, Instance } from "./instance.ts";

const STORE_PLACE = "store";
const STORE_HOST = 100;
const STORE_PORT = 7500;
/** How long one member must lead without a break to count as steady, in ms. */
const STEADY = 10_000;
/** Longer than the long outage, in ms. */
const SETTLING = 135_000;
/** How long to wait for a leader, in ms. */
export const MAX_WAIT = 150_000;
/** The time between looks for a steady leader, in ms. */
const LOOKING = 100;

/** How the containers of a fleet run. */
export interface FleetPlan {
  /** The default is three. */
  readonly size?: number;
  /** The default is a new machine for each container. */
  readonly machine?: Machine;
  /** The default is the member. */
  readonly init?: Container["init"];
}

interface Parts {
  readonly system: System;
  readonly effort: Effort;
  readonly signal: AbortSignal;
  readonly network: Network;
  readonly store: Server;
  readonly folder: string;
  readonly member: Program;
  readonly resources: AsyncDisposableStack;
}

/** What a scene works with. Disposing of it ends its processes, and removes its namespaces and files. */
export class RecoveryRig implements AsyncDisposable {
  readonly network: Network;
  readonly store: Server;
  /** Those that have ended too. */
  readonly instances: Instance[] = [];
  /** When the time without a leader began to count, in Unix ms. */
  countedFrom: number = Date.now();
  readonly #parts: Parts;
  #containers = 0;

  private constructor(parts: Parts) {
    this.#parts = parts;
    this.network = parts.network;
    this.store = parts.store;
  }

  /** Sets up the network and the store. Once `signal` aborts, every wait rejects. */
  static async open(system: System, effort: Effort, signal: AbortSignal): Promise<RecoveryRig> {
    await using stack = new AsyncDisposableStack();
    const network = stack.adopt(await Network.make({ [STORE_PLACE]: [STORE_HOST] }), (made) => made.remove());
    const folder = await Deno.makeTempDir({ prefix: "democracy_recovery_" });
    stack.defer(() => Deno.remove(folder, { recursive: true }));
    const site = { host: Network.ip(STORE_HOST), port: STORE_PORT, enter: network.enter(STORE_PLACE) };
    const store = stack.use(
      await (system.store === "postgres" ? startPostgres(site) : startRedis({ ...site, settings: DURABLE_REDIS })),
    );
    const member = await memberOf(system, store, effort);
    return new RecoveryRig({ system, effort, signal, network, store, folder, member, resources: stack.move() });
  }

  /** The instances that the scene has not ended. */
  get running(): Instance[] {
    return this.instances.filter(({ shouldRun }) => shouldRun);
  }

  /** Boots a machine. */
  machine(): Machine {
    const bootId = crypto.randomUUID();
    const bootIdFile = `${this.#parts.folder}/${bootId}`;
    Deno.writeTextFileSync(bootIdFile, `${bootId}\n`);
    return { bootIdFile };
  }

  /** Creates containers, each with a new address and an empty home. */
  async containers({ size = 3, machine, init = "member" }: FleetPlan = {}): Promise<Container[]> {
    const made: Container[] = [];
    while (made.length < size) {
      const host = ++this.#containers;
      const name = `c${host}`;
      const home = `${this.#parts.folder}/${name}`;
      await Deno.mkdir(home);
      await this.network.plugIn(name, [host]);
      made.push({ name, home, machine: machine ?? this.machine(), init });
    }
    return made;
  }

  /** Starts a member in each container, and waits until all have joined. */
  async start(containers: readonly Container[]): Promise<Instance[]> {
    const { signal, member } = this.#parts;
    signal.throwIfAborted();
    const started = containers.map((container) =>
      new Instance(container, within(container, this.network.enter(container.name), member))
    );
    this.instances.push(...started);
    await Promise.all(started.map(({ rival }) => rival.started()));
    return started;
  }

  /** Starts members in the containers, and waits for a steady leader. Resolves with that one. */
  async found(containers: readonly Container[]): Promise<Instance> {
    await this.start(containers);
    const leader = await this.steadyLeader(MAX_WAIT);
    if (leader === undefined) throw new Error(`Nobody led steadily within ${MAX_WAIT} ms of the first start`);
    return leader;
  }

  /** Ends the instances at once, and waits until all are gone. */
  async end(how: Ending, instances: readonly Instance[] = this.running): Promise<void> {
    await Promise.all(instances.map((instance) => instance.end(how)));
  }

  /** Counts the time without a leader from now on. */
  count(): void {
    this.countedFrom = Date.now();
  }

  /** Waits, but only briefly in a smoke run. */
  async wait(ms: number): Promise<void> {
    await sleep(this.#parts.effort.ms(ms), undefined, { signal: this.#parts.signal });
  }

  /** Lets more than the long outage pass. A lock does not change with time, so it is spared the wait. */
  async settle(): Promise<void> {
    if (isOurs(this.#parts.system)) await this.wait(SETTLING);
  }

  /** Waits until one member has led steadily since this call. Resolves with undefined if none begins to in time. */
  async steadyLeader(maxWait: number): Promise<Instance | undefined> {
    const steady = this.#parts.effort.ms(STEADY);
    const begun = Date.now();
    for (;;) {
      const leaders = this.running.filter(({ rival }) => rival.leads);
      const found = leaders.find((leader) => {
        const { from, to } = leadsOf(leader).at(-1)!;
        return to - Math.max(from, begun) >= steady;
      });
      const limit = maxWait + (leaders.length > 0 ? steady : 0);
      if (found !== undefined || Date.now() - begun > limit) return found;
      await sleep(LOOKING, undefined, { signal: this.#parts.signal });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using _resources = this.#parts.resources;
    await this.end("kill");
  }
}
