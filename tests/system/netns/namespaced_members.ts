/**
 * Five member processes in separate namespaces, and the operations that scenes perform on them.
 *
 * @module
 */

import { type ClusterSettings, ProcessCluster } from "../../../support/harness/process_cluster.ts";
import { sleep, until } from "../../../support/harness/waiting.ts";
import type { MemberProcess } from "../../../support/harness/member_process.ts";
import { Network } from "../../../support/harness/netns/network.ts";
import type { Runtimes } from "./runtimes.ts";

/** The library's defaults, in ms. They are slow enough for a busy machine. */
export const TIMING = { interval: 200, timeout: 1000 } as const;
/** Timeout for each wait in a scene, in ms. */
export const SCENE_TIME = 15 * TIMING.timeout;

/** The number of members. */
export const COUNT = 5;
/** The place of the relay, which has an address for each member. */
export const RELAY = "relay";

const HOSTS = Array.from({ length: COUNT }, (_, index) => index + 1);
const RELAY_HOSTS = HOSTS.map((host) => 100 + host);
/** The addresses that the members bind. */
export const SOURCES: readonly string[] = HOSTS.map(Network.address);
/** The addresses that the members are known by when traffic goes through the relay. */
export const RELAY_ADDRESSES: readonly string[] = RELAY_HOSTS.map(Network.address);

/** Creates one place named after each member, and one for the relay. */
export function makeNetwork(): Promise<Network> {
  return Network.make({ ...Object.fromEntries(HOSTS.map((host) => [`m${host}`, [host]])), [RELAY]: RELAY_HOSTS });
}

/** The members, and the network between them. */
export class NamespacedMembers {
  readonly network: Network;
  readonly cluster: ProcessCluster;
  readonly #runtimes: Runtimes;

  private constructor(network: Network, cluster: ProcessCluster, runtimes: Runtimes) {
    this.network = network;
    this.cluster = cluster;
    this.#runtimes = runtimes;
  }

  static async set(
    network: Network,
    runtimes: Runtimes,
    settings: Partial<Pick<ClusterSettings, "relay" | "quorum" | "timeout">> = {},
  ): Promise<NamespacedMembers> {
    const cluster = await ProcessCluster.start({
      ...TIMING,
      count: COUNT,
      stallTimeout: 10_000,
      sampleEvery: 1,
      statusEvery: 0,
      sources: SOURCES,
      launch: (index) => runtimes.launch(index, network, `m${index + 1}`),
      ...settings,
    });
    const stage = new NamespacedMembers(network, cluster, runtimes);
    try {
      await cluster.joinAll();
    } catch (error) {
      await stage.clear();
      throw error;
    }
    return stage;
  }

  /** Clears any faults left by the previous scene and starts recording. Resolves to the leader. */
  async begin(): Promise<MemberProcess> {
    await this.network.heal();
    await this.revive();
    const leader = await this.cluster.settled();
    await this.cluster.watch();
    return leader;
  }

  /** Applies the rules to the network. Resolves to the time just before the change. */
  async impose(...rules: readonly string[]): Promise<number> {
    const at = this.now();
    await this.network.impose(...rules);
    return at;
  }

  /** Resumes stopped members and restarts dead ones. */
  async revive(): Promise<void> {
    for (const member of [...this.cluster.members]) {
      if (member.condition === "paused") member.signal("SIGCONT");
      if (member.condition === "killed" || member.condition === "ended") await this.cluster.restart(member);
    }
  }

  /**
   * Heals the network, revives all members, and waits until they agree on a leader. Resolves to the leader and the
   * elapsed time in ms.
   */
  async reunite(): Promise<{ readonly last: MemberProcess; readonly healing: number }> {
    const from = this.now();
    await this.network.heal();
    await this.revive();
    const last = await this.cluster.agreed(SCENE_TIME);
    const healing = this.now() - from;
    await this.hold(1);
    return { last, healing };
  }

  /** Returns all members except the given ones, ordered by weight. */
  others(...members: readonly MemberProcess[]): MemberProcess[] {
    return this.cluster.members.filter((member) => !members.includes(member));
  }

  /** Waits until the given members agree that one of them leads. Resolves to the leader. */
  async electedAmong(members: readonly MemberProcess[]): Promise<MemberProcess> {
    let leader: MemberProcess | undefined;
    const names = members.map(({ id }) => id).join(", ");
    await until(`${names} agree that one of them leads`, () => {
      leader = members.find(({ status }) => status?.leads);
      return leader !== undefined && members.every(({ status }) => status?.leader === leader?.id);
    }, SCENE_TIME);
    if (leader === undefined) throw new Error("Nobody leads");
    return leader;
  }

  /** Waits until there is no leader. */
  async nobodyLeads(): Promise<void> {
    await until("nobody leads", () => this.cluster.leader() === undefined, SCENE_TIME);
  }

  /** Waits for the given number of timeouts. */
  async hold(timeouts: number): Promise<void> {
    await sleep(timeouts * this.cluster.settings.timeout);
  }

  /** Returns the current time on the clock that all members share. */
  now(): number {
    return this.cluster.clock.now();
  }

  /** Returns a label with the member's id and runtime. */
  name(member: MemberProcess): string {
    return `${member.id} ${this.#runtimes.of(this.cluster.members.findIndex(({ id }) => id === member.id))}`;
  }

  async clear(): Promise<void> {
    await this.cluster.end();
  }
}
