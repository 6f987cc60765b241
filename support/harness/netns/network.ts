/**
 * An isolated network: one namespace for each place and one for the bridge between them. It creates nothing in the
 * host's namespace, so the host's addresses cannot conflict.
 *
 * @module
 */

import { capture } from "../../base/process.ts";
import { furnitureOf, ownName, removeLeftovers } from "../leftovers.ts";

const PORT = 7400;
const CHAIN = "bridge faults forward";
/** Timeout for a program, in ms. */
const LIMIT = 30_000;

/** The number of datagrams that a rule saw and dropped. */
export interface Counted {
  readonly seen: number;
  readonly dropped: number;
}

/** Runs a program to completion. Rejects if it fails. */
async function run(...[program = "", ...args]: readonly string[]): Promise<string> {
  const { ok, stdout, stderr } = await capture(program, args, { timeout: LIMIT });
  if (!ok) throw new Error(`"${[program, ...args].join(" ")}" failed: ${stderr.trim()}`);
  return stdout;
}

/** Network namespaces, called places, connected by one bridge. */
export class Network {
  readonly #name = ownName();
  readonly #bridge = `${this.#name}_bridge`;
  readonly #made: string[] = [];

  private constructor() {}

  /** Cleans up after any killed earlier run, then creates the network. */
  static async make(places: Readonly<Record<string, readonly number[]>>): Promise<Network> {
    await removeLeftovers();
    const network = new Network();
    try {
      await network.#layBridge();
      for (const [place, hosts] of Object.entries(places)) await network.plugIn(place, hosts);
      return network;
    } catch (error) {
      await network.remove();
      throw error;
    }
  }

  /** The IP address of a host. */
  static ip(host: number): string {
    return `10.77.0.${host}`;
  }

  /** The address of a host; all have the same port. */
  static address(host: number): string {
    return `${Network.ip(host)}:${PORT}`;
  }

  /** Adds a place, with a veth pair. The bridge's end is named after the place, and the other end is `eth0`. */
  async plugIn(place: string, hosts: readonly number[]): Promise<void> {
    const namespace = this.#namespace(place);
    await this.#addNamespace(namespace);
    const end = ["peer", "name", "eth0", "netns", namespace];
    await run("ip", "-n", this.#bridge, "link", "add", place, "type", "veth", ...end);
    for (const host of hosts) await run("ip", "-n", namespace, "addr", "add", `${Network.ip(host)}/24`, "dev", "eth0");
    await run("ip", "-n", namespace, "link", "set", "eth0", "up");
    await run("ip", "-n", this.#bridge, "link", "set", place, "master", "br0", "up");
  }

  /** Returns the command prefix that runs a program in the given place. */
  enter(place: string): string[] {
    return ["ip", "netns", "exec", this.#namespace(place)];
  }

  /** Sets the contents of `/etc/hosts` or `/etc/resolv.conf` for programs in the given place. */
  async furnish(place: string, file: "hosts" | "resolv.conf", text: string): Promise<void> {
    const folder = furnitureOf(this.#namespace(place));
    await Deno.mkdir(folder, { recursive: true });
    await Deno.writeTextFile(`${folder}/${file}`, text);
  }

  /** Runs a program to completion in the given place. Rejects if it fails. */
  async run(place: string, ...command: readonly string[]): Promise<string> {
    return await run(...this.enter(place), ...command);
  }

  /** Atomically replaces the bridge's active rules. */
  async impose(...rules: readonly string[]): Promise<void> {
    // Shadow the old rules instead of deleting them. Deletion waits until no CPU can be reading them, which takes
    // seconds on a busy machine.
    const block = [...rules, "accept"].reverse();
    await this.#nft(block.map((rule) => `insert rule ${CHAIN} ${rule}`).join("; "));
  }

  /** Lets all traffic through the bridge. */
  async heal(): Promise<void> {
    await this.impose();
  }

  /** Returns the counters of the first counting rule. */
  async counted(): Promise<Counted> {
    const text = await this.#nft("-j", `list chain ${CHAIN}`);
    const [seen, dropped] = [...text.matchAll(/"counter": \{"packets": (\d+)/g)].map(([, packets]) => Number(packets));
    if (seen === undefined || dropped === undefined) throw new Error(`Nothing was counted: ${text}`);
    return { seen, dropped };
  }

  /** Removes the network. Ignores parts that are already gone. */
  async remove(): Promise<void> {
    for (const namespace of this.#made.splice(0).reverse()) {
      await capture("ip", ["netns", "delete", namespace]);
      await Deno.remove(furnitureOf(namespace), { recursive: true }).catch(() => {});
    }
  }

  #namespace(place: string): string {
    return `${this.#name}_${place}`;
  }

  async #addNamespace(namespace: string): Promise<void> {
    await run("ip", "netns", "add", namespace);
    this.#made.push(namespace);
    await run("ip", "-n", namespace, "link", "set", "lo", "up");
  }

  async #layBridge(): Promise<void> {
    await this.#addNamespace(this.#bridge);
    await run("ip", "-n", this.#bridge, "link", "add", "br0", "type", "bridge");
    await run("ip", "-n", this.#bridge, "link", "set", "br0", "up");
    await this.#nft(`add table bridge faults; add chain ${CHAIN} { type filter hook forward priority 0; }`);
  }

  async #nft(...args: readonly string[]): Promise<string> {
    return await run("ip", "netns", "exec", this.#bridge, "nft", ...args);
  }
}
