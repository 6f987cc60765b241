/**
 * Runs the application as a user would: applies the generated manifests in a dedicated namespace and mimics kubectl
 * commands.
 *
 * @module
 */

import { parseAllDocuments } from "yaml";
import { sleep } from "../../../scripts/harness/waiting.ts";
import type { AdminClient, Json } from "../../../scripts/kubernetes/admin_client.ts";
import { manifestOptions, manifestYaml } from "../../../src/cli/manifests.ts";
import { appImage, type Runtime } from "./images.ts";
import type { PodLogs } from "./pod_logs.ts";
import { spansOf } from "./judge.ts";

/** API paths by object kind. */
const PATHS: Readonly<Record<string, string>> = {
  ServiceAccount: "/api/v1/namespaces/NAMESPACE/serviceaccounts",
  Service: "/api/v1/namespaces/NAMESPACE/services",
  Role: "/apis/rbac.authorization.k8s.io/v1/namespaces/NAMESPACE/roles",
  RoleBinding: "/apis/rbac.authorization.k8s.io/v1/namespaces/NAMESPACE/rolebindings",
  StatefulSet: "/apis/apps/v1/namespaces/NAMESPACE/statefulsets",
  Deployment: "/apis/apps/v1/namespaces/NAMESPACE/deployments",
  PodDisruptionBudget: "/apis/policy/v1/namespaces/NAMESPACE/poddisruptionbudgets",
  NetworkPolicy: "/apis/networking.k8s.io/v1/namespaces/NAMESPACE/networkpolicies",
  Lease: "/apis/coordination.k8s.io/v1/namespaces/NAMESPACE/leases",
};

/** Time allowed for a change to all pods on a busy machine, in ms. */
const PATIENCE = 180_000;

/** The pod fields that the tests use. */
export interface PodState {
  readonly name: string;
  readonly node: string;
  readonly containerId: string;
}

/** An application in a namespace. */
export class Application {
  readonly namespace: string;
  readonly #admin: AdminClient;
  readonly #logs: PodLogs;
  readonly #values: Json;

  /** Creates no resources yet. `values` are the options of `democracy manifests`. */
  constructor(admin: AdminClient, logs: PodLogs, namespace: string, runtime: Runtime, values: Json) {
    this.#admin = admin;
    this.#logs = logs;
    this.namespace = namespace;
    this.#values = { name: "app", image: appImage(runtime), ...values };
  }

  /** Creates the namespace and enforces the `restricted` Pod Security level in it. */
  async makeNamespace(): Promise<void> {
    const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
    const body = { apiVersion: "v1", kind: "Namespace", metadata: { name: this.namespace, labels } };
    await this.#admin.call("POST", "/api/v1/namespaces", body);
    // The service account's permissions take effect a moment later.
    await sleep(500);
  }

  /** `democracy manifests ... | kubectl apply --server-side -f -`. */
  async apply(changes: Json = {}): Promise<void> {
    const yaml = await manifestYaml(manifestOptions({ ...this.#values, ...changes }));
    for (const document of parseAllDocuments(yaml)) await this.put(document.toJSON());
  }

  /** Creates or updates an object. */
  async put(object: Json): Promise<void> {
    const path = PATHS[String(object.kind)];
    if (path === undefined) throw new Error(`Where are objects of kind ${object.kind}?`);
    const { name } = object.metadata as Json;
    const url = `${path.replace("NAMESPACE", this.namespace)}/${name}?fieldManager=test&force=true`;
    await this.#admin.call("PATCH", url, object, "application/apply-patch+yaml");
  }

  /** `kubectl rollout restart`. */
  async restart(): Promise<void> {
    const annotations = { "kubectl.kubernetes.io/restartedAt": new Date().toISOString() };
    await this.#patch({ spec: { template: { metadata: { annotations } } } });
  }

  /** `kubectl scale`. */
  async scale(replicas: number): Promise<void> {
    await this.#patch({ spec: { replicas } });
  }

  /** `kubectl delete pod`. */
  async deletePod(name: string): Promise<void> {
    await this.#admin.call("DELETE", `/api/v1/namespaces/${this.namespace}/pods/${name}`);
  }

  /** Requests a pod's eviction, as `kubectl drain` does. Resolves to the HTTP status. */
  async evict(name: string): Promise<number> {
    const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace: this.namespace } };
    return (await this.#admin.request("POST", `/api/v1/namespaces/${this.namespace}/pods/${name}/eviction`, body))
      .status;
  }

  /** Deletes the namespace, like `kubectl delete namespace`, and waits until all pods are gone. */
  async remove(): Promise<void> {
    await this.#admin.call("DELETE", `/api/v1/namespaces/${this.namespace}`);
    await this.#until("all pods are gone", async () => (await this.pods()).length === 0);
  }

  /** The pods of the application. */
  async pods(): Promise<readonly PodState[]> {
    const { items } = await this.#admin.call("GET", `/api/v1/namespaces/${this.namespace}/pods`) as { items?: Json[] };
    return (items ?? []).map(podState);
  }

  /**
   * Waits until the rollout is complete, like `kubectl rollout status`, and the pod count matches the replica count.
   */
  async settled(): Promise<void> {
    await this.#until("the workload is as asked for", async () => {
      const { metadata, spec, status } = await this.#admin.call("GET", this.#workload) as Record<string, Json>;
      const wanted = spec?.replicas;
      const counts = [status?.replicas, status?.readyReplicas, status?.updatedReplicas, status?.availableReplicas];
      return metadata?.generation === status?.observedGeneration && counts.every((count) => count === wanted) &&
        (status?.updateRevision === undefined || status.currentRevision === status.updateRevision) &&
        (await this.pods()).length === wanted;
    });
  }

  /** Waits until a pod has led at or after `since`. */
  async led(since: number): Promise<void> {
    await this.#until("a pod has led", () => {
      return Promise.resolve(spansOf(this.#logs.of(this.namespace)).some(({ to }) => to >= since));
    });
  }

  /** Returns the pod that most recently reported leading. */
  leader(): string {
    const pod = spansOf(this.#logs.of(this.namespace)).sort((one, other) => one.to - other.to).at(-1)?.pod;
    if (pod === undefined) throw new Error("Nobody has led yet");
    return pod;
  }

  /** Returns the pod with the given name. */
  async pod(name: string): Promise<PodState> {
    const found = (await this.pods()).find((pod) => pod.name === name);
    if (found === undefined) throw new Error(`There is no pod ${name}`);
    return found;
  }

  get #workload(): string {
    const kind = this.#values.workload === "deployment" ? "Deployment" : "StatefulSet";
    return `${PATHS[kind]?.replace("NAMESPACE", this.namespace)}/app`;
  }

  async #patch(body: Json): Promise<void> {
    await this.#admin.call("PATCH", this.#workload, body);
  }

  async #until(what: string, condition: () => Promise<boolean>): Promise<void> {
    const end = performance.now() + PATIENCE;
    while (!await condition()) {
      if (performance.now() > end) {
        const pods = JSON.stringify(await this.pods());
        const plain = this.#logs.plain(this.namespace).join("\n");
        throw new Error(
          `Waited ${PATIENCE} ms in vain until ${what}; the pods are ${pods}, and their last lines:\n${plain}`,
        );
      }
      await sleep(250);
    }
  }
}

function podState(pod: Json): PodState {
  const { metadata, spec, status } = pod as Record<string, Json>;
  const [container] = (status?.containerStatuses ?? []) as Json[];
  return {
    name: String(metadata?.name),
    node: String(spec?.nodeName),
    containerId: String(container?.containerID ?? "").replace("containerd://", ""),
  };
}
