/**
 * Generates the Kubernetes objects that an application with an election needs. The classes of `kubernetes-models` build
 * and validate them. That package is an optional dependency, because it is larger than all others together, and only
 * `democracy manifests` loads this module.
 *
 * @module
 */

import { Deployment } from "kubernetes-models/apps/v1/Deployment";
import { StatefulSet } from "kubernetes-models/apps/v1/StatefulSet";
import { HorizontalPodAutoscaler } from "kubernetes-models/autoscaling/v2/HorizontalPodAutoscaler";
import { Lease } from "kubernetes-models/coordination.k8s.io/v1/Lease";
import { NetworkPolicy } from "kubernetes-models/networking.k8s.io/v1/NetworkPolicy";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1/PodDisruptionBudget";
import { Role } from "kubernetes-models/rbac.authorization.k8s.io/v1/Role";
import { RoleBinding } from "kubernetes-models/rbac.authorization.k8s.io/v1/RoleBinding";
import { Service } from "kubernetes-models/v1/Service";
import { ServiceAccount } from "kubernetes-models/v1/ServiceAccount";
import { CLUSTER_SIZE } from "../labels.ts";
import { formerLockRoleOf, kindOf, labelsOf, type ManifestOptions, usesApi } from "./manifest_options.ts";
import { isToldByService, podTemplate } from "./pod_template.ts";

/** A Kubernetes object that can validate itself. */
export interface Manifest {
  readonly kind: string;
  /** Throws if the object does not match its schema. */
  validate(): void;
  toJSON(): unknown;
}

/** A Role rule. */
interface Rule {
  readonly apiGroups: string[];
  readonly resources: string[];
  readonly resourceNames?: string[];
  readonly verbs: string[];
}

const API_RESOURCES = {
  lease: { apiGroups: ["coordination.k8s.io"], resources: ["leases"] },
  endpoints: { apiGroups: [""], resources: ["endpoints"] },
  slice: { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"] },
  /** OpenShift asks for this right before it lets a slice hold an address of the pods' network. */
  podAddresses: { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices/restricted"] },
  service: { apiGroups: [""], resources: ["services"] },
};
const READ_AND_WRITE = ["get", "create", "update"];

/**
 * With a witness, the share of the pods that a rollout adds or a drain evicts at once. Kubernetes rounds it up, so it
 * is at least one pod.
 */
const AT_ONCE = "25%";
/** The autoscaler's target, in percent of the requested CPU. */
const CPU_TARGET = 80;

/**
 * The annotations of an object that the old pods need in the rollout that drops it from the manifests. Without them,
 * Helm, Flux and Argo CD delete the object as that rollout begins. Only Argo CD can delete it afterwards instead.
 */
const OUTLIVES_ROLLOUT = {
  "helm.sh/resource-policy": "keep",
  "kustomize.toolkit.fluxcd.io/prune": "disabled",
  "argocd.argoproj.io/sync-options": "PruneLast=true",
};

/** Returns all objects in apply order. Throws if one does not match its schema. */
export function manifests(options: ManifestOptions): readonly Manifest[] {
  const rules = rulesFor(options);
  const objects: readonly Manifest[] = [
    new ServiceAccount({ metadata: metadataOf(options), automountServiceAccountToken: usesApi(options) }),
    ...(rules.length === 0 ? [] : roleAndBinding(options, rules)),
    ...formerLockRights(options),
    ...(options.lease === undefined ? [] : [lease(options, options.lease)]),
    headlessService(options),
    ...leaderServiceAndRights(options),
    workload(options),
    ...(options.maxReplicas === undefined ? [] : [autoscaler(options, options.maxReplicas)]),
    disruptionBudget(options),
    ...(options.networkPolicy === "none" ? [] : [networkPolicy(options)]),
  ];
  for (const object of objects) object.validate();
  return objects;
}

function selectorOf(options: ManifestOptions): { matchLabels: Record<string, string> } {
  return { matchLabels: labelsOf(options) };
}

/** Metadata common to all objects. `name` defaults to the application's name. */
interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly labels: Record<string, string>;
  readonly annotations?: Record<string, string>;
}

function metadataOf(options: ManifestOptions, name = options.name): Metadata {
  const { namespace } = options;
  return { name, ...(namespace === undefined ? {} : { namespace }), labels: labelsOf(options) };
}

/** Returns the least-privilege rules. */
function rulesFor({ discovery, lease, witness, jobsLease, service }: ManifestOptions): readonly Rule[] {
  const follow = ["list", "watch"];
  const rules: Rule[] = [];
  if (discovery === "api") {
    rules.push({ ...API_RESOURCES.slice, verbs: follow });
  }
  if (discovery === "endpoints") {
    rules.push({ ...API_RESOURCES.endpoints, resourceNames: [service], verbs: follow });
  }
  const resourceNames = [...new Set([lease, witness, jobsLease])].filter((each) => each !== undefined);
  if (resourceNames.length > 0) {
    rules.push({ ...API_RESOURCES.lease, resourceNames, verbs: READ_AND_WRITE });
  }
  return rules;
}

/**
 * Grants access to the lock of the old pods in a rollout. It gets its own Role, because it can be in another namespace.
 */
function formerLockRights(options: ManifestOptions): readonly Manifest[] {
  const { formerLock: lock } = options;
  if (lock === undefined) return [];
  const metadata = metadataOf(
    { ...options, namespace: lock.namespace ?? options.namespace },
    formerLockRoleOf(options),
  );
  const rule = { ...API_RESOURCES[lock.kind], resourceNames: [lock.name], verbs: READ_AND_WRITE };
  return roleAndBinding(options, [rule], { ...metadata, annotations: OUTLIVES_ROLLOUT });
}

function roleAndBinding(
  options: ManifestOptions,
  rules: readonly Rule[],
  metadata = metadataOf(options),
): readonly Manifest[] {
  const { name, namespace } = options;
  // The namespace defaults to that of the RoleBinding.
  const account = { kind: "ServiceAccount", name, ...(namespace === undefined ? {} : { namespace }) };
  return [
    new Role({ metadata, rules: [...rules] }),
    new RoleBinding({
      metadata,
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: metadata.name },
      subjects: [account],
    }),
  ];
}

/**
 * Returns an empty Lease for the fencing tokens. The pods could create it themselves, but as a manifest it is renamed
 * by kustomize and removed by `kubectl delete -f`.
 */
function lease(options: ManifestOptions, name: string): Manifest {
  return new Lease({ metadata: metadataOf(options, name) });
}

function headlessService(options: ManifestOptions): Manifest {
  const metadata = metadataOf(options, options.service);
  const size = isToldByService(options) ? { [CLUSTER_SIZE]: String(options.replicas) } : {};
  return new Service({
    metadata: { ...metadata, labels: { ...metadata.labels, ...size } },
    spec: {
      // Members talk from pod to pod. Behind a ClusterIP, stale connection-tracking entries can swallow UDP.
      clusterIP: "None",
      // Unready and terminating pods still vote.
      publishNotReadyAddresses: true,
      selector: labelsOf(options),
      ports: [{ name: "election", port: options.port, protocol: "UDP", targetPort: "election" }],
    },
  });
}

/**
 * Returns the Service that reaches only the leader, with its Role and RoleBinding. The Service has no selector, because
 * the leader writes its EndpointSlice. The slice is not among the manifests, because each apply would overwrite it. The
 * Role is separate from the main one, because a namespace's administrator may not be allowed to grant it.
 */
function leaderServiceAndRights(options: ManifestOptions): readonly Manifest[] {
  if (options.leaderService === undefined) return [];
  const { name, port } = options.leaderService;
  const rules = [
    { ...API_RESOURCES.slice, resourceNames: [name], verbs: ["get", "create", "patch", "update"] },
    { ...API_RESOURCES.service, resourceNames: [name], verbs: ["get"] },
    ...options.openshift ? [{ ...API_RESOURCES.podAddresses, resourceNames: [name], verbs: ["create"] }] : [],
  ];
  return [
    new Service({
      metadata: metadataOf(options, name),
      spec: { ports: [{ name: "leader", port, protocol: "TCP", targetPort: port }] },
    }),
    ...roleAndBinding(options, rules, metadataOf(options, `${options.name}.leader-service`)),
  ];
}

/**
 * Returns how many seconds a pod must be ready before the next is replaced. A pod is ready once the leader and a quorum
 * acknowledge it. Other members may learn of it later, especially through DNS.
 */
function settlingOf({ discovery }: ManifestOptions): number {
  return discovery === "dns" ? 10 : 2;
}

function workload(options: ManifestOptions): Manifest {
  const template = podTemplate(options, labelsOf(options));
  // With an autoscaler, leave out `replicas`, or each apply would reset the number that the autoscaler has chosen.
  const size = options.maxReplicas === undefined ? { replicas: options.replicas } : {};
  // With fixed voters, `maxSurge: 100%` would leave the old pods without a majority of their own.
  const maxSurge = options.witness === undefined ? 1 : AT_ONCE;
  if (options.workload === "deployment") {
    return new Deployment({
      metadata: metadataOf(options),
      spec: {
        ...size,
        minReadySeconds: settlingOf(options),
        selector: selectorOf(options),
        strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge, maxUnavailable: 0 } },
        template,
      },
    });
  }
  return new StatefulSet({
    metadata: metadataOf(options),
    spec: {
      ...size,
      minReadySeconds: settlingOf(options),
      serviceName: options.service,
      selector: selectorOf(options),
      // "OrderedReady" would deadlock: it creates no pod until the lower ones are ready, which takes a quorum.
      podManagementPolicy: "Parallel",
      updateStrategy: { type: options.updateStrategy === "rolling" ? "RollingUpdate" : "OnDelete" },
      template,
    },
  });
}

function autoscaler(options: ManifestOptions, maxReplicas: number): Manifest {
  const target = { type: "Utilization", averageUtilization: CPU_TARGET };
  return new HorizontalPodAutoscaler({
    metadata: metadataOf(options),
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: kindOf(options), name: options.name },
      minReplicas: options.replicas,
      maxReplicas,
      metrics: [{ type: "Resource", resource: { name: "cpu", target } }],
    },
  });
}

/**
 * Limits evictions. Fixed voters are evicted one at a time to preserve the majority, and that includes unready pods,
 * which may still vote. With a witness, the members replace an evicted voter before it ends, so the budget only has to
 * leave some pods running that can take over.
 */
function disruptionBudget(options: ManifestOptions): Manifest {
  const limit = options.witness === undefined
    ? { maxUnavailable: 1 }
    : { maxUnavailable: AT_ONCE, unhealthyPodEvictionPolicy: "AlwaysAllow" as const };
  return new PodDisruptionBudget({ metadata: metadataOf(options), spec: { ...limit, selector: selectorOf(options) } });
}

/**
 * Admits election traffic among the application's pods. Once a policy selects a pod, all traffic in that direction is
 * denied unless some policy allows it. So in a namespace without other policies, this one must also allow TCP, or it
 * would cut off the application. In a default-deny namespace it must not, because no other policy could take that back.
 */
function networkPolicy(options: ManifestOptions): Manifest {
  const members = [{ podSelector: selectorOf(options) }];
  const ports = [{ protocol: "UDP" as const, port: options.port }];
  const anyTcp = options.networkPolicy === "open-namespace" ? [{ ports: [{ protocol: "TCP" as const }] }] : [];
  return new NetworkPolicy({
    metadata: metadataOf(options),
    spec: {
      podSelector: selectorOf(options),
      ingress: [{ from: members, ports }, ...anyTcp],
      ...(options.networkPolicy === "default-deny-all"
        ? { policyTypes: ["Ingress", "Egress"], egress: [{ to: members, ports }] }
        : { policyTypes: ["Ingress"] }),
    },
  });
}
