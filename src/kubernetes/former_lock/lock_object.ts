/**
 * Reads and writes client-go's lock: the `spec` of a Lease, or the same fields in an annotation of an Endpoints object.
 *
 * @module
 */

import { PermissionError, WitnessError } from "../../base/errors.ts";
import type { ApiClient } from "../api_client.ts";
import { adviceOn, hasStatus } from "../api_error.ts";
import { ApiObject, isConflict, remedyFor } from "../api_object.ts";
import { type JsonObject, numberAt, objectAt, parseObject, textAt } from "../json.ts";
import type { LockChoice } from "./choice.ts";

/** One version of a lock. */
export interface Lock {
  /** The whole Lease or Endpoints object, or undefined if it does not exist. */
  readonly object: JsonObject | undefined;
  /** The fields of client-go's lock, such as `holderIdentity` and `renewTime`, if the object has them. */
  readonly record: JsonObject | undefined;
  /** The `holderIdentity`. Empty if nobody holds the lock. */
  readonly holder: string;
  /** The `leaseDurationSeconds` that the holder has written. */
  readonly seconds: number | undefined;
}

/** What a renewal writes. `at` is in Unix ms. */
export interface Renewal {
  readonly holder: string;
  readonly seconds: number;
  readonly at: number;
  /**
   * Whether this write takes the lock over from an old pod of the rollout. `at` then also becomes the `acquireTime`.
   */
  readonly isTakeover: boolean;
  /** In a takeover, when the old pod last renewed the lock, if that is known. */
  readonly oldRenewal?: number;
}

const LEADER_ANNOTATION = "control-plane.alpha.kubernetes.io/leader";
/**
 * Records the latest takeover as `START/END`: the old holder's last renewal, and the time at which the members took the
 * lock. Scheduled jobs may have been missed in that gap. It is stored on the lock, because the member that runs a job
 * need not be the one that took the lock.
 */
const GAP_ANNOTATION = "democracy.polis/takeover-gap";
/**
 * The resource version for a write that should only create the object. No existing object has it, so the write
 * conflicts if somebody has created the object meanwhile. A PUT without a version would overwrite such Endpoints.
 */
const NO_VERSION = "1";

/** Returns one of a lock's times in Unix ms, if it has a valid one. */
export function timeIn({ record }: Lock, field: "acquireTime" | "renewTime"): number | undefined {
  return Date.parse(textAt(record, field) ?? "") || undefined;
}

/** Returns the old holder's last renewal before the lock's `acquireTime`, in Unix ms, if the takeover has noted it. */
export function gapStartIn(lock: Lock): number | undefined {
  const [start, end] = textAt(lock.object, "metadata", "annotations", GAP_ANNOTATION)?.split("/").map(Date.parse) ?? [];
  // The annotation counts only if its end is the current `acquireTime`. Old pods take the lock without
  // updating the annotation, so it may describe an earlier takeover.
  return end === timeIn(lock, "acquireTime") ? start || undefined : undefined;
}

/** One lock on the API server. */
export class LockObject {
  /** Names the object in messages. */
  readonly title: string;
  readonly #object: ApiObject;
  readonly #kind: LockChoice["kind"];

  constructor(client: Pick<ApiClient, "request">, kind: LockChoice["kind"], namespace: string, name: string) {
    this.title = `${kind}/${name} in namespace "${namespace}"`;
    this.#object = new ApiObject(client, kind, namespace, name);
    this.#kind = kind;
  }

  async read(signal: AbortSignal): Promise<Lock> {
    return this.#lockIn(await this.#object.read(signal).catch((error) => this.#rethrow(error)));
  }

  /** Writes the lock. Returns the result, or undefined if the object is no longer `before`. */
  async renew(
    before: Lock,
    { holder, seconds, at, isTakeover, oldRenewal }: Renewal,
    signal: AbortSignal,
  ): Promise<Lock | undefined> {
    const isLease = this.#kind === "lease";
    const renewTime = new Date(at).toISOString().replace("Z", "000Z");
    // client-go compares times in whole seconds, and would overlook a second renewal within one second. So each renewal
    // also increments the count of transitions, which is a 32-bit integer.
    const counter = isLease ? "leaseTransitions" : "leaderTransitions";
    const record = {
      ...before.record,
      holderIdentity: holder,
      leaseDurationSeconds: seconds,
      ...isTakeover && { acquireTime: renewTime },
      renewTime,
      [counter]: ((numberAt(before.record, counter) ?? 0) + 1) % 2 ** 31,
    };
    const object = before.object ?? this.#newObject();
    const metadata = objectAt(object, "metadata");
    const gap = oldRenewal && [oldRenewal, at].map((time) => new Date(time).toISOString()).join("/");
    const annotations = {
      ...objectAt(metadata, "annotations"),
      ...gap && { [GAP_ANNOTATION]: gap },
      ...!isLease && { [LEADER_ANNOTATION]: JSON.stringify(record) },
    };
    const body = { ...object, metadata: { ...metadata, annotations }, ...isLease && { spec: record } };
    const written = await this.#unlessConflict(this.#object.write(body, signal));
    return written && this.#lockIn(written);
  }

  /**
   * Throws unless this pod may read and write the object, which a dry run tests. A conflict counts as a pass, because
   * the server checks permissions first.
   */
  async checkRights(signal: AbortSignal): Promise<void> {
    const { object: body = this.#newObject() } = await this.read(signal);
    await this.#unlessConflict(this.#object.rehearse(body, signal));
  }

  #newObject(): JsonObject {
    const { typeMeta, name } = this.#object;
    return { ...typeMeta, metadata: { name, resourceVersion: NO_VERSION } };
  }

  #lockIn(object: JsonObject | undefined): Lock {
    const record = object && (this.#kind === "lease" ? objectAt(object, "spec") : this.#annotatedIn(object));
    const holder = textAt(record, "holderIdentity") ?? "";
    return { object, record, holder, seconds: numberAt(record, "leaseDurationSeconds") };
  }

  #annotatedIn(object: JsonObject): JsonObject | undefined {
    const text = textAt(object, "metadata", "annotations", LEADER_ANNOTATION);
    if (text === undefined) return undefined;
    const record = parseObject(text);
    if (record !== undefined) return record;
    throw new WitnessError(`The annotation ${LEADER_ANNOTATION} of ${this.title} is not a JSON object`);
  }

  #unlessConflict<Result>(write: Promise<Result>): Promise<Result | undefined> {
    return write.catch((error) => isConflict(error) ? undefined : this.#rethrow(error));
  }

  /** Throws the error, or for a 403 one that says how to grant the rights. */
  #rethrow(cause: unknown): never {
    if (!hasStatus(cause, 403)) throw cause;
    const remedy = adviceOn(cause, remedyFor(this.#object.name, this.#kind));
    throw new PermissionError(`The API server forbids the use of ${this.title}; ${remedy} (${cause.message})`, {
      cause,
    });
  }
}
