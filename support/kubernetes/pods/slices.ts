/**
 * The EndpointSlices of the generated Service, as Kubernetes' controller writes them.
 *
 * @module
 */

import type { Json } from "../admin_client.ts";
import type { Pod } from "./pod.ts";

/** Returns the slices by name. Pods that lack the Service's named port are listed too, in a slice without ports. */
export function slicesOf(pods: readonly Pod[]): Record<string, Json> {
  return {
    "app": sliceOf("app", pods.filter(({ template }) => template.port !== undefined)),
    "app-without-ports": sliceOf("app-without-ports", pods.filter(({ template }) => template.port === undefined)),
  };
}

function sliceOf(name: string, pods: readonly Pod[]): Json {
  const port = pods[0]?.template.port;
  return {
    metadata: { name, labels: { "kubernetes.io/service-name": "app" } },
    addressType: "IPv4",
    ports: port === undefined ? [] : [{ name: "election", protocol: "UDP", port }],
    endpoints: pods.map(({ name, uid, ip, placement, isReady, isTerminating }) => ({
      addresses: [ip],
      nodeName: placement.node,
      zone: placement.zone,
      targetRef: { kind: "Pod", name, uid },
      // The Service has `publishNotReadyAddresses`.
      conditions: { ready: true, serving: isReady, terminating: isTerminating },
    })),
  };
}
