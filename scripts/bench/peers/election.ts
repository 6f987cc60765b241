/**
 * A running cluster of one contender.
 *
 * @module
 */

import { freeAddresses } from "../../../support/harness/addresses.ts";
import type { Server } from "../../../support/harness/servers.ts";
import { sleep, until } from "../../../support/harness/waiting.ts";
import type { Contender, Launch } from "./contender.ts";
import { Namespace } from "./namespace.ts";
import { type Answer, Rival } from "./rival.ts";

/** Time allowed for agreeing on a leader, in ms. */
export const AGREEMENT = 60_000;
/** How long a member must be the only leader to count as agreement, in ms. */
const CALM = 200;

/** The members of a contender, and the server they need. */
export class Election {
  readonly rivals: Rival[] = [];
  readonly namespace: Namespace;
  readonly store: Server | undefined;
  readonly #size: number;
  readonly #launch: Launch;
  readonly #resources: AsyncDisposableStack;
  #round = 0;

  private constructor(
    size: number,
    launch: Launch,
    { namespace, store }: Pick<Election, "namespace" | "store">,
    resources: AsyncDisposableStack,
  ) {
    this.#size = size;
    this.#launch = launch;
    this.namespace = namespace;
    this.store = store;
    this.#resources = resources;
  }

  /**
   * Sets up the network and the store, without starting a member.
   *
   * @throws {UnavailableError} If this machine lacks a prerequisite.
   */
  static async open(contender: Contender, size: number): Promise<Election> {
    await using resources = new AsyncDisposableStack();
    const namespace = resources.adopt(await Namespace.make(), (namespace) => namespace.remove());
    const folder = await Deno.makeTempDir({ prefix: "democracy_peers_" });
    resources.defer(() => Deno.remove(folder, { recursive: true }));
    const store = resources.use(await contender.store?.(namespace.enter));
    const ports = (await freeAddresses(size)).map((address) => Number(address.split(":")[1]));
    const launch = await contender.prepare({ ports, folder, storePort: store?.port });
    return new Election(size, launch, { namespace, store }, resources.move());
  }

  /** Starts all members of a new cluster at once. */
  async startAll(): Promise<void> {
    const end = Date.now() + AGREEMENT;
    this.#round++;
    for (let index = 0; index < this.#size; index++) this.#spawn(index);
    for (const rival of this.rivals) await rival.started(Math.max(0, end - Date.now()));
  }

  /** Restarts a member and waits until it has joined. */
  async restart(rival: Rival): Promise<void> {
    await rival.kill();
    await this.#spawn(this.rivals.indexOf(rival)).started();
  }

  /** Waits until members that choose their voters have all that they want, so that a fault meets a whole cluster. */
  async whole(): Promise<void> {
    const end = performance.now() + AGREEMENT;
    for (const rival of this.rivals.filter((rival) => rival.offers("isWhole"))) {
      while (!await rival.isWhole()) {
        if (performance.now() > end) throw new Error(`The cluster lacked a voter for ${AGREEMENT} ms`);
        await sleep(CALM);
      }
    }
  }

  /** Waits for a single stable leader. */
  async agreed(): Promise<Rival> {
    const end = performance.now() + AGREEMENT;
    while (performance.now() < end) {
      const [leader, ...more] = this.rivals.filter(({ leads }) => leads);
      await sleep(CALM);
      if (leader?.leads === true && more.length === 0) {
        if (this.rivals.filter(({ leads }) => leads).length === 1) return leader;
      }
    }
    throw new Error(`Nobody led alone for ${AGREEMENT} ms`);
  }

  /**
   * Returns another member's first report of leading after the given time. A stalled machine may have ended the lead just
   * before. The result is then the report of the member that won that election, even if it is the same member.
   */
  async successor(leader: Rival, after: number, timeout = AGREEMENT): Promise<Answer> {
    let found: Answer | undefined;
    await until("another leads", () => {
      const answers = this.rivals.filter((rival) => rival !== leader).flatMap(({ answers }) => answers);
      found = answers.filter(({ at, leads }) => leads && at >= after).sort((one, other) => one.at - other.at)[0];
      const own = leader.answers.at(-1);
      found ??= this.rivals.find((rival) => rival !== leader && rival.leads)?.answers.at(-1);
      if (own?.leads === true && own.at > after) found ??= own;
      return found !== undefined;
    }, timeout);
    return found!;
  }

  async endAll(): Promise<void> {
    await Promise.all(this.rivals.map((rival) => rival.kill()));
    this.rivals.length = 0;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.endAll();
    await this.#resources.disposeAsync();
  }

  #spawn(index: number): Rival {
    return this.rivals[index] = new Rival(this.namespace.within(this.#launch(index, this.#round)));
  }
}
