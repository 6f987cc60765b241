/**
 * What this package's stores say of themselves, beyond the public `Witness`.
 *
 * The symbol comes from the global registry, because the npm package has a copy of this module in each entry point.
 *
 * @module
 */

import type { Witness } from "./witness.ts";

/** An application's own store has none of these. */
export interface StoreTraits {
  /** The most jobs that the store has room for, which is no more than one list of names holds. */
  readonly maxJobs?: number;
  /** The most firings of one job that its record has room to offer for a retry. */
  readonly maxRetriable?: number;
  /** Set if all keys share one object. Calls at one time then share a request, and two members' writes conflict. */
  readonly writesConflict?: true;
  /** Set if no other service can use the same keys, whatever the name of the cluster. */
  readonly isOfOneService?: true;
}

const TRAITS = Symbol.for("@polis/democracy/store-traits");
const NO_TRAITS: StoreTraits = {};

/** Adds traits to a store, and returns that store. */
export function withTraits<Store extends Witness>(store: Store, traits: StoreTraits): Store {
  return Object.defineProperty(store, TRAITS, { value: { ...traitsOf(store), ...traits }, configurable: true });
}

/** Returns the traits of a store. */
export function traitsOf(store: Witness): StoreTraits {
  return Reflect.get(store, TRAITS) ?? NO_TRAITS;
}
