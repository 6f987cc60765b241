/**
 * Replaces the package's stores with memory in a test. A record with the test's time would make the application skip
 * its jobs. A wrapper that copies one of these stores with `...` is replaced too. No other wrapper is.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import { isRealStore, traitsOf, withTraits } from "../contracts/store_traits.ts";
import type { Witness } from "../contracts/witness.ts";
import { MemoryWitness } from "./memory_witness.ts";

/**
 * Returns the `Platform.standIn` of one fake or network. Stores with the same location share their memory, as they
 * would share their records. So do all Leases, since a Lease belongs to one service.
 */
export function standIns(clock: Clock): (store: Witness) => Witness {
  const memories: { readonly location: readonly unknown[]; readonly memory: Witness }[] = [];
  const made = new WeakMap<Witness, Witness>();
  const memoryAt = (location: readonly unknown[]): Witness => {
    const found = memories.find((other) =>
      other.location.length === location.length && other.location.every((part, index) => part === location[index])
    );
    if (found !== undefined) return found.memory;
    const memory = new MemoryWitness(clock);
    memories.push({ location, memory });
    return memory;
  };
  return (store) => {
    if (!isRealStore(store)) return store;
    if (!made.has(store)) made.set(store, imitate(store, memoryAt(traitsOf(store).location?.() ?? [])));
    return made.get(store)!;
  };
}

/** Returns a store with the calls of `memory`, and with the timing and the limits of `real`. */
function imitate(real: Witness, memory: Witness): Witness {
  const { place, patient, adaptiveOutage, machine, jobs } = real;
  const { maxJobs, maxRetriable, formerLock } = traitsOf(real);
  const calls = { read: memory.read.bind(memory), swap: memory.swap.bind(memory) };
  return withTraits({ place, patient, adaptiveOutage, machine, jobs, ...calls }, {
    maxJobs,
    maxRetriable,
    // A test has no old pods, so it is as if the members had created the lock.
    formerLock: formerLock && { ...formerLock, heldSince: () => 0, gapStart: () => undefined },
  });
}
