/**
 * A Lease as the store of jobs, for members without a witness.
 *
 * @module
 */

import { Checks } from "../base/checks.ts";
import type { Witness } from "../contracts/witness.ts";
import { API_OPTIONS, ApiClient, type ApiOptions } from "./api_client.ts";
import { checkName, environment, textOf } from "./environment.ts";
import { jobsLeaseIn, jobsLeaseOf } from "./jobs_lease.ts";
import { LeaseStore } from "./lease_store.ts";

/** Options for {@linkcode kubernetesStore}. All can be omitted in a pod of the generated manifests. */
export interface KubernetesStoreOptions extends ApiOptions {
  /**
   * The Lease's name.
   *
   * @default `DEMOCRACY_JOBS_LEASE`, or `DEMOCRACY_SERVICE` followed by `.jobs`
   */
  readonly name?: string;
  /**
   * The Lease's namespace.
   *
   * @default `POD_NAMESPACE`
   */
  readonly namespace?: string;
}

const KUBERNETES_STORE_OPTIONS = ["name", "namespace", ...API_OPTIONS];

/**
 * Records jobs in a Lease, for a cluster with fixed voters. A member with `kubernetes({ witness: true })` needs no
 * store. The first job creates the Lease. The pods need `get`, `create` and `update` on its name, which `democracy
 * manifests --jobs-lease` grants. Create one store for all jobs of a process, so that their writes are batched.
 *
 * @param options The Lease and how to reach the API server.
 * @returns A value for the option `store` of `runOnce` and `schedule`.
 * @throws {TypeError} If an option is invalid, or is missing from both the options and the environment.
 *
 * @example Inside a pod, all options are optional
 * ```ts
 * import { kubernetesStore } from "@polis/democracy/kubernetes";
 *
 * const store = kubernetesStore({ name: "app.jobs", namespace: "shop", server: "https://10.96.0.1:443" });
 * ```
 */
export function kubernetesStore(options: KubernetesStoreOptions = {}): Witness {
  new Checks("keep jobs on a Lease").known(options, KUBERNETES_STORE_OPTIONS);
  const client = new ApiClient(options);
  const variables = options.environment ?? environment();
  const service = textOf(variables, "DEMOCRACY_SERVICE");
  const name = options.name ?? jobsLeaseIn(variables) ?? (service === undefined ? undefined : jobsLeaseOf(service));
  if (name === undefined) {
    throw new TypeError('Cannot name the jobs\' Lease: set "name", DEMOCRACY_JOBS_LEASE or DEMOCRACY_SERVICE');
  }
  const namespace = options.namespace ?? textOf(variables, "POD_NAMESPACE");
  if (namespace === undefined) {
    throw new TypeError('Cannot find the jobs\' Lease: set "namespace", or POD_NAMESPACE from the downward API');
  }
  return new LeaseStore(client, checkName("namespace", namespace), checkName("name", name));
}
