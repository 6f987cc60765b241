/**
 * Runs the application as a user would: applies the generated manifests in a dedicated namespace and mimics kubectl
 * commands.
 *
 * @module
 */

import { parseAllDocuments } from "yaml";
import { capture } from "../../../support/base/process.ts";
import type { AdminClient, Json } from "../../../support/kubernetes/admin_client.ts";
import { manifestOptions } from "../../../src/cli/commands/manifest_validation.ts";
import { manifestYaml } from "../../../src/cli/commands/manifests.ts";
import type { KubernetesCluster } from "./cluster.ts";
import { eventually, PATIENCE } from "./eventually.ts";
import { IMAGES } from "./images.ts";
import type { PodEvent } from "./pod_logs.ts";
import { INTERVAL, TIMEOUT } from "./timing.ts";

/** API paths by object kind. */
const PATHS: Readonly<Record<string, string>> = {
  ServiceAccount: "/api/v1/namespaces/NAMESPACE/serviceaccounts",
  Service: "/api/v1/namespaces/NAMESPACE/services",
  Pod: "/api/v1/namespaces/NAMESPACE/pods",
  ResourceQuota: "/api/v1/namespaces/NAMESPACE/resourcequotas",
  Role: "/apis/rbac.authorization.k8s.io/v1/namespaces/NAMESPACE/roles",
  RoleBinding: "/apis/rbac.authorization.k8s.io/v1/namespaces/NAMESPACE/rolebindings",
  StatefulSet: "/apis/apps/v1/namespaces/NAMESPACE/statefulsets",
  Deployment: "/apis/apps/v1/namespaces/NAMESPACE/deployments",
  PodDisruptionBudget: "/apis/policy/v1/namespaces/NAMESPACE/poddisruptionbudgets",
  NetworkPolicy: "/apis/networking.k8s.io/v1/namespaces/NAMESPACE/networkpolicies",
  Lease: "/apis/coordination.k8s.io/v1/namespaces/NAMESPACE/leases",
};

/** The pod fields that the tests use. */
export interface PodState {
  readonly name: string;
  readonly node: string;
  readonly ip: string;
  readonly containerId: string;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
}

/** An application in a namespace. */
export class Application {
  readonly namespace: string;
  /** The working directory of shell commands. */
  readonly folder: string;
  readonly #cluster: KubernetesCluster;
  readonly #admin: AdminClient;
  readonly #values: Json;

  /** Creates no resources yet. `values` are the options of `democracy manifests`. */
  constructor(cluster: KubernetesCluster, namespace: string, folder: string, values: Json) {
    this.#cluster = cluster;
    this.#admin = cluster.control.admin;
    this.namespace = namespace;
    this.folder = folder;
    this.#values = {
      name: "app",
      image: IMAGES.node,
      interval: INTERVAL,
      timeout: TIMEOUT,
      allowNoSecret: true,
      ...values,
    };
  }

  /** Creates the namespace and enforces the `restricted` Pod Security level in it. */
  async makeNamespace(): Promise<void> {
    const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
    const body = { apiVersion: "v1", kind: "Namespace", metadata: { name: this.namespace, labels } };
    await this.#admin.call("POST", "/api/v1/namespaces", body);
  }

  /** `democracy manifests ... | kubectl apply --server-side -f -`. `edit` may change each object first. */
  async apply(changes: Json = {}, edit?: (object: Json) => void): Promise<void> {
    const yaml = await manifestYaml(manifestOptions({ ...this.#values, ...changes }));
    for (const object of parseAllDocuments(yaml).map((document) => document.toJSON())) {
      edit?.(object);
      await this.put(object);
    }
  }

  /** Runs a script whose `kubectl` uses this namespace. Returns its output, and throws if a command fails. */
  async shell(script: string): Promise<string> {
    const env = { ...await this.#cluster.control.kubectlEnvironment(this.namespace), npm_config_offline: "true" };
    // `timeout` also ends the script's children, which would keep the pipes open.
    const args = [String(PATIENCE / 1000), "bash", "-eo", "pipefail", "-c", script];
    const { ok, code, stdout, stderr } = await capture("timeout", args, { cwd: this.folder, env });
    if (!ok) throw new Error(`This script should succeed, but exited with ${code}:\n${script}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Like `shell`, but in a folder with these files, which no other scene shares. */
  async shellWith(files: Readonly<Record<string, string>>, script: string): Promise<string> {
    const folder = `${this.folder}/${this.namespace}`;
    await Deno.mkdir(folder, { recursive: true });
    for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${folder}/${name}`, text);
    return await this.shell(`cd ${this.namespace}\n${script}`);
  }

  /** Creates or updates an object. */
  async put(object: Json): Promise<void> {
    const path = PATHS[String(object.kind)];
    if (path === undefined) throw new Error(`No API path is known for the kind ${object.kind}`);
    const { name, namespace = this.namespace } = object.metadata as Json;
    const url = `${path.replace("NAMESPACE", String(namespace))}/${name}?fieldManager=test&force=true`;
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
  async evict(name: string, deleteOptions: Json = {}): Promise<number> {
    const body = {
      apiVersion: "policy/v1",
      kind: "Eviction",
      metadata: { name, namespace: this.namespace },
      deleteOptions,
    };
    return (await this.#admin.request("POST", `/api/v1/namespaces/${this.namespace}/pods/${name}/eviction`, body))
      .status;
  }

  /** Deletes the workload, if any, and waits until all pods are gone. */
  async remove(): Promise<void> {
    await this.#admin.request("DELETE", this.#workload);
    await eventually("all pods are gone", async () => (await this.pods()).length === 0);
  }

  /** Returns the ClusterIP of a Service. */
  serviceAddress(name: string): Promise<string> {
    return this.shell(`kubectl get service ${name} -o jsonpath='{.spec.clusterIP}'`);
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
    await eventually("the rollout is complete", async () => {
      const { metadata, spec, status } = await this.#admin.call("GET", this.#workload) as Record<string, Json>;
      const wanted = spec?.replicas;
      const counts = [status?.replicas, status?.readyReplicas, status?.updatedReplicas, status?.availableReplicas];
      return metadata?.generation === status?.observedGeneration && counts.every((count) => count === wanted) &&
        (status?.updateRevision === undefined || status.currentRevision === status.updateRevision) &&
        (await this.pods()).length === wanted;
    });
  }

  /** The events of all pods so far, in chronological order. */
  events(): readonly PodEvent[] {
    return this.#cluster.logs.of(this.namespace);
  }

  /** Whether the pod's member has logged a message with this part after `since`. */
  hasLogged(name: string, part: string, since: number): boolean {
    return this.events().some(({ pod, at, text }) => pod === name && at > since && text?.includes(part));
  }

  /** Records that the scene is about to break a pod. */
  markFault(pod: string): void {
    this.#cluster.logs.add(this.namespace, { at: Date.now(), pod, event: "fault" });
  }

  /** Waits for a fresh sample from a leader whose token exceeds `after`. */
  async leader(after = 0): Promise<PodEvent> {
    const now = Date.now();
    return await eventually(
      `a pod leads with a token above ${after}`,
      () => this.events().findLast(({ since = 0, token = 0 }) => since > now && token > after),
    );
  }

  /** Returns the pod with the given name. */
  async pod(name: string): Promise<PodState> {
    const found = (await this.pods()).find((pod) => pod.name === name);
    if (found === undefined) throw new Error(`There is no pod ${name}`);
    return found;
  }

  get #workload(): string {
    const kind = this.#values.workload === "deployment" ? "Deployment" : "StatefulSet";
    return `${PATHS[kind]?.replace("NAMESPACE", this.namespace)}/${this.#values.name}`;
  }

  async #patch(body: Json): Promise<void> {
    await this.#admin.call("PATCH", this.#workload, body);
  }
}

function podState(pod: Json): PodState {
  const { metadata, spec, status } = pod as Record<string, Json>;
  const [container] = (status?.containerStatuses ?? []) as Json[];
  return {
    name: String(metadata?.name),
    node: String(spec?.nodeName),
    ip: String(status?.podIP),
    isReady: container?.ready === true,
    isTerminating: metadata?.deletionTimestamp !== undefined,
    containerId: String(container?.containerID ?? "").replace("containerd://", ""),
  };
}
