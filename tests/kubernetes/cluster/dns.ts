/**
 * The cluster's DNS: CoreDNS with the `kubernetes` plugin. It caches answers for 30 s, as in kubeadm's configuration.
 *
 * @module
 */

import { Daemon } from "../../../support/kubernetes/daemon.ts";
import type { Programs } from "../../../support/kubernetes/cluster_programs.ts";

const READY = "http://127.0.0.1:8181/ready";

/** Starts CoreDNS on port 53 in the caller's network namespace and waits until it has synced with the cluster. */
export async function startDns(folder: string, programs: Programs): Promise<void> {
  await Deno.writeTextFile(
    `${folder}/Corefile`,
    `.:53 {
  errors
  ready
  kubernetes cluster.local {
    kubeconfig ${folder}/kube-controller-manager.kubeconfig
    ttl 30
  }
  cache 30
}
`,
  );
  const dns = new Daemon(folder, "coredns", [programs.coredns, "-conf", `${folder}/Corefile`]);
  await dns.until("it is ready", isReady);
}

async function isReady(): Promise<boolean> {
  try {
    const response = await fetch(READY);
    await response.body?.cancel();
    return response.ok;
  } catch {
    return false;
  }
}
