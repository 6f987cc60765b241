/**
 * Keeps the options that follow `...kubernetes({ formerLock })` from undoing what that lock guarantees.
 *
 * @module
 */

import { JOIN } from "../base/checks.ts";
import { BOUNDS } from "../base/limits.ts";
import type { Witness } from "../host/witness.ts";
import { type FormerLockTraits, traitsOf, withTraits } from "./store_traits.ts";

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const NEEDS_LOCK = Symbol.for("@polis/democracy/former-lock");

/** Marks both the options and their witness, because an application may pass on one without the other. */
export function withFormerLock<Given extends { readonly witness: Witness }>(
  options: Given,
  formerLock: FormerLockTraits,
): Given {
  withTraits(options.witness, { formerLock });
  return { ...options, [NEEDS_LOCK]: true };
}

/** Throws if the options have a former lock, and another option gets around it. */
export function checkFormerLock(given: Readonly<Record<string, unknown>>): void {
  const { formerLock } = traitsOf(given.witness);
  if (formerLock === undefined && NEEDS_LOCK in given) {
    throw new TypeError('Cannot join: "witness" must be that of kubernetes(), because only it holds the former lock');
  }
  formerLock?.checkFencing(given.fencing);
}

/** Returns the longest `outage` that a witness allows, in ms. Throws if `timeout` is too long for that. */
export function outageCapOf(witness: unknown, timeout: number): number {
  const cap = traitsOf(witness).formerLock?.duration ?? Infinity;
  const most = Math.floor(cap / BOUNDS.minTimeoutsPerOutage);
  if (timeout <= most) return cap;
  throw JOIN.outOfRange("timeout", `at most ${most} ms, a third of the former lock's duration`, timeout);
}
