/**
 * The manual's way to let a fake or a memory network use a real store.
 *
 * @module
 */

import type { Witness } from "../../mod.ts";

/** Returns only the two calls of a store, so that memory does not stand in for it. */
export function callsOf(store: Witness): Witness {
  return { read: store.read.bind(store), swap: store.swap.bind(store) };
}
