/**
 * The control plane: etcd, kube-apiserver, kube-controller-manager and kube-scheduler. It runs in the caller's network
 * namespace.
 *
 * @module
 */

import { dirname } from "node:path";
import { AdminClient, type Json } from "../../../support/kubernetes/admin_client.ts";
import { type Certificates, issue, makeCertificates } from "../../../support/kubernetes/certificates.ts";
import { API_PORT, API_SERVICE, CONTROL, nodeName, SERVICES } from "./addresses.ts";
import { Daemon } from "../../../support/kubernetes/daemon.ts";
import { apiServerFlags, etcdFlags } from "../../../support/kubernetes/server_flags.ts";
import type { Programs } from "../../../support/kubernetes/cluster_programs.ts";

const ETCD = "http://127.0.0.1:2379";
const ETCD_PEERS = "http://127.0.0.1:2380";

/** The time after which pods are evicted from an unreachable node, in ms. Kubernetes defaults to five minutes. */
export const EVICTION_DELAY = 30_000;

/** A running control plane. */
export class Control {
  /** A client with full permissions. */
  readonly admin: AdminClient;
  readonly #folder: string;
  readonly #programs: Programs;
  readonly #certificates: Certificates;
  #apiserver: Daemon | undefined;

  private constructor(folder: string, programs: Programs, certificates: Certificates) {
    this.#folder = folder;
    this.#programs = programs;
    this.#certificates = certificates;
    this.admin = new AdminClient(API_PORT, certificates);
  }

  /** Starts the control plane for the given nodes and waits until the API server responds. */
  static async start(folder: string, programs: Programs, nodes: readonly number[]): Promise<Control> {
    const certificates = await makeCertificates(folder, [CONTROL, API_SERVICE]);
    const control = new Control(folder, programs, certificates);
    new Daemon(folder, "etcd", [programs.etcd, ...etcdFlags(folder, ETCD, ETCD_PEERS), "--unsafe-no-fsync"]);
    await control.startApiServer();
    await control.#startControllers();
    for (const node of nodes) {
      const subject = `/O=system:nodes/CN=system:node:${nodeName(node)}`;
      await issue(folder, { name: nodeName(node), subject, extensions: ["extendedKeyUsage=clientAuth"] });
      await control.#kubeconfig(nodeName(node));
    }
    return control;
  }

  /** Starts or restarts the API server and waits until it responds. */
  async startApiServer(): Promise<void> {
    const { adminCertificate, adminKey } = this.#certificates;
    this.#apiserver = new Daemon(this.#folder, "kube-apiserver", [
      this.#programs["kube-apiserver"],
      ...apiServerFlags({
        etcd: ETCD,
        port: API_PORT,
        folder: this.#folder,
        services: SERVICES,
        certificates: this.#certificates,
      }),
      "--bind-address=0.0.0.0",
      `--advertise-address=${CONTROL}`,
      `--default-unreachable-toleration-seconds=${EVICTION_DELAY / 1000}`,
      "--authorization-mode=Node,RBAC",
      `--kubelet-client-certificate=${adminCertificate}`,
      `--kubelet-client-key=${adminKey}`,
      "--kubelet-preferred-address-types=InternalIP",
    ]);
    await this.#apiserver.until("it is ready", () => this.admin.isReady(), 120_000);
  }

  /** Kills the API server to simulate a machine crash. */
  async stopApiServer(): Promise<void> {
    await this.#apiserver?.kill();
  }

  /** Returns the variables with which `kubectl` acts as the administrator in a namespace. */
  async kubectlEnvironment(namespace: string): Promise<Record<string, string>> {
    return {
      KUBECONFIG: await this.#kubeconfig("admin", namespace),
      KUBECACHEDIR: `${this.#folder}/kubectl`,
      PATH: `${dirname(this.#programs.kubectl)}:${Deno.env.get("PATH")}`,
    };
  }

  async #startControllers(): Promise<void> {
    const subject = {
      "kube-controller-manager": "system:kube-controller-manager",
      "kube-scheduler": "system:kube-scheduler",
    };
    for (const [name, user] of Object.entries(subject)) {
      await issue(this.#folder, { name, subject: `/CN=${user}`, extensions: ["extendedKeyUsage=clientAuth"] });
      await this.#kubeconfig(name);
    }
    new Daemon(this.#folder, "kube-controller-manager", [
      this.#programs["kube-controller-manager"],
      ...this.#controllerFlags("kube-controller-manager"),
      `--root-ca-file=${this.#certificates.ca}`,
      `--service-account-private-key-file=${this.#certificates.tokenKey}`,
      "--use-service-account-credentials=true",
    ]);
    await this.#startScheduler();
  }

  /** Ranks nodes only by how they spread the pods, so that three pods always get three nodes. */
  async #startScheduler(): Promise<void> {
    const enabled = [{ name: "InterPodAffinity" }, { name: "PodTopologySpread" }];
    const config = {
      apiVersion: "kubescheduler.config.k8s.io/v1",
      kind: "KubeSchedulerConfiguration",
      clientConnection: { kubeconfig: `${this.#folder}/kube-scheduler.kubeconfig` },
      profiles: [{ plugins: { score: { disabled: [{ name: "*" }], enabled } } }],
    };
    await Deno.writeTextFile(`${this.#folder}/scheduler.json`, JSON.stringify(config));
    new Daemon(this.#folder, "kube-scheduler", [
      this.#programs["kube-scheduler"],
      `--config=${this.#folder}/scheduler.json`,
      ...this.#controllerFlags("kube-scheduler"),
    ]);
  }

  #controllerFlags(name: string): readonly string[] {
    return [`--kubeconfig=${this.#folder}/${name}.kubeconfig`, "--leader-elect=false", "--secure-port=0"];
  }

  /** Writes a kubeconfig for the client certificate `name`, and returns its path. The file is JSON, which is valid YAML. */
  async #kubeconfig(name: string, namespace?: string): Promise<string> {
    const files = { "client-certificate": `${this.#folder}/${name}.crt`, "client-key": `${this.#folder}/${name}.key` };
    const cluster = { server: `https://${CONTROL}:${API_PORT}`, "certificate-authority": this.#certificates.ca };
    const text: Json = {
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name: "cluster", cluster }],
      users: [{ name, user: files }],
      contexts: [{ name: "context", context: { cluster: "cluster", user: name, namespace } }],
      "current-context": "context",
    };
    const path = `${this.#folder}/${namespace ?? name}.kubeconfig`;
    await Deno.writeTextFile(path, JSON.stringify(text));
    return path;
  }
}
