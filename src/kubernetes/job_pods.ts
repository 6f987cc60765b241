/**
 * Tells the pods of Jobs from the members. A Service selects both if they share their labels, as in many Helm charts.
 *
 * A missing port alone does not tell, because members lack it too: in a rollout that adds or renames the port, or in a
 * second workload. One of them may lead. A slice does not name a pod's owner, so the pod's name has to.
 *
 * @module
 */

import type { Found } from "./endpoints.ts";

/** The five random characters that end the name of a pod, unless it belongs to a StatefulSet. */
const RANDOM_SUFFIX = /-[bcdfghjklmnpqrstvwxz24-9]{5}$/u;
/** The end of the name of a Deployment's ReplicaSet: a number, with one of these characters for each digit. */
const TEMPLATE_HASH = /-[4-9bcdf]{4,10}$/u;
/** The number by which a DeploymentConfig counts its rollouts. A CronJob's time has more digits. */
const REVISION = /-\d{1,4}$/u;
/** Kubernetes cuts the owner's name to keep a pod's this short, so the hash may be missing. */
const LONGEST_NAME = 63;

/** Returns the peers that lack the election's port while others have it, and are named like the pods of a Job. */
export function jobPodsAmong(peers: readonly string[], { withPort, names }: Found): readonly string[] {
  // The pods of a DaemonSet or of OpenShift's DeploymentConfig are named like a Job's, and a rollout may add the port.
  const workloadOf = (peer: string): string | undefined => ownerOf(names.get(peer))?.replace(REVISION, "");
  const workloads = new Set(peers.filter((peer) => withPort.has(peer)).map(workloadOf));
  if (workloads.size === 0) return [];
  return peers.filter((peer) => {
    const workload = workloadOf(peer);
    return workload !== undefined && !workloads.has(workload) && !isOfDeployment(names.get(peer));
  });
}

/** Whether a pod is named like a Deployment's. */
export function isOfDeployment(pod: string | undefined): boolean {
  return TEMPLATE_HASH.test(ownerOf(pod) ?? "");
}

/** Returns the name from which a pod's was generated, or undefined if that is unknown. */
function ownerOf(pod = ""): string | undefined {
  return pod.length < LONGEST_NAME && RANDOM_SUFFIX.test(pod) ? pod.replace(RANDOM_SUFFIX, "") : undefined;
}
