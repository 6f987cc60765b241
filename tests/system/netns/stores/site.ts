/**
 * A store and the members that use it, each in a network namespace of its own.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import { contradiction } from "../../../../support/harness/belief.ts";
import { ROOT } from "../../../../support/base/process.ts";
import { type Server, startPostgres, startRedis } from "../../../../support/harness/servers.ts";
import { until } from "../../../../support/harness/waiting.ts";
import { Network } from "../../../../support/harness/netns/network.ts";
import type { Command, Driver, State, Task } from "./member.ts";
import { Child } from "../../../../support/harness/child.ts";

/** The member program. */
export const APPLICATION = `${ROOT}/tests/system/netns/stores/member.ts`;
/** For a scene in which any lease may expire, in ms. */
export const TIMING = { interval: 100, timeout: 600, outage: 4000 } as const;

/** For a scene whose leader must keep its token, also through a machine's pause. */
export const LASTING = { timeout: 3000, outage: 9000 } as const;
/** The places of the members. */
export const PLACES = ["m1", "m2", "m3"] as const;
/** The place of the store. */
export const STORE = "store";

const STORE_HOST = 100;
const STORE_IP = `10.77.0.${STORE_HOST}`;
const SHARED_IP = "10.77.0.200";
/** The limit of each wait, in ms. */
const WAITING = 60_000;

/** A member's process. */
export class Instance extends Child {
  readonly id: string;
  readonly place: string;
  state: State | undefined;

  constructor(network: Network, place: string, task: Task) {
    const run = [Deno.execPath(), "run", "-A", "--quiet", "--cached-only", APPLICATION, JSON.stringify(task)];
    super([...network.enter(place), ...run]);
    this.id = task.options.id ?? place;
    this.place = place;
  }

  async tell(command: Command): Promise<void> {
    await this.say(command);
  }

  /** Closes the member and then its client, and waits until the process has ended by itself. */
  async close(): Promise<void> {
    await this.tell("close");
    await until(`${this.id} has exited`, () => this.isOver, WAITING);
    assert((await this.over).success, this.stderr);
  }

  protected override hear(line: string): void {
    if (line.endsWith("]}")) this.state = JSON.parse(line);
  }
}

/** What a scene works with. */
export class Site {
  readonly network: Network;
  readonly server: Server;
  readonly #drivers: readonly Driver[];
  readonly #instances: Instance[] = [];

  private constructor(network: Network, server: Server, drivers: readonly Driver[]) {
    this.network = network;
    this.server = server;
    this.#drivers = drivers;
  }

  /** Plays a scene, and checks that no two members led at once. They take turns with the store's two drivers. */
  static async play(
    kind: "postgres" | "redis",
    settings: Readonly<Record<string, string>>,
    scene: (site: Site) => Promise<void>,
  ): Promise<void> {
    const hosts = Object.fromEntries(PLACES.map((place, index) => [place, [index + 1]]));
    const network = await Network.make({ ...hosts, [STORE]: [STORE_HOST] });
    try {
      const start = kind === "postgres" ? startPostgres : startRedis;
      await using server = await start({ host: STORE_IP, enter: network.enter(STORE), settings });
      const site = new Site(network, server, kind === "postgres" ? ["pg", "postgres"] : ["ioredis", "redis"]);
      try {
        await scene(site);
      } finally {
        await Promise.all(site.#instances.map((instance) => instance.kill()));
      }
      const beliefs = site.#instances.flatMap(({ id, state }) =>
        state?.beliefs.map((b) => ({ ...b, member: id })) ?? []
      );
      assert(beliefs.length > 0, "nobody ever led");
      assertEquals(contradiction(beliefs).pairs, 0, `two members led at once: ${JSON.stringify(beliefs)}`);
    } finally {
      await network.remove();
    }
  }

  /** Starts a member with neither `source` nor `peers`. */
  start(place: string, more: Task["options"] = {}): Instance {
    const { length } = this.#instances;
    const options = { ...TIMING, id: `${place}-${length}`, ...more };
    const driver = this.#drivers[length % this.#drivers.length]!;
    const instance = new Instance(this.network, place, { driver, url: this.server.url, options });
    this.#instances.push(instance);
    return instance;
  }

  /** Founds a cluster without the patient wait. Resolves, with the leader first, once all its members are voters. */
  async found(count: number, more: Task["options"] = {}): Promise<[Instance, ...Instance[]]> {
    const all = PLACES.slice(0, count).map((place) => this.start(place, { ...more, patient: false }));
    const leader = await this.agreed(all);
    return [leader, ...all.filter((instance) => instance !== leader)];
  }

  /** Waits until these members know each other, all vote, and follow one of them. Resolves to that one. */
  async agreed(all: readonly Instance[]): Promise<Instance> {
    let leader: Instance | undefined;
    await this.until("the members agree", () => {
      leader = all.find(({ state }) => state?.leads);
      return leader !== undefined &&
        all.every(({ state }) =>
          state?.leader === leader?.id && state?.members === all.length && state.voters === all.length && !state.error
        );
    });
    return leader!;
  }

  /** Waits until one of these members leads. Resolves to that one. */
  async leaderAmong(some: readonly Instance[]): Promise<Instance> {
    let leader: Instance | undefined;
    await this.until("one leads", () => (leader = some.find(({ state }) => state?.leads)) !== undefined);
    return leader!;
  }

  /** Waits for a condition. The error shows the state of each member. */
  async until(what: string, condition: () => boolean): Promise<void> {
    await until(what, condition, WAITING).catch((error) => {
      const states = this.#instances.map(({ id, state, stderr }) => `${id}: ${JSON.stringify(state)} ${stderr}`);
      throw new Error([error.message, ...states].join("\n"));
    });
  }

  /** Gives all places the same address, which is translated on the way to the store, as on Cloud Run. */
  async shareOneAddress(): Promise<void> {
    for (const [index, place] of PLACES.entries()) {
      const [outer, mac] = [`10.77.0.${index + 1}`, `02:00:00:00:00:0${index + 1}`];
      const rules = "add table ip outer; add chain ip outer leave { type nat hook postrouting priority 100; }; " +
        `add rule ip outer leave ip daddr ${STORE_IP} snat to ${outer}`;
      await this.network.run(place, "ip", "addr", "flush", "dev", "eth0");
      await this.network.run(place, "ip", "link", "set", "eth0", "address", mac);
      await this.network.run(place, "ip", "addr", "add", `${SHARED_IP}/24`, "dev", "eth0");
      await this.network.run(place, "nft", rules);
      await this.network.run(STORE, "ip", "neigh", "replace", outer, "lladdr", mac, "dev", "eth0");
    }
  }
}
