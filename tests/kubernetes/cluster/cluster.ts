/**
 * Runs the whole cluster from the control plane's network namespace.
 *
 * @module
 */

import { at, listAt, textAt } from "../../../src/kubernetes/json.ts";
import { nodeName } from "./addresses.ts";
import { Control } from "./control.ts";
import { startDns } from "./dns.ts";
import type { ClusterNetwork } from "./network.ts";
import { eventually } from "./eventually.ts";
import { Node, PAUSE } from "./node.ts";
import { PodLogs } from "./pod_logs.ts";
import type { Programs } from "../../../support/kubernetes/cluster_programs.ts";

/** Options for starting a cluster. */
export interface ClusterOptions {
  /** The prefix of all machine-wide resource names. */
  readonly name: string;
  /** The directory for all files. */
  readonly folder: string;
  readonly nodes: readonly number[];
  readonly programs: Programs;
  /** The path of the pause image. */
  readonly pause: string;
}

/** A running cluster. */
export class KubernetesCluster {
  readonly control: Control;
  readonly network: ClusterNetwork;
  readonly logs: PodLogs;
  readonly programs: Programs;
  readonly #nodes: ReadonlyMap<number, Node>;

  private constructor(
    control: Control,
    network: ClusterNetwork,
    nodes: ReadonlyMap<number, Node>,
    logs: PodLogs,
    programs: Programs,
  ) {
    this.programs = programs;
    this.control = control;
    this.network = network;
    this.logs = logs;
    this.#nodes = nodes;
  }

  /** Starts the cluster and waits until all nodes are ready. */
  static async start(options: ClusterOptions, network: ClusterNetwork): Promise<KubernetesCluster> {
    const { folder, nodes, programs, pause, name } = options;
    const control = `${folder}/control`;
    await Deno.mkdir(control);
    const plane = await Control.start(control, programs, nodes);
    await startDns(control, programs);
    const folderOf = (node: number): string => `${folder}/${nodeName(node)}`;
    const started = await Promise.all(nodes.map(async (number) => {
      const cgroup = `${name}_${nodeName(number)}`;
      const options = { number, namespace: network.node(number), cgroup, control, folder: folderOf(number), programs };
      return [number, await Node.start(options, pause)] as const;
    }));
    const logs = new PodLogs(nodes.map((node) => Node.logsIn(folderOf(node))));
    const cluster = new KubernetesCluster(plane, network, new Map(started), logs, programs);
    await cluster.#tryPods();
    return cluster;
  }

  /** Moves the images at these paths to every node. */
  async takeImages(images: readonly string[]): Promise<void> {
    for (const image of images) {
      await Promise.all([...this.#nodes.values()].map((node) => node.importImage(image)));
      await Deno.remove(image);
    }
  }

  /** Returns the node with the given name. */
  node(name: string): { readonly number: number; readonly node: Node } {
    const number = Number(name.replace("node", ""));
    const node = this.#nodes.get(number);
    if (node === undefined) throw new Error(`There is no node ${name}`);
    return { number, node };
  }

  /** Returns the effects of all nodes' taints. */
  async taints(): Promise<readonly string[]> {
    const nodes = listAt(await this.control.admin.call("GET", "/api/v1/nodes"), "items");
    return nodes.flatMap((node) => listAt(node, "spec", "taints")).map((taint) => textAt(taint, "effect") ?? "");
  }

  /** Waits until every node accepts pods. */
  async schedulable(): Promise<void> {
    await eventually("no node has a taint", async () => (await this.taints()).length === 0);
  }

  /** Runs an idle pod on each node, to show that this machine can host pods at all. */
  async #tryPods(): Promise<void> {
    const { admin } = this.control;
    const path = "/apis/apps/v1/namespaces/kube-system/daemonsets";
    const labels = { name: "idle" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "idle", image: PAUSE }] } };
    await admin.call("POST", path, {
      metadata: { name: "idle" },
      spec: { selector: { matchLabels: labels }, template },
    });
    await eventually(
      "every node runs an idle pod",
      async () => at(await admin.call("GET", `${path}/idle`), "status", "numberReady") === this.#nodes.size,
    );
  }
}
