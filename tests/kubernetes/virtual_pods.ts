/**
 * Pods whose members run in virtual time, and read their conditions from a fake API server. No virtual time passes
 * while a list is on its way to them.
 *
 * @module
 */

import type { Democracy, Discovery, DiscoveryUpdate } from "../../mod.ts";
import type { LeadHold } from "../../src/cli/exec/member/lead_hold.ts";
import { CLUSTER_SIZE } from "../../src/kubernetes/labels.ts";
import { kubernetes, type KubernetesOptions } from "../../src/kubernetes/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { FakeApiServer } from "./fake/api_server.ts";
import { SERVICE, SLICE } from "./stepped_route.ts";

const MEMBERS = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices/app-x";
const ENDPOINTS = "/api/v1/namespaces/shop/endpoints/app";

/** The conditions of an endpoint. */
export type Conditions = { readonly serving?: boolean; readonly terminating?: boolean };

export const READY: Conditions = { serving: true, terminating: false };
export const UNREADY: Conditions = { serving: false, terminating: false };
export const TERMINATING: Conditions = { serving: true, terminating: true };

type Setting = KubernetesOptions & {
  readonly preempt?: boolean;
  /** The hold of each pod that runs `exec`. */
  readonly holds?: Record<string, LeadHold>;
};

/** Pods with one-letter names. Of two pods, the earlier letter is the heavier. */
export class VirtualPods implements AsyncDisposable {
  readonly network = memoryNetwork();
  readonly members: Record<string, Democracy> = {};
  /** The winner of each default election so far. */
  readonly leaders: string[] = [];
  readonly api: FakeApiServer;
  readonly #options: Setting;
  readonly #witness = this.network.witness();
  readonly #conditions: Record<string, Conditions> = {};
  /** The version of the last list that each running member has read. */
  readonly #read = new Map<string, number>();
  #version = 0;

  private constructor(api: FakeApiServer, options: Setting) {
    this.api = api;
    this.#options = options;
  }

  /** Starts these pods together, and lets them settle. */
  static async start(pods: Record<string, Conditions>, options: Setting = {}): Promise<VirtualPods> {
    const started = new VirtualPods(await FakeApiServer.start(), options);
    started.api.put(SERVICE, { metadata: { name: "leader" }, spec: { ports: [{ port: 80 }] } });
    await started.add(pods);
    return started;
  }

  /** Starts more pods, and lets them settle. */
  async add(pods: Record<string, Conditions>): Promise<void> {
    await this.set(pods);
    for (const name of Object.keys(pods)) this.#join(name);
    await this.network.advance(0);
    await this.#delivered();
    await this.settle();
  }

  /** Changes conditions, and waits until every member has read them. */
  async set(pods: Record<string, Conditions>): Promise<void> {
    const listed = Object.entries(Object.assign(this.#conditions, pods));
    // A new size makes the discovery yield each list, which shows that it has been read.
    const metadata = { name: "app", labels: { [CLUSTER_SIZE]: String(++this.#version) } };
    const endpoints = listed.map(([name, conditions]) => ({
      addresses: [ipOf(name)],
      conditions: { ready: true, ...conditions },
    }));
    this.api.put(MEMBERS, { metadata, addressType: "IPv4", endpoints });
    const those = (isReady: boolean) =>
      listed.filter(([, { serving }]) => serving === isReady).map(([name]) => ({ ip: ipOf(name) }));
    this.api.put(ENDPOINTS, { metadata, subsets: [{ addresses: those(true), notReadyAddresses: those(false) }] });
    await this.#delivered();
  }

  /** Lets enough time pass for any election, and for a lead that would not stay to move. */
  settle(): Promise<void> {
    return this.network.advance(30_000);
  }

  /** Ends the pod's member without a word. Its conditions stay. */
  async crash(name: string): Promise<void> {
    this.#read.delete(name);
    await this.network.crash(this.members[name]!);
  }

  /** The pod that leads now. */
  leader(): string | undefined {
    return Object.values(this.members).find((member) => member.isLeader())?.id;
  }

  /** Waits until the leader's Service reaches this pod. */
  routedTo(name: string): Promise<void> {
    return this.api.until(() => this.api.get(SLICE)?.endpoints?.[0]?.targetRef.name === name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.network.close();
    await this.api[Symbol.asyncDispose]();
  }

  #delivered(): Promise<void> {
    return this.api.until(() =>
      this.api.requests("watch").length >= Object.keys(this.members).length &&
      [...this.#read.values()].every((version) => version === this.#version)
    );
  }

  #join(name: string): void {
    const { server, serviceAccount } = this.api.options;
    const environment = { POD_NAME: name, POD_IP: ipOf(name), POD_NAMESPACE: "shop" };
    const common = { server, serviceAccount, environment, service: "app", witness: true, leaderService: "leader" };
    const { preempt, holds, ...own } = this.#options;
    const plain = kubernetes({ ...common, ...own });
    const options = holds?.[name]?.applyTo(plain) ?? plain;
    const peers = noting(options.peers, (version) => this.#read.has(name) && this.#read.set(name, version));
    this.#read.set(name, 0);
    const weight = 200 - name.charCodeAt(0);
    this.members[name] = this.network.join({ ...options, peers, weight, preempt, witness: this.#witness });
    this.members[name].on("elected", () => this.leaders.push(name));
  }
}

function ipOf(name: string): string {
  return `127.0.0.${name.charCodeAt(0)}`;
}

/** Takes the size out of each update, and reports it once the member has taken the rest. */
function noting(discovery: Discovery, onSize: (size: number) => void): Discovery {
  return {
    async *watch(context): AsyncGenerator<DiscoveryUpdate> {
      for await (const { clusterSize, ...update } of discovery.watch(context)) {
        yield update;
        onSize(clusterSize!);
      }
    },
  };
}
