/**
 * Checks that a member's other options do not defeat its former lock. That is the Kubernetes lock by which the old pods
 * of a rollout elect their leader, and which the members hold so that they never lead beside an old pod (see
 * kubernetes/former_lock/). An application could defeat it by overriding an option, as in `{ ...kubernetes({ formerLock
 * }), witness: another }`.
 *
 * @module
 */

import { JOIN } from "../base/checks.ts";
import { BOUNDS } from "../base/limits.ts";
import type { Witness } from "../contracts/witness.ts";
import { type FormerLockTraits, traitsOf, withTraits } from "../contracts/store_traits.ts";
import { hiddenOptionsOf, withHidden } from "./hidden_options.ts";

/**
 * Marks options and their witness as using a former lock. Both get a mark, because an application may keep the options
 * and replace the witness, or copy only the witness into other options.
 */
export function withFormerLock<Given extends { readonly witness: Witness }>(
  options: Given,
  formerLock: FormerLockTraits,
): Given {
  withTraits(options.witness, { formerLock });
  return withHidden(options, { needsFormerLock: true });
}

/** Throws if the witness that holds the former lock was replaced, or if `fencing` would write to that lock. */
export function checkFormerLock(given: Readonly<Record<string, unknown>>): void {
  const { formerLock } = traitsOf(given.witness);
  if (formerLock === undefined && hiddenOptionsOf(given).needsFormerLock) {
    throw new TypeError('Cannot join: "witness" must be that of kubernetes(), because only it holds the former lock');
  }
  formerLock?.checkFencing(given.fencing);
}

/**
 * Returns the longest `outage` that a witness allows, in ms: the duration of its former lock, or Infinity without one.
 * Throws if `timeout` is too long for that duration, since an outage must span several timeouts.
 */
export function outageCapOf(witness: unknown, timeout: number): number {
  const cap = traitsOf(witness).formerLock?.duration ?? Infinity;
  const most = Math.floor(cap / BOUNDS.minTimeoutsPerOutage);
  if (timeout <= most) return cap;
  throw JOIN.outOfRange("timeout", `at most ${most} ms, a third of the former lock's duration`, timeout);
}
