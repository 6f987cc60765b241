/**
 * Kubernetes manifests for an application with an election.
 *
 * They are built with `kubernetes-models`, whose classes are generated from the Kubernetes OpenAPI schema and validate
 * each object. Only `democracy manifests` loads this module. `kubernetes-models` is an optional peer dependency on npm
 * because it adds 31 packages and 32 MB, while everything else needs 8 packages and 9 MB.
 *
 * @module
 */

export { kustomization, localLease, nameReferences } from "./kustomization.ts";
export type { ManifestOptions } from "./manifest_options.ts";
export { type Manifest, manifests } from "./manifests.ts";
