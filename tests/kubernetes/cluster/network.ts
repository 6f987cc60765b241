/**
 * The cluster's network: a namespace for the control plane, with a bridge, and one for each node.
 *
 * @module
 */

import { mustRun } from "../../../support/base/process.ts";
import { API_PORT, API_SERVICE, CONTROL, DNS_SERVICE, nodeAddress, podGateway, podSubnet } from "./addresses.ts";

/** The names of the namespaces. */
export class ClusterNetwork {
  readonly #name: string;
  readonly #nodes: readonly number[];

  /** Describes the network of the named cluster. Creates nothing yet. */
  constructor(name: string, nodes: readonly number[]) {
    this.#name = name;
    this.#nodes = nodes;
  }

  /** The control plane's namespace. */
  get control(): string {
    return `${this.#name}_control`;
  }

  /** All namespaces. */
  get all(): readonly string[] {
    return [this.control, ...this.#nodes.map((node) => this.node(node))];
  }

  /** Returns a node's namespace. */
  node(node: number): string {
    return `${this.#name}_node${node}`;
  }

  /** Creates the namespaces, links, addresses and routes. */
  async make(): Promise<void> {
    for (const each of this.all) {
      await ip("netns", "add", each);
      await ip("-n", each, "link", "set", "lo", "up");
      // This affects only the namespace. A new namespace may inherit either value.
      await mustRun("nsenter", [`--net=/run/netns/${each}`, "sysctl", "-qw", "net.ipv4.ip_forward=1"]);
    }
    await addBridge(this.control, "br0", 0);
    await ip("-n", this.control, "addr", "add", `${CONTROL}/24`, "dev", "br0");
    await ip("-n", this.control, "link", "set", "br0", "up");
    // Without ARP, the control plane does not answer on this bridge.
    await ip("-n", this.control, "link", "add", "island", "up", "arp", "off", "type", "bridge");
    for (const node of this.#nodes) await this.#plugIn(node);
  }

  /** Moves the nodes to a separate bridge, where they reach only each other. */
  async cut(nodes: readonly number[]): Promise<void> {
    await Promise.all(nodes.map((node) => ip("-n", this.control, "link", "set", cable(node), "master", "island")));
  }

  /** Reconnects the nodes. */
  async heal(nodes: readonly number[]): Promise<void> {
    await Promise.all(nodes.map((node) => ip("-n", this.control, "link", "set", cable(node), "master", "br0")));
  }

  async #plugIn(node: number): Promise<void> {
    const namespace = this.node(node);
    await ip(
      "-n",
      this.control,
      "link",
      "add",
      cable(node),
      "type",
      "veth",
      "peer",
      "name",
      "eth0",
      "netns",
      namespace,
    );
    await ip("-n", this.control, "link", "set", cable(node), "master", "br0", "up");
    await ip("-n", namespace, "addr", "add", `${nodeAddress(node)}/24`, "dev", "eth0");
    await ip("-n", namespace, "link", "set", "eth0", "up");
    await ip("-n", namespace, "route", "add", "default", "via", CONTROL);
    await ip("-n", this.control, "route", "add", podSubnet(node), "via", nodeAddress(node));
    for (const other of this.#nodes.filter((each) => each !== node)) {
      await ip("-n", namespace, "route", "add", podSubnet(other), "via", nodeAddress(other));
    }
    await addBridge(namespace, "cni0", node);
    await ip("-n", namespace, "addr", "add", `${podGateway(node)}/24`, "dev", "cni0");
    await ip("-n", namespace, "link", "set", "cni0", "up");
    await this.#serve(namespace);
  }

  /** Stands in for kube-proxy for the two Services that pods need. */
  async #serve(namespace: string): Promise<void> {
    const rules = [
      `ip daddr ${API_SERVICE} tcp dport 443 dnat to ${CONTROL}:${API_PORT}`,
      `ip daddr ${DNS_SERVICE} udp dport 53 dnat to ${CONTROL}:53`,
      `ip daddr ${DNS_SERVICE} tcp dport 53 dnat to ${CONTROL}:53`,
    ].join("; ");
    await mustRun("nsenter", [
      `--net=/run/netns/${namespace}`,
      "nft",
      `table ip services {
        chain prerouting { type nat hook prerouting priority dstnat; ${rules}; }
        chain output { type nat hook output priority -100; ${rules}; }
      }`,
    ]);
  }
}

/**
 * Adds a bridge with a fixed MAC address. Otherwise it uses the lowest one among its ports, and is unreachable for
 * seconds when that port is removed.
 */
async function addBridge(namespace: string, name: string, number: number): Promise<void> {
  await ip("-n", namespace, "link", "add", name, "address", `02:00:00:00:00:0${number}`, "type", "bridge");
}

function cable(node: number): string {
  return `v${node}`;
}

async function ip(...args: readonly string[]): Promise<void> {
  await mustRun("ip", args, { timeout: 30_000 });
}
