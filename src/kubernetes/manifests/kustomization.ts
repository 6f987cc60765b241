/**
 * Generates a base for kustomize. If an overlay renames the Services or Leases, as with `namePrefix`, their names also
 * change in the pods' environment variables and in the Roles.
 *
 * kustomize updates a name wherever a rule matches an object's kind and a field's path, across the whole build. A rule
 * for the `env` of Deployments or the `resourceNames` of Roles would therefore also change the user's own values. So
 * the names are put where only our rules match: variables get them from special keys of a ConfigMap, and our Roles have
 * a made-up kind, which a patch turns into `Role`.
 *
 * @module
 */

import { at, listAt } from "../json.ts";
import { formerLockRoleOf, kindOf, labelsOf, type ManifestOptions } from "./manifest_options.ts";

/** The made-up kind of the Roles whose `resourceNames` kustomize should rename. */
const OWN_ROLE = "DemocracyRole";
/**
 * The made-up kind of the Role for the former lock, by which the old pods of a rollout elect. No rule matches this
 * kind, because the lock must keep the name that the old pods use.
 */
const LOCK_ROLE = "DemocracyFormerLockRole";

const SERVICE = { version: "v1", kind: "Service" };
const ACCOUNT = { version: "v1", kind: "ServiceAccount" };
const LEASE = { group: "coordination.k8s.io", version: "v1", kind: "Lease" };

/** A variable whose value ends in the name of an object. */
interface Reference {
  readonly variable: string;
  /** The key in the ConfigMap, and the variable that holds its value. */
  readonly key: string;
  readonly name: string;
  readonly target: typeof SERVICE;
}

/** Returns the YAML documents of each file of the base, given the manifests as plain objects. */
export function kustomizeBase(
  options: ManifestOptions,
  objects: readonly unknown[],
): Readonly<Record<string, readonly unknown[]>> {
  const references = referencesOf(options);
  const { jobsLease, namespace } = options;
  const resources = {
    "resources.yaml": objects.map((object) => forBase(object, options, references)),
    ...(jobsLease === undefined ? {} : { "jobs-lease.yaml": [localLease(jobsLease, namespace)] }),
  };
  const kustomization = {
    apiVersion: "kustomize.config.k8s.io/v1beta1",
    kind: "Kustomization",
    resources: Object.keys(resources),
    configurations: ["references.yaml"],
    // A generated name changes with the content, so the pods of each revision keep their own values.
    configMapGenerator: [{
      name: configMapOf(options),
      namespace,
      literals: references.map(({ key, name }) => `${key}=${name}`),
      options: { labels: labelsOf(options) },
    }],
    patches: [{
      target: { kind: `(${OWN_ROLE}|${LOCK_ROLE})` },
      patch: JSON.stringify([{ op: "replace", path: "/kind", value: "Role" }]),
    }],
  };
  return { "kustomization.yaml": [kustomization], "references.yaml": [nameReferences(references)], ...resources };
}

function configMapOf({ name }: ManifestOptions): string {
  return `${name}.names`;
}

function referencesOf({ name, service, leaderService, lease, jobsLease, witness }: ManifestOptions): Reference[] {
  // If the Service is not named after the application, the names of the cluster and of the witness's Lease cannot be
  // derived from it. They are then renamed with the ServiceAccount, which always has the application's name.
  const cluster = service === name ? undefined : name;
  const names = [
    ["SERVICE", service, SERVICE],
    ["LEADER_SERVICE", leaderService?.name, SERVICE],
    // If the Lease has the Service's name, kustomize renames it in the Role as if it were the Service. The variable
    // must get the same new name.
    ["LEASE", lease, lease === service ? SERVICE : LEASE],
    ["JOBS_LEASE", jobsLease, LEASE],
    ["CLUSTER", cluster, ACCOUNT],
    ["WITNESS", witness === name ? cluster : undefined, ACCOUNT],
  ] as const;
  return names.flatMap(([setting, name, target]) =>
    name === undefined ? [] : [{ variable: `DEMOCRACY_${setting}`, key: `KUSTOMIZED_${setting}`, name, target }]
  );
}

/**
 * Returns the jobs' Lease as an object that kustomize renames, along with the references to it, but does not output.
 * Applying or pruning a real one could erase the record.
 */
function localLease(name: string, namespace: string | undefined): object {
  const annotations = { "config.kubernetes.io/local-config": "true" };
  return { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name, namespace, annotations } };
}

function nameReferences(references: readonly Reference[]): object {
  // kustomize renames ConfigMaps and Secrets in the `resourceNames` of any Role, but not for our made-up kind. Repeat
  // those two rules, in case an overlay adds such a permission to one of our Roles.
  const usual = ["ConfigMap", "Secret"].map((kind) => ({ version: "v1", kind }));
  const targets = new Set([...references.map(({ target }) => target), ...usual]);
  return {
    nameReference: [...targets].map((target) => ({
      ...target,
      fieldSpecs: [
        ...references.filter((each) => each.target === target)
          .map(({ key }) => ({ kind: "ConfigMap", path: `data/${key}` })),
        { kind: OWN_ROLE, path: "rules/resourceNames" },
      ],
    })),
  };
}

function forBase(object: unknown, options: ManifestOptions, references: readonly Reference[]): unknown {
  const copy = structuredClone(object) as object;
  if (at(copy, "kind") === "Role") {
    return { ...copy, kind: at(copy, "metadata", "name") === formerLockRoleOf(options) ? LOCK_ROLE : OWN_ROLE };
  }
  if (at(copy, "kind") === kindOf(options)) {
    const containers = options.sidecar === undefined ? "containers" : "initContainers";
    const [member] = listAt(copy, "spec", "template", "spec", containers);
    const env = listAt(member, "env").flatMap((variable) => throughConfigMap(variable, options, references));
    Object.assign(member as object, { env });
  }
  return copy;
}

/**
 * If a variable holds an object's name, replaces it with two: a helper that reads the name from the ConfigMap, and the
 * variable itself, whose `value` refers to the helper. The variable does not use `valueFrom` itself, because an overlay
 * that patches its `value` would then leave it with both fields, which is invalid.
 */
function throughConfigMap(variable: unknown, options: ManifestOptions, references: readonly Reference[]): unknown[] {
  const reference = references.find((each) => each.variable === at(variable, "name"));
  if (reference === undefined) return [variable];
  const { key, name } = reference;
  return [
    { name: key, valueFrom: { configMapKeyRef: { name: configMapOf(options), key } } },
    { name: reference.variable, value: `${String(at(variable, "value")).slice(0, -name.length)}$(${key})` },
  ];
}
