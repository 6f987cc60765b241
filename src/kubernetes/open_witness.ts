/**
 * Builds a pod's witness from plain data. It runs on the application's thread, and also on the helper thread that calls
 * the witness while the application's thread is blocked (thread_main.ts).
 *
 * @module
 */

import type { Witness } from "../contracts/witness.ts";
import type { ConnectionOptions } from "../witness/connection/pooled_calls.ts";
import { ApiClient } from "./api_client.ts";
import type { LockChoice } from "./former_lock/choice.ts";
import { FormerLock, type FormerLockOptions } from "./former_lock/former_lock.ts";
import { LeaseWitness, type LeaseWitnessOptions } from "./lease_witness.ts";

/** Plain data that describes the witness. */
export interface PodWitnessOptions extends LeaseWitnessOptions, Pick<FormerLockOptions, "onlyRenews"> {
  readonly formerLock?: LockChoice;
}

/** Returns a witness on a Lease. With `formerLock`, each of its calls first renews that lock (see former_lock/). */
export function openWitness(
  { formerLock, ...options }: PodWitnessOptions,
  connections: ConnectionOptions,
): Witness & Partial<Pick<FormerLock, "heldSince" | "gapStart">> {
  const client = new ApiClient(options, connections);
  const witness = new LeaseWitness(options, client);
  if (formerLock === undefined) return witness;
  const lock = new FormerLock(witness, client, { formerLock, ...options });
  return {
    ...witness,
    read: lock.read.bind(lock),
    swap: lock.swap.bind(lock),
    heldSince: () => lock.heldSince(),
    gapStart: () => lock.gapStart(),
  };
}
