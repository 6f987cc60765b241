/**
 * The kinds of a store's failures. Code decides by the kind, so that the words of an error are free to change.
 *
 * @module
 */

/** Why a call to a store has failed. */
export type FailureKind =
  /**
   * The store knows of members with another record of this cluster. They may lead at any moment, so a member gives up
   * all its leads at once, and stands again after the next answer.
   */
  | "split"
  /** The store works, but answers no member until the members hold the former lock. A member is ready meanwhile. */
  | "former-lock"
  /** Another transaction holds the record or its table. Other keys may work. */
  | "locked"
  /** A time limit of the driver has passed. Only the relay of the witness's calls gives this kind. */
  | "timeout"
  /** The call has missed a deadline that goes on while its thread is blocked. Only that relay gives this kind. */
  | "overdue"
  /** The worker has seen that the main thread was blocked for most of the call, so the store may be healthy. */
  | "blocked-thread"
  | "other";

/** A failure as plain data, which can pass between threads. */
export interface Failure {
  /** The reason, in words for people. */
  readonly error: string;
  readonly errorKind: FailureKind;
}

// The symbols come from the global registry, because the npm package has a copy of this module in each entry point.
const KIND = Symbol.for("@polis/democracy/failure-kind");
/** A store and its member may come from copies of different releases, and 0.5.0 knows a split only by this symbol. */
const SPLIT = Symbol.for("@polis/democracy/split");
const DEEPEST_CAUSE = 32;

/** Marks an error, and returns it. */
export function withKind<Marked extends Error>(error: Marked, kind: FailureKind): Marked {
  if (kind === "split") return Object.assign(error, { [SPLIT]: true });
  return Object.defineProperty(error, KIND, { value: kind, configurable: true });
}

/**
 * Returns the kind of an error, or of the first of its causes that has one. A split among the causes wins over any
 * other kind, because a member that missed it could be one of two leaders.
 */
export function kindOf(error: unknown): FailureKind {
  let kind: FailureKind | undefined;
  for (
    let each = error, depth = 0;
    Object(each) === each && depth < DEEPEST_CAUSE;
    each = Object(each).cause, depth++
  ) {
    if (SPLIT in Object(each)) return "split";
    kind ??= Object(each)[KIND];
  }
  return kind ?? "other";
}
