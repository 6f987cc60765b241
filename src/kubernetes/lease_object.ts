/**
 * Changes some fields of one Lease (coordination.k8s.io/v1), and keeps the others.
 *
 * @module
 */

import type { ApiClient } from "./api_client.ts";
import { ApiObject } from "./api_object.ts";
import { type JsonObject, objectAt } from "./json.ts";

/** The fields of a Lease to set. All others stay as they are. */
export interface LeaseChange {
  /** An annotation whose value is `undefined` is deleted. */
  readonly annotations: Readonly<Record<string, string | undefined>>;
  readonly spec?: JsonObject;
}

/** One Lease on the API server. */
export class LeaseObject extends ApiObject {
  constructor(client: ApiClient, namespace: string, name: string) {
    super(client, "lease", namespace, name);
  }

  /**
   * Applies `change` and returns the Lease, if the Lease is still `before`. Otherwise throws an error for which
   * `isConflict` holds. The write includes the uid of `before`, so it also fails if the Lease was deleted. Without the
   * uid, the server would create the Lease again.
   */
  replace(before: JsonObject | undefined, change: LeaseChange, signal: AbortSignal): Promise<JsonObject> {
    return this.write(this.#changed(before, change), signal);
  }

  /**
   * Makes a dry run of creating the Lease: throws the error that the creation would get, if any, and stores nothing.
   */
  rehearseCreation(signal: AbortSignal): Promise<void> {
    return this.rehearse(this.#changed(undefined, { annotations: {} }), signal);
  }

  #changed(before: JsonObject | undefined, { annotations, spec }: LeaseChange): JsonObject {
    const { apiVersion, kind } = this.typeMeta;
    const metadata = { name: this.name, ...objectAt(before, "metadata") };
    return {
      apiVersion,
      kind,
      metadata: { ...metadata, annotations: { ...objectAt(metadata, "annotations"), ...annotations } },
      spec: { ...objectAt(before, "spec"), ...spec },
    };
  }
}
