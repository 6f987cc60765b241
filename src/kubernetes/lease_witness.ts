/**
 * A witness that keeps the record in an annotation of a Lease. Nobody holds or renews that Lease for it.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { describe, PermissionError, WitnessError } from "../base/errors.ts";
import { sleep } from "../base/sleep.ts";
import type { Witness } from "../host/witness.ts";
import { ApiClient, type ApiOptions } from "./api_client.ts";
import { type ApiError, hasStatus } from "./api_error.ts";
import { at, isObject, type JsonObject, textAt } from "./json.ts";
import { FORMER, RECORD, TOKEN } from "./labels.ts";
import { isConflict, LeaseObject, remedyFor } from "./lease_object.ts";

/** Where the record is kept. */
export interface LeaseWitnessOptions extends ApiOptions {
  readonly name: string;
  readonly namespace: string;
  /** The pod's UID. */
  readonly place?: string;
}

/** How often a swap is tried while other fields of the Lease keep changing, and the longest pause between, in ms. */
const SWAP_ATTEMPTS = 8;
const SWAP_PAUSE = 20;

/** Returns the annotation for a cluster's record. Its name cannot hold every cluster name, so it has a hash. */
export function annotationOf(key: string): string {
  return `${RECORD}${createHash("sha256").update(key).digest("hex").slice(0, 16)}`;
}

/** The witness behind `kubernetes({ witness: true })`. It can share its Lease with `kubernetesLease`. */
export class LeaseWitness implements Witness {
  readonly place: string | undefined;
  readonly #lease: LeaseObject;
  readonly #name: string;
  readonly #title: string;
  /** The Lease as last seen. It saves a swap its read, which matters to a leader whose lease is running out. */
  #seen: JsonObject | undefined;

  constructor({ name, namespace, place, ...api }: LeaseWitnessOptions) {
    this.place = place;
    this.#lease = new LeaseObject(new ApiClient(api), namespace, name);
    this.#name = name;
    this.#title = `Lease "${name}" in namespace "${namespace}"`;
  }

  async read(key: string, signal: AbortSignal): Promise<string | undefined> {
    return textIn(await this.#read(signal), key);
  }

  async swap(key: string, expected: string | undefined, next: string, signal: AbortSignal): Promise<boolean> {
    for (let attempt = 0; attempt < SWAP_ATTEMPTS; attempt++) {
      // An outdated Lease only makes the write conflict. That the text differs takes a fresh read to tell.
      const isKnown = attempt === 0 && expected !== undefined && textIn(this.#seen, key) === expected;
      const lease = isKnown ? this.#seen : await this.#read(signal);
      if (textIn(lease, key) !== expected) return false;
      try {
        this.#seen = await this.#lease.replace(lease, { annotations: { [annotationOf(key)]: next } }, signal);
        return true;
      } catch (error) {
        if (hasStatus(error, 403)) {
          // A PUT that creates needs both rights, and the server checks "update" first.
          const creates = lease === undefined && !error.message.includes("cannot update");
          throw this.#forbidden(creates ? "create" : "update", error);
        }
        // A new label or token is a conflict too, although the text is unchanged.
        if (!isConflict(error)) throw error;
      }
      await sleep(SWAP_PAUSE * Math.random(), signal);
    }
    throw new Error(`Another client changed the ${this.#title} during each of ${SWAP_ATTEMPTS} attempts to write it`);
  }

  async #read(signal: AbortSignal): Promise<JsonObject | undefined> {
    const lease = await this.#lease.read(signal).catch((error) => {
      throw hasStatus(error, 403) ? this.#forbidden("get", error) : error;
    });
    if (!isForeign(lease)) return this.#seen = lease;
    const holder = textAt(lease, "spec", "holderIdentity");
    throw new WitnessError(
      `The ${this.#title} is another program's lock${holder ? `, held by ${describe(holder)},` : ""} and is left as ` +
        "it is. Delete it if that program is gone, or choose another Lease with DEMOCRACY_WITNESS=kubernetes:NAME",
    );
  }

  #forbidden(verb: string, cause: ApiError): PermissionError {
    const what = `The API server forbids "${verb}" on the ${this.#title} (${cause.message.trim()})`;
    return new PermissionError(`${what}; ${remedyFor(this.#name)}`, { cause });
  }
}

function textIn(lease: JsonObject | undefined, key: string): string | undefined {
  return textAt(lease, "metadata", "annotations", annotationOf(key));
}

/** Whether a Lease is a lock without a record or token. When client-go releases a lock, the duration stays. */
function isForeign(lease: JsonObject | undefined): boolean {
  const annotations = at(lease, "metadata", "annotations");
  const names = isObject(annotations) ? Object.keys(annotations) : [];
  if (names.some((name) => name.startsWith(RECORD) || name === TOKEN || name === FORMER.token)) return false;
  return Boolean(textAt(lease, "spec", "holderIdentity") || at(lease, "spec", "leaseDurationSeconds"));
}
