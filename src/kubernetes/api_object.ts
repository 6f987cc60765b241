/**
 * Reads and writes one named object on the API server. Every request names the object in its path, so a Role that is
 * restricted to that name suffices.
 *
 * @module
 */

import type { ApiClient } from "./api_client.ts";
import { hasStatus } from "./api_error.ts";
import type { JsonObject } from "./json.ts";

const OBJECT_KINDS = {
  lease: { kind: "Lease", root: "apis", apiVersion: "coordination.k8s.io/v1", resource: "leases" },
  endpoints: { kind: "Endpoints", root: "api", apiVersion: "v1", resource: "endpoints" },
} as const;

type ObjectKind = keyof typeof OBJECT_KINDS;

/** One Lease or Endpoints object. Its methods throw the client's errors. */
export class ApiObject {
  readonly name: string;
  /** The fields that tell the server the object's kind. Every written body needs them. */
  readonly typeMeta: { readonly apiVersion: string; readonly kind: string };
  readonly #client: Pick<ApiClient, "request">;
  readonly #path: string;

  constructor(client: Pick<ApiClient, "request">, objectKind: ObjectKind, namespace: string, name: string) {
    const { kind, root, apiVersion, resource } = OBJECT_KINDS[objectKind];
    this.name = name;
    this.typeMeta = { apiVersion, kind };
    this.#client = client;
    this.#path = `/${root}/${apiVersion}/namespaces/${namespace}/${resource}/${name}`;
  }

  /** Returns the object, if it exists. A GET without a resource version is linearizable: no cache answers it. */
  async read(signal: AbortSignal): Promise<JsonObject | undefined> {
    try {
      return await this.#client.request({ path: this.#path, signal });
    } catch (error) {
      // A proxy's 404 says nothing about the object.
      if (hasStatus(error, 404) && error.reason === "NotFound") return undefined;
      throw error;
    }
  }

  /**
   * Writes the object and returns it as stored. The resource version in `body` makes the write a compare-and-swap: if
   * the object has another version, this throws an error for which {@linkcode isConflict} holds.
   */
  write(body: JsonObject, signal: AbortSignal): Promise<JsonObject> {
    // PUT also creates a missing object. Unlike POST, it has the name in its path, so a Role can restrict it by name.
    return this.#client.request({ method: "PUT", path: this.#path, body, signal });
  }

  /** Makes a dry run of writing `body`: throws the error that the write would get, if any, and stores nothing. */
  async rehearse(body: JsonObject, signal: AbortSignal): Promise<void> {
    await this.#client.request({ method: "PUT", path: this.#path, query: { dryRun: "All" }, body, signal });
  }
}

/**
 * Whether a write failed because the object has changed since it was read. That is usually a 409. But if the read found
 * no Lease and somebody has created it since, the server answers 422, because it takes the write for an update without
 * a resource version.
 */
export function isConflict(error: unknown): boolean {
  return hasStatus(error, 409) || (hasStatus(error, 422) && error.message.includes("metadata.resourceVersion"));
}

/** Says how to grant the rights on one object, for the message of a 403. */
export function remedyFor(name: string, kind: ObjectKind = "lease"): string {
  const group = kind === "lease" ? "coordination.k8s.io" : "";
  return `bind the pods' service account to a Role with the rule { apiGroups: ["${group}"], ` +
    `resources: ["${
      OBJECT_KINDS[kind].resource
    }"], resourceNames: ["${name}"], verbs: ["get", "create", "update"] }, ` +
    'as "democracy manifests" does';
}
