/**
 * The kinds of a store's failures. Code decides by the kind, and never by an error's text.
 *
 * @module
 */

/** Why a call to a store has failed. */
export type FailureKind =
  /** Another transaction holds the record or its table. Other keys may work. */
  | "locked"
  | "other";

// The npm package has a copy of this module in each entry point.
const KIND = Symbol.for("@polis/democracy/failure-kind");
const DEEPEST_CAUSE = 32;

/** Marks an error, and returns it. */
export function withKind<Failure extends Error>(error: Failure, kind: FailureKind): Failure {
  return Object.defineProperty(error, KIND, { value: kind, configurable: true });
}

/** Returns the kind of an error, or of the first of its causes that has one. */
export function kindOf(error: unknown): FailureKind {
  for (
    let each = error, depth = 0;
    Object(each) === each && depth < DEEPEST_CAUSE;
    each = Object(each).cause, depth++
  ) {
    if (KIND in Object(each)) return Object(each)[KIND];
  }
  return "other";
}
