/** The warning of a member that stays an observer, in virtual time. */

import { assertEquals, assertMatch } from "@std/assert";
import type { Democracy, DiscoveryContext, DiscoveryUpdate, Options, Witness } from "../../mod.ts";
import { type MemoryNetwork, memoryNetwork } from "../../src/testing/mod.ts";
import { quiet } from "../../support/harness/members.ts";

type Watch = (context: DiscoveryContext) => AsyncIterable<DiscoveryUpdate>;

const OWN = 9;
const LONG = 180_000;
const SECRET = "0123456789abcdef0123456789abcdef";

const addressOf = (host: number): string => `10.0.0.${host}:7000`;

/** Returns an update as a Service gives it to the member under test. */
function service(...hosts: readonly number[]): DiscoveryUpdate {
  return { peers: hosts.map(addressOf), unlisted: hosts.length > 0 && !hosts.includes(OWN) };
}

function always(update: DiscoveryUpdate): Watch {
  return async function* (): AsyncGenerator<DiscoveryUpdate> {
    yield update;
  };
}

/** A cluster with a witness. The member under test starts last. */
class Scene {
  readonly network: MemoryNetwork = memoryNetwork();
  /** The lines in which the member under test calls itself an observer. */
  readonly lines: string[] = [];
  isStoreAway = false;
  readonly #store: Witness = this.network.witness();

  /** Starts members whose discovery lists the hosts `listed`, and lets them elect. */
  async startOthers(
    hosts: readonly number[],
    listed: readonly number[] = hosts,
    options: Partial<Options> = {},
  ): Promise<Democracy[]> {
    const watch = always({ peers: listed.map(addressOf) });
    const members = hosts.map((host) => this.#join(host, watch, { patient: false, ...options }));
    await this.network.advance(10_000);
    return members;
  }

  start(watch: Watch, options: Partial<Options> = {}): Democracy {
    const warn = (text: string): void => void (text.includes("observer") && this.lines.push(text));
    return this.#join(OWN, watch, { logger: { debug(): void {}, info(): void {}, warn, error: warn }, ...options });
  }

  /** Returns a discovery that gives `second` when `ms` have passed since `first`. */
  changing(first: DiscoveryUpdate, ms: number, second: DiscoveryUpdate): Watch {
    const { network } = this;
    return async function* (): AsyncGenerator<DiscoveryUpdate> {
      yield first;
      await network.sleep(ms);
      yield second;
    };
  }

  #join(host: number, watch: Watch, options: Partial<Options>): Democracy {
    const reach = (): Promise<void> => this.isStoreAway ? Promise.reject(new Error("refused")) : Promise.resolve();
    const witness: Witness = {
      read: (...args) => reach().then(() => this.#store.read(...args)),
      swap: (...args) => reach().then(() => this.#store.swap(...args)),
    };
    const all = { cluster: "shop", source: addressOf(host), witness, peers: { watch }, logger: quiet, ...options };
    return this.network.join(all as Options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.network[Symbol.asyncDispose]();
  }
}

for (
  const [name, others, listed, isReady] of [
    ["lists three other pods", [1, 2, 3], [1, 2, 3], true],
    ["lists one other pod", [1], [1], false],
    ["is empty, as under Flagger", [1], [], false],
  ] as const
) {
  Deno.test(`a pod without a secret says once that it is an observer if its Service ${name}`, async () => {
    await using scene = new Scene();
    await scene.startOthers(others, listed);
    const member = scene.start(always(service(...listed)));
    await scene.network.advance(50_000);
    assertEquals([scene.lines.length, member.isReady()], [1, isReady]);
    assertMatch(scene.lines[0]!, /Service does not select this pod.*give all members a secret.*three deploys/u);
    await scene.network.advance(LONG);
    assertEquals(scene.lines.length, 1);
  });
}

const HEALTHY: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  async "is listed 35 s after its start"(scene) {
    await scene.startOthers([1, 2, 3]);
    scene.start(scene.changing(service(1, 2, 3), 35_000, service(1, 2, 3, OWN)));
  },
  async "is taken off the list, as when it terminates"(scene) {
    await scene.startOthers([1]);
    scene.start(scene.changing(service(1, OWN), 5000, service(1)));
  },
  async "has a secret"(scene) {
    await scene.startOthers([1, 2, 3], [1, 2, 3], { secret: SECRET });
    scene.start(always(service(1, 2, 3)), { secret: SECRET });
  },
  async "is not eligible"(scene) {
    await scene.startOthers([1]);
    scene.start(always(service(1)), { eligible: false });
  },
  async "has a stale list"(scene) {
    await scene.startOthers([1, 2, 3]);
    scene.start(async function* ({ onStale }): AsyncGenerator<DiscoveryUpdate> {
      yield service(1, 2, 3);
      onStale!(true);
    });
  },
  async "loses the API server before its discovery notices"(scene) {
    await scene.startOthers([1, 2, 3], [1, 2, 3], { outage: 120_000 });
    scene.start(always(service(1, 2, 3)));
    await scene.network.advance(2000);
    scene.isStoreAway = true;
  },
  async "leads alone under an empty Service"(scene) {
    await scene.start(always(service())).ready;
  },
  async "is listed, although the leader's list lags"(scene) {
    await scene.startOthers([1]);
    scene.start(always(service(1, OWN)));
  },
  async "waits for a crashed voter, with a list of only its peers"(scene) {
    const [voter] = await scene.startOthers([1], [1, OWN], { outage: 120_000 });
    scene.network.crash(voter!);
    scene.start(always({ peers: [addressOf(1)] }));
  },
  async "is listed by its peers, but not by its own list"(scene) {
    await scene.startOthers([1, 2, 3], [1, 2, 3, OWN]);
    scene.start(always({ peers: [1, 2, 3].map(addressOf) }));
  },
};

for (const [name, arrange] of Object.entries(HEALTHY)) {
  Deno.test(`a member does not call itself an observer if it ${name}`, async () => {
    await using scene = new Scene();
    await arrange(scene);
    await scene.network.advance(LONG);
    assertEquals(scene.lines, []);
  });
}
