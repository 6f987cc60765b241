/**
 * kube-proxy in the caller's network namespace, which can then reach Services by their ClusterIPs.
 *
 * @module
 */

import { capture, mustRun } from "../../../support/base/process.ts";
import { Daemon } from "../../../support/kubernetes/daemon.ts";
import { CONTROL, nodeName, SERVICES } from "./addresses.ts";
import type { KubernetesCluster } from "./cluster.ts";

/** Runs `use` beside kube-proxy, and then removes its rules. `folder` gets the log. */
export async function withKubeProxy(
  cluster: KubernetesCluster,
  folder: string,
  use: () => Promise<void>,
): Promise<void> {
  const { KUBECONFIG } = await cluster.control.kubectlEnvironment("kube-system");
  // The kernel wants a route before it applies the rules.
  await mustRun("ip", ["route", "replace", SERVICES, "dev", "br0"]);
  const proxy = new Daemon(folder, "kube-proxy", [
    cluster.programs["kube-proxy"],
    `--kubeconfig=${KUBECONFIG}`,
    "--proxy-mode=nftables",
    // It does not start without a Node of its name.
    `--hostname-override=${nodeName(1)}`,
    `--bind-address=${CONTROL}`,
    "--healthz-bind-address=127.0.0.1:10256",
    // These leave the machine's own settings alone.
    "--conntrack-max-per-core=0",
    "--conntrack-tcp-timeout-established=0",
    "--conntrack-tcp-timeout-close-wait=0",
    "--oom-score-adj=0",
  ]);
  try {
    await proxy.until("it has written its rules", async () => (await nft("list", "map", "service-ips")).ok);
    await use();
  } finally {
    await proxy.kill();
    await nft("delete", "table");
  }
}

function nft(verb: string, kind: string, ...name: readonly string[]) {
  return capture("nft", [verb, kind, "ip", "kube-proxy", ...name]);
}
