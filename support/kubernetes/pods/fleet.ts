/**
 * Plays the controllers of a Deployment and its Service, for pods that are processes. It runs only in a sandbox.
 *
 * @module
 */

import { mustRun } from "../../base/process.ts";
import { sleep, until } from "../../harness/waiting.ts";
import type { ControlPlane } from "../control_plane.ts";
import { type Placement, Pod, type Span } from "./pod.ts";
import { POD_NETWORK } from "./sandbox.ts";
import { slicesOf } from "./slices.ts";
import type { Site, Template } from "./templates.ts";

/** Longer than any wait of either system, in ms. */
const PATIENCE = 170_000;
/** The generated Deployment's `maxSurge`, and its `minReadySeconds` in ms. */
const SURGE = 0.25;
const MIN_READY = 2000;

let fleets = 0;

/** Waits until `condition` holds. Rejects if it evidently never will. */
export function eventually(what: string, condition: () => boolean): Promise<void> {
  return until(what, condition, PATIENCE, 100);
}

/** The pods of one application, in a namespace of their own. */
export class Fleet implements Site, AsyncDisposable {
  /** The pods that the Service lists, the oldest first. */
  pods: readonly Pod[] = [];
  readonly #number = ++fleets;
  readonly namespace: string = `fleet-${this.#number}`;
  readonly #subnet = `${POD_NETWORK}.${this.#number}`;
  readonly #slices = `/apis/discovery.k8s.io/v1/namespaces/${this.namespace}/endpointslices`;
  /** Also those that were deleted. */
  readonly #all: Pod[] = [];
  /** The text of each slice as it was last written, by name. */
  readonly #written = new Map<string, string>();
  #published: Promise<void> = Promise.resolve();

  private constructor(readonly plane: ControlPlane) {}

  static async create(plane: ControlPlane): Promise<Fleet> {
    const fleet = new Fleet(plane);
    await plane.admin.call("POST", "/api/v1/namespaces", { metadata: { name: fleet.namespace } });
    await fleet.#publish();
    return fleet;
  }

  /** The output of all pods, in order. */
  get log(): string[] {
    return this.#all.flatMap(({ log }) => log).sort();
  }

  /** What all pods have done so far. */
  get spans(): Span[] {
    return this.#all.flatMap(({ spans }) => spans);
  }

  /** Returns what the pods of a template have done so far. */
  spansOf(template: Template): Span[] {
    return this.#all.filter((pod) => pod.template === template).flatMap(({ spans }) => spans);
  }

  /** Waits until a pod leads. */
  async leader(): Promise<Pod> {
    const find = (): Pod | undefined => this.pods.find((pod) => pod.does("lead"));
    await eventually("a pod leads", () => find() !== undefined);
    return find()!;
  }

  /** Lists a pod without starting it. By default, it has a node to itself, and all nodes are in one zone. */
  async list(template: Template, where: Partial<Placement> = {}): Promise<Pod> {
    const number = this.#all.length + 1;
    const placement = { node: `node-${number}`, zone: "a", ...where };
    // A name that ends in a number would be that of a StatefulSet's pod.
    const pod = new Pod(template, `app-${number}x`, `${this.#subnet}.${number}`, placement);
    this.#all.push(pod);
    this.pods = [...this.pods, pod];
    await this.#publish();
    return pod;
  }

  /** Lists and starts a pod. */
  async add(template: Template, where?: Partial<Placement>): Promise<Pod> {
    const pod = await this.list(template, where);
    pod.start();
    return pod;
  }

  /** Adds a pod, and waits until it is ready. */
  async addReady(template: Template, where?: Partial<Placement>): Promise<Pod> {
    const pod = await this.add(template, where);
    await eventually(`${pod.name} is ready`, () => pod.isReady);
    await this.#publish();
    return pod;
  }

  /** Deletes a pod. With `grace`, SIGTERM does not reach its process, and SIGKILL follows after that many ms. */
  async delete(pod: Pod, grace?: number): Promise<void> {
    pod.isTerminating = true;
    await this.#publish();
    await sleep(grace ?? 0);
    await pod.stop(grace === undefined ? "SIGTERM" : "SIGKILL");
    this.pods = this.pods.filter((each) => each !== pod);
    await this.#publish();
  }

  /** Replaces all pods, the youngest first. Rejects if a new one stays unready. */
  async rollOut(template: Template): Promise<void> {
    const old = [...this.pods];
    const surge = Math.ceil(old.length * SURGE);
    while (old.length > 0) {
      await Promise.all(
        old.splice(-surge).map(async (pod) => {
          await this.addReady(template);
          await sleep(MIN_READY);
          await this.delete(pod);
        }),
      );
    }
  }

  /** Drops all datagrams between the pods from now on. */
  async dropUdp(): Promise<void> {
    const rule = `ip daddr ${this.#subnet}.0/24 meta l4proto udp drop`;
    await mustRun("nft", [
      `table ip ${this.namespace} { chain input { type filter hook input priority 0; ${rule}; }; }`,
    ]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#all.map((pod) => pod.stop("SIGKILL")));
  }

  #publish(): Promise<void> {
    return this.#published = this.#published.then(() => this.#writeChangedSlices());
  }

  async #writeChangedSlices(): Promise<void> {
    for (const [name, slice] of Object.entries(slicesOf(this.pods))) {
      const [before, text] = [this.#written.get(name), JSON.stringify(slice)];
      if (before === undefined) await this.plane.admin.call("POST", this.#slices, slice);
      else if (before !== text) await this.plane.admin.call("PUT", `${this.#slices}/${name}`, slice);
      this.#written.set(name, text);
    }
  }
}
