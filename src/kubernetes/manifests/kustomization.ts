/**
 * A base for kustomize.
 *
 * @module
 */

import { kindOf, type ManifestOptions } from "./manifest_options.ts";

/** Returns a kustomization for the given resource and configuration files. */
export function kustomization(resources: readonly string[], configurations: readonly string[]): object {
  return { apiVersion: "kustomize.config.k8s.io/v1beta1", kind: "Kustomization", resources, configurations };
}

/**
 * Returns the jobs' Lease as an object that kustomize renames, along with the references to it, but does not output.
 * Applying or pruning a real one could erase the record.
 */
export function localLease(name: string, namespace: string | undefined): object {
  const annotations = { "config.kubernetes.io/local-config": "true" };
  return { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name, namespace, annotations } };
}

/**
 * Tells kustomize that the Service and Lease names also appear in the pods' environment and in the Role. Otherwise a
 * name prefix would leave the pods pointing at a nonexistent Service.
 */
export function nameReferences(options: ManifestOptions): object {
  const { sidecar, lease, jobsLease } = options;
  const kind = kindOf(options);
  const containers = sidecar === undefined ? "containers" : "initContainers";
  const variables = { kind, path: `spec/template/spec/${containers}/env/value` };
  const fieldSpecs = [variables, { kind: "Role", path: "rules/resourceNames" }];
  return {
    nameReference: [
      { kind: "Service", version: "v1", fieldSpecs },
      ...((lease ?? jobsLease) === undefined ? [] : [{
        kind: "Lease",
        group: "coordination.k8s.io",
        version: "v1",
        fieldSpecs,
      }]),
    ],
  };
}
