/**
 * Keeps the options that follow `...kubernetes({ formerLock })` from undoing what that lock guarantees.
 *
 * @module
 */

import { JOIN } from "../base/checks.ts";
import { BOUNDS } from "../base/limits.ts";

/** What a former lock demands of a member. */
export interface LockTerms {
  /** No lease may outlast a call to the witness by more than this many ms. */
  readonly duration: number;
  /** Why this lock may not keep the old pods out. A member logs that and starts, because its fleet may already run. */
  readonly danger?: string;
  /**
   * Returns when the members took the lock from the old pods, in Unix ms, or 0 if they created it. Returns undefined
   * unless they held it at this member's last look.
   */
  heldSince(): number | undefined;
  /** Returns when the old holder last renewed the lock before that takeover, in Unix ms, if that is known. */
  gapStart(): number | undefined;
  /** Throws if the option `fencing` would write to the lock. */
  checkFencing(fencing: unknown): void;
}

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const FORMER_LOCK = Symbol.for("@polis/democracy/former-lock");

/** Marks both the options and their witness, because an application may pass on one without the other. */
export function withFormerLock<Given extends { readonly witness: object }>(options: Given, terms: LockTerms): Given {
  Object.assign(options.witness, { [FORMER_LOCK]: terms });
  return { ...options, [FORMER_LOCK]: terms };
}

/** Returns what {@linkcode withFormerLock} gave the options or the witness, if anything. */
export function lockTermsOf(marked: unknown): LockTerms | undefined {
  return Object(marked)[FORMER_LOCK];
}

/** Throws if the options have a former lock, and another option gets around it. */
export function checkFormerLock(given: Readonly<Record<string, unknown>>): void {
  const terms = lockTermsOf(given.witness);
  if (terms === undefined && lockTermsOf(given) !== undefined) {
    throw new TypeError('Cannot join: "witness" must be that of kubernetes(), because only it holds the former lock');
  }
  terms?.checkFencing(given.fencing);
}

/** Returns the longest `outage` that a witness allows, in ms. Throws if `timeout` is too long for that. */
export function outageCapOf(witness: unknown, timeout: number): number {
  const cap = lockTermsOf(witness)?.duration ?? Infinity;
  const most = Math.floor(cap / BOUNDS.minTimeoutsPerOutage);
  if (timeout <= most) return cap;
  throw JOIN.outOfRange("timeout", `at most ${most} ms, a third of the former lock's duration`, timeout);
}
