/**
 * Disruptions of a running application.
 *
 * @module
 */

import { assert, assertEquals, assertRejects } from "@std/assert";
import { sleep } from "../../../support/harness/waiting.ts";
import type { Application, PodState } from "./application.ts";
import type { KubernetesCluster } from "./cluster.ts";
import { EVICTION_DELAY } from "./control.ts";
import { eventually } from "./eventually.ts";
import { PAUSE } from "./node.ts";
import { TIMEOUT } from "./timing.ts";

/** Replaces every pod in turn. */
export async function restart(app: Application): Promise<void> {
  const { token } = await app.leader();
  await app.restart();
  await app.leader(token);
}

/** Deletes the leader's pod. */
export async function deleteLeader(app: Application): Promise<void> {
  const { pod, token } = await app.leader();
  const old = await app.pod(pod);
  await app.deletePod(pod);
  await app.leader(token);
  await replaced(app, old);
}

/** Kills the leader's container. */
export async function killLeader(app: Application, cluster: KubernetesCluster): Promise<void> {
  const { pod, token } = await app.leader();
  const old = await app.pod(pod);
  app.markFault(pod);
  await cluster.node(old.node).node.killContainer(old.containerId);
  await app.leader(token);
  await replaced(app, old);
}

/** Evicts the leader, and expects the budget to protect the other pods meanwhile. */
export async function evictLeader(app: Application): Promise<void> {
  const { pod, token } = await app.leader();
  const old = await app.pod(pod);
  const other = pod === "app-0" ? "app-1" : "app-0";
  // The budget's status lags behind the pods.
  await eventually(`the budget allows the eviction of ${pod}`, async () => await app.evict(pod) === 201);
  const status = await app.evict(other, { dryRun: ["All"] });
  const ready = (await app.pods()).filter(({ isReady, isTerminating }) => isReady && !isTerminating);
  const isNeeded = ready.length < 3 && ready.some(({ name }) => name === other);
  assert(status === 429 || !isNeeded, `the budget should refuse to evict ${other} too, but the status is ${status}`);
  await app.leader(token);
  await replaced(app, old);
}

async function replaced(app: Application, old: PodState): Promise<void> {
  await eventually(`${old.name} is ready in a new container`, async () => {
    const { containerId, isReady } = await app.pod(old.name);
    return isReady && containerId !== old.containerId;
  });
}

/** Scales to five pods and back. */
export async function scale(app: Application): Promise<void> {
  await app.scale(5);
  await app.settled();
  await app.scale(3);
}

/** Applies the manifests for five pods, then for three. */
export async function resize(app: Application): Promise<void> {
  await app.apply({ replicas: 5 });
  await app.settled();
  await app.apply({ replicas: 3 });
}

/** Applies the manifests under a quota that exactly fits three pods. */
export async function applyUnderQuota(app: Application): Promise<void> {
  const hard = { "requests.cpu": "150m", "requests.memory": "384Mi", "limits.cpu": "3", "limits.memory": "768Mi" };
  await app.put({ apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "quota" }, spec: { hard } });
  await app.shell("kubectl wait quota/quota --for=jsonpath='{.status.used}' --timeout=5m");
  await app.apply();
  const addPod = (securityContext: object) => {
    const spec = { serviceAccountName: "app", containers: [{ name: "idle", image: PAUSE, securityContext }] };
    return app.put({ apiVersion: "v1", kind: "Pod", metadata: { name: "idle" }, spec });
  };
  const restricted = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: { type: "RuntimeDefault" },
  };
  await app.settled();
  await assertRejects(() => addPod({}), Error, "violates PodSecurity", "the namespace should be restricted");
  await assertRejects(() => addPod(restricted), Error, "failed quota", "the quota should be enforced");
}

/** Cuts off the leader's node until another pod leads and `meanwhile` is done. */
export async function cutOffLeader(
  app: Application,
  cluster: KubernetesCluster,
  meanwhile?: (pod: string) => Promise<unknown>,
): Promise<void> {
  const { pod, token } = await app.leader();
  const { number } = cluster.node((await app.pod(pod)).node);
  app.markFault(pod);
  const since = Date.now();
  await cluster.network.cut([number]);
  try {
    await app.leader(token);
    await eventually(`${pod} loses its peers`, () => app.hasLogged(pod, "is gone", since));
    await meanwhile?.(pod);
  } finally {
    await cluster.network.heal([number]);
  }
  await eventually(`${pod} finds its peers again`, () => app.hasLogged(pod, "has joined", since));
}

/**
 * Disconnects the leader's node until its pod is evicted. A StatefulSet replaces the pod only after the node returns.
 */
export async function loseNode(app: Application, cluster: KubernetesCluster): Promise<void> {
  await cutOffLeader(app, cluster, async (pod) => {
    await eventually(`${pod} is Terminating`, async () => (await app.pod(pod)).isTerminating);
    await sleep(40_000 + 6 * TIMEOUT);
    assert((await app.pod(pod)).isTerminating, `${pod} should stay Terminating beyond its grace period`);
  });
}

/** Separates the leader and one follower from the rest, for longer than Kubernetes waits before it evicts pods. */
export async function cutOffMajority(app: Application, cluster: KubernetesCluster): Promise<void> {
  const { pod } = await app.leader();
  const pods = await app.pods();
  const stays = pods.find(({ name }) => name !== pod);
  const nodes = pods.filter((each) => each !== stays).map(({ node }) => cluster.node(node).number);
  await cluster.network.cut(nodes);
  try {
    await eventually(
      "both nodes are marked unreachable",
      async () => (await cluster.taints()).filter((effect) => effect === "NoExecute").length === 2,
    );
    await sleep(EVICTION_DELAY + 5 * TIMEOUT);
    assertEquals((await app.pods()).length, 3, "the Deployment should not replace pods that may still vote");
  } finally {
    await cluster.network.heal(nodes);
  }
}

/** Stops the API server for a minute. */
export async function stopApiServer(_: Application, cluster: KubernetesCluster): Promise<void> {
  await cluster.control.stopApiServer();
  await sleep(60_000);
  await cluster.control.startApiServer();
  // The members list their peers again within five seconds.
  await sleep(5000);
}
