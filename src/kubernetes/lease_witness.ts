/**
 * A witness that keeps the record of the voters in an annotation of a Lease.
 *
 * @module
 */

import { sleep } from "../base/waits.ts";
import type { Witness } from "../host/witness.ts";
import { ApiClient, type ApiOptions } from "./api_client.ts";
import type { JsonObject } from "./json.ts";
import { LeaseStore } from "./lease_store.ts";
import { AnnotatedLease, textIn } from "./annotated_lease.ts";

/** Where the records are kept. */
export interface LeaseWitnessOptions extends ApiOptions {
  readonly name: string;
  /** The name of the jobs' Lease. */
  readonly jobs: string;
  readonly namespace: string;
  /** The pod's UID. */
  readonly place?: string;
  /** The name of the pod's node. */
  readonly machine?: string;
}

/** How often a swap is tried while other fields of the Lease keep changing, and the longest pause between, in ms. */
const SWAP_ATTEMPTS = 8;
const SWAP_PAUSE = 20;

/** The witness behind `kubernetes({ witness: true })`. It can share its Lease with `kubernetesLease`. */
export class LeaseWitness implements Witness {
  readonly adaptiveOutage = true;
  readonly place: string | undefined;
  readonly machine: string | undefined;
  /** On another Lease, so that no job's write conflicts with one that a leader's lease depends on. */
  readonly jobs: Witness;
  readonly #lease: AnnotatedLease;
  /** The Lease as last seen. It saves a swap its read, which matters to a leader whose lease is running out. */
  #seen: JsonObject | undefined;
  /** Whether the Lease has existed, or the right to create it has been checked. */
  #isVetted = false;

  constructor(options: LeaseWitnessOptions, client: ApiClient = new ApiClient(options)) {
    const { name, jobs, namespace, place, machine } = options;
    this.place = place;
    this.machine = machine;
    this.jobs = new LeaseStore(client, namespace, jobs);
    this.#lease = new AnnotatedLease(client, { name, namespace, setting: "DEMOCRACY_WITNESS=kubernetes:NAME" });
  }

  async read(key: string, signal: AbortSignal): Promise<string | undefined> {
    const lease = await this.#read(signal);
    // A new pod may be ready long before its first write. A missing right must show first, and so stop the rollout.
    this.#isVetted ||= lease !== undefined || await this.#lease.checkCreation(signal);
    return textIn(lease, key);
  }

  async swap(key: string, expected: string | undefined, next: string, signal: AbortSignal): Promise<boolean> {
    for (let attempt = 0; attempt < SWAP_ATTEMPTS; attempt++) {
      // An outdated Lease only makes the write conflict. That the text differs takes a fresh read to tell.
      const isKnown = attempt === 0 && expected !== undefined && textIn(this.#seen, key) === expected;
      const lease = isKnown ? this.#seen : await this.#read(signal);
      if (textIn(lease, key) !== expected) return false;
      const written = await this.#lease.write(lease, [[key, next]], signal);
      if (written !== undefined) {
        this.#seen = written;
        return true;
      }
      // A new label or token is a conflict too, although the text is unchanged.
      await sleep(SWAP_PAUSE * Math.random(), signal);
    }
    const { title } = this.#lease;
    throw new Error(`Another client changed the ${title} during each of ${SWAP_ATTEMPTS} attempts to write it`);
  }

  async #read(signal: AbortSignal): Promise<JsonObject | undefined> {
    return this.#seen = await this.#lease.read(signal);
  }
}
