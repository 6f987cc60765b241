/**
 * The cluster's addresses inside its network namespaces.
 *
 * @module
 */

/** The address of the control plane, which is also the nodes' router. */
export const CONTROL = "10.0.0.1";
/** The port of the API server. */
export const API_PORT = 6443;
/** The ClusterIP range. */
export const SERVICES = "10.96.0.0/16";
/** The ClusterIP of the `kubernetes` Service. */
export const API_SERVICE = "10.96.0.1";
/** The ClusterIP of the DNS Service. */
export const DNS_SERVICE = "10.96.0.10";

/** A node's own address; nodes are numbered from 1. */
export function nodeAddress(node: number): string {
  return `10.0.0.${10 + node}`;
}

/** Returns a node's pod subnet. */
export function podSubnet(node: number): string {
  return `10.244.${node}.0/24`;
}

/** Returns the address of a node's bridge, the first in its pod subnet. */
export function podGateway(node: number): string {
  return `10.244.${node}.1`;
}

/** A node's name in the cluster. */
export function nodeName(node: number): string {
  return `node${node}`;
}
