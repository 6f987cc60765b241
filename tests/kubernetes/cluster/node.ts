/**
 * A node: containerd, runc and a kubelet in their own network, mount and PID namespaces. When the init process exits,
 * the kernel kills the other processes and removes their mounts.
 *
 * @module
 */

import { capture } from "../../../support/base/process.ts";
import { CONTROL, DNS_SERVICE, nodeAddress, nodeName, podSubnet } from "./addresses.ts";
import { makeCgroup } from "../../../support/kubernetes/cgroups.ts";
import { Daemon } from "../../../support/kubernetes/daemon.ts";
import { CNI_FOLDER, type Programs } from "../../../support/kubernetes/cluster_programs.ts";

/** The image that holds a pod's namespaces. */
export const PAUSE = "registry.example/pause:1";

/** Options for starting a node. */
export interface NodeOptions {
  /** The node's number, starting at 1. */
  readonly number: number;
  /** The node's network namespace. */
  readonly namespace: string;
  /** The name of its cgroups. */
  readonly cgroup: string;
  /** The control plane's directory, which contains the node's kubeconfig. */
  readonly control: string;
  /** The node's own directory. */
  readonly folder: string;
  readonly programs: Programs;
}

/** A running node. */
export class Node {
  readonly #options: NodeOptions;
  readonly #init: Daemon;
  readonly #socket: string;

  private constructor(options: NodeOptions) {
    this.#options = options;
    this.#socket = socketIn(options.folder);
    this.#init = new Daemon(options.folder, "node", [
      "nsenter",
      `--net=/run/netns/${options.namespace}`,
      ...["unshare", "--mount", "--pid", "--fork", "--kill-child=SIGKILL", "--mount-proc"],
      ...["sh", `${options.folder}/init.sh`],
    ]);
  }

  /** Starts containerd, imports the pause image, and starts the kubelet. */
  static async start(options: NodeOptions, pause: string): Promise<Node> {
    await writeFiles(options);
    await makeCgroup(options.cgroup);
    const node = new Node(options);
    await node.#init.until("containerd answers", async () => (await node.#ctr("version")).ok);
    await node.importImage(pause);
    await Deno.writeTextFile(`${options.folder}/imported`, "");
    return node;
  }

  /** Returns kubelet's directory of pod logs. */
  static logsIn(folder: string): string {
    return `${folder}/pods`;
  }

  /** Imports the image at this path. */
  async importImage(image: string): Promise<void> {
    const { ok, stderr } = await this.#ctr("images", "import", image);
    if (!ok) throw new Error(`${nodeName(this.#options.number)} cannot import ${image}: ${stderr}`);
  }

  /** Kills all processes of a container, as the kernel does when it runs out of memory. */
  async killContainer(id: string): Promise<void> {
    const { ok, stderr } = await this.#ctr("task", "kill", "--all", "--signal", "SIGKILL", id);
    if (!ok) throw new Error(`Cannot kill container ${id}: ${stderr}`);
  }

  /** Runs `ctr` in the node's namespaces. */
  async #ctr(...args: readonly string[]) {
    const first = await firstChild(this.#init.pid);
    if (first === undefined) return { ok: false, stderr: "the node has no process yet" };
    const command = ["ctr", "--address", this.#socket, "--namespace", "k8s.io", ...args];
    return await capture("nsenter", [`--target=${first}`, "--mount", "--pid", "--net", ...command], {
      timeout: 180_000,
    });
  }
}

/** Returns the first child of the daemon, which by now is `unshare`. */
async function firstChild(pid: number): Promise<number | undefined> {
  const text = await Deno.readTextFile(`/proc/${pid}/task/${pid}/children`).catch(() => "");
  return Number(text.split(" ")[0]) || undefined;
}

function socketIn(folder: string): string {
  return `${folder}/containerd.sock`;
}

async function writeFiles(options: NodeOptions): Promise<void> {
  const { folder } = options;
  for (const each of [folder, `${folder}/cni`, Node.logsIn(folder), `${folder}/plugins`]) await Deno.mkdir(each);
  const files = {
    "init.sh": initScript(options),
    "containerd.toml": containerdConfig(folder),
    "kubelet.yaml": JSON.stringify(kubeletConfig(options)),
    "resolv.conf": `nameserver ${CONTROL}\n`,
    "cni/pods.conflist": JSON.stringify(cniConfig(options)),
  };
  for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${folder}/${name}`, text);
}

/**
 * Returns the node's init script. Files that the programs write outside the node's directory must not be visible on the
 * host.
 */
function initScript({ number, control, folder, programs }: NodeOptions): string {
  const kubelet = [
    programs.kubelet,
    `--config=${folder}/kubelet.yaml`,
    `--kubeconfig=${control}/${nodeName(number)}.kubeconfig`,
    `--root-dir=${folder}/kubelet`,
    `--cert-dir=${folder}/pki`,
    `--hostname-override=${nodeName(number)}`,
    `--node-ip=${nodeAddress(number)}`,
  ].join(" ");
  return `set -e
for folder in /run /var/lib /var/log; do mount -t tmpfs tmpfs $folder; done
containerd -c ${folder}/containerd.toml >${folder}/containerd.log 2>&1 &
while [ ! -e ${folder}/imported ]; do sleep 0.2; done
${kubelet} >${folder}/kubelet.log 2>&1 &
wait
`;
}

function containerdConfig(folder: string): string {
  const plugin = 'plugins."io.containerd.grpc.v1.cri"';
  return `version = 2
# A tmpfs, which spares the imports their syncs.
root = "/var/lib/containerd"
state = "/run/containerd/state"
disabled_plugins = [${
    ["snapshotter.v1.btrfs", "snapshotter.v1.zfs", "snapshotter.v1.devmapper", "snapshotter.v1.aufs", "internal.v1.opt"]
      .map((each) => `"io.containerd.${each}"`).join(", ")
  }]
[grpc]
  address = "${socketIn(folder)}"
[${plugin}]
  sandbox_image = "${PAUSE}"
  disable_apparmor = true
  restrict_oom_score_adj = true
  [${plugin}.cni]
    bin_dir = "${CNI_FOLDER}"
    conf_dir = "${folder}/cni"
  [${plugin}.containerd]
    default_runtime_name = "runc"
    [${plugin}.containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      [${plugin}.containerd.runtimes.runc.options]
        SystemdCgroup = false
`;
}

function kubeletConfig({ folder, cgroup, control }: NodeOptions) {
  return {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: `${control}/ca.crt` },
    },
    authorization: { mode: "Webhook" },
    cgroupDriver: "cgroupfs",
    cgroupRoot: `/${cgroup}`,
    cgroupsPerQOS: true,
    enforceNodeAllocatable: [],
    failSwapOn: false,
    failCgroupV1: false,
    makeIPTablesUtilChains: false,
    clusterDNS: [DNS_SERVICE],
    clusterDomain: "cluster.local",
    containerRuntimeEndpoint: `unix://${socketIn(folder)}`,
    evictionHard: { "memory.available": "50Mi", "nodefs.available": "1%", "imagefs.available": "1%" },
    imageGCHighThresholdPercent: 100,
    resolvConf: `${folder}/resolv.conf`,
    volumePluginDir: `${folder}/plugins`,
    podLogsDir: Node.logsIn(folder),
    localStorageCapacityIsolation: false,
    // Pick up changes to Secrets within seconds instead of once a minute.
    syncFrequency: "3s",
    featureGates: { KubeletInUserNamespace: true },
  };
}

function cniConfig({ number, folder }: NodeOptions) {
  const ipam = {
    type: "host-local",
    ranges: [[{ subnet: podSubnet(number) }]],
    routes: [{ dst: "0.0.0.0/0" }],
    dataDir: `${folder}/addresses`,
  };
  return {
    cniVersion: "0.4.0",
    name: "pods",
    plugins: [{ type: "bridge", bridge: "cni0", isGateway: true, ipMasq: false, ipam }],
  };
}
