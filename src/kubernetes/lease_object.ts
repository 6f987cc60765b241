/**
 * Reads and replaces one Lease (coordination.k8s.io/v1), with rights on its name only.
 *
 * @module
 */

import type { ApiClient } from "./api_client.ts";
import { hasStatus } from "./api_error.ts";
import { type JsonObject, objectAt } from "./json.ts";

/** The fields of a Lease to set. All others stay as they are. */
export interface LeaseChange {
  /** `undefined` deletes one. */
  readonly annotations: Readonly<Record<string, string | undefined>>;
  readonly spec?: JsonObject;
}

/** One Lease on the API server. */
export class LeaseObject {
  readonly #client: ApiClient;
  readonly #name: string;
  readonly #path: string;

  constructor(client: ApiClient, namespace: string, name: string) {
    this.#client = client;
    this.#name = name;
    this.#path = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${name}`;
  }

  /** Returns the Lease, if it exists. A GET without a resource version is linearizable: no cache answers it. */
  async read(signal: AbortSignal): Promise<JsonObject | undefined> {
    try {
      return await this.#client.request({ path: this.#path, signal });
    } catch (error) {
      // A proxy's 404 says nothing about the Lease.
      if (hasStatus(error, 404) && error.reason === "NotFound") return undefined;
      throw error;
    }
  }

  /**
   * Changes and returns the Lease if it is still `before`. Otherwise throws an error for which {@linkcode isConflict} holds.
   * The resource version makes the write a compare-and-swap. The uid makes it fail if the Lease was deleted, which the
   * server would otherwise create again.
   */
  async replace(
    before: JsonObject | undefined,
    change: LeaseChange,
    signal: AbortSignal,
  ): Promise<JsonObject> {
    // PUT also creates a missing Lease. Unlike POST, it has the name in its path, so a Role can restrict it by name.
    return await this.#client.request({ method: "PUT", path: this.#path, body: this.#changed(before, change), signal });
  }

  /** Throws the error that creating the Lease would meet, if any. The server stores nothing. */
  async rehearseCreation(signal: AbortSignal): Promise<void> {
    const body = this.#changed(undefined, { annotations: {} });
    await this.#client.request({ method: "PUT", path: this.#path, query: { dryRun: "All" }, body, signal });
  }

  #changed(before: JsonObject | undefined, { annotations, spec }: LeaseChange): JsonObject {
    const metadata = { name: this.#name, ...objectAt(before, "metadata") };
    return {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { ...metadata, annotations: { ...objectAt(metadata, "annotations"), ...annotations } },
      spec: { ...objectAt(before, "spec"), ...spec },
    };
  }
}

/**
 * Whether the Lease changed between the read and the write. If it was created meanwhile, the server takes the write for
 * an update that lacks its resource version.
 */
export function isConflict(error: unknown): boolean {
  return hasStatus(error, 409) || (hasStatus(error, 422) && error.message.includes("metadata.resourceVersion"));
}

/** Says how to grant the rights on one object. */
export function remedyFor(name: string, resource: "leases" | "endpoints" = "leases"): string {
  const group = resource === "leases" ? "coordination.k8s.io" : "";
  return `bind the pods' service account to a Role with the rule { apiGroups: ["${group}"], ` +
    `resources: ["${resource}"], resourceNames: ["${name}"], verbs: ["get", "create", "update"] }, as "democracy manifests" does`;
}
