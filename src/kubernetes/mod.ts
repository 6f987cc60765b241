/**
 * Kubernetes integration: pod identity, peer discovery, a witness in a Lease, tokens minted by the API server and a
 * Service that reaches the leader. The main entry point does not load this module.
 *
 * @example Configuring a pod from its environment
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { kubernetes } from "@polis/democracy/kubernetes";
 *
 * // The generated manifests set all required variables.
 * function join(): Democracy {
 *   const democracy = new Democracy(kubernetes());
 *   democracy.on("elected", ({ id, token }) => console.log(`${id} leads with token ${token}`));
 *   return democracy;
 * }
 * ```
 *
 * @module
 */

export { dnsPeers, type DnsPeersOptions, type DnsResolver } from "../discovery/dns_peers.ts";
export type { Discovery, DiscoveryContext, DiscoveryUpdate } from "../discovery/discovery.ts";
export type { Fencing, MintRequest } from "../contracts/fencing.ts";
export type { Witness } from "../contracts/witness.ts";
export type { Logger } from "../base/logger.ts";
export type { ApiOptions } from "./api_client.ts";
export type { Including } from "./endpoints.ts";
export { type Environment, podAddress, type PodIdentity, podIdentity } from "./environment.ts";
export { kubernetes, type KubernetesMember, type KubernetesOptions } from "./kubernetes.ts";
export { kubernetesLease, type KubernetesLeaseOptions } from "./lease.ts";
export { endpointsPeers, kubernetesPeers, type ServicePeersOptions } from "./service_peers.ts";
export { kubernetesStore, type KubernetesStoreOptions } from "./store.ts";
