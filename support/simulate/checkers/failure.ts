/**
 * Violations found by the simulator.
 *
 * @module
 */

/** The violated guarantee. */
export type Check =
  /** Two members believe that they lead. */
  | "two-leaders"
  /** A token is not greater than the previous leader's. */
  | "token"
  /** Members do not agree on exactly one leader after the faults have ended. */
  | "convergence"
  /** Events contradict one another. */
  | "events"
  /** A healthy member was removed or lost leadership. */
  | "stability"
  /** A member list is wrong after the faults have ended. */
  | "membership"
  /** A leader without a quorum. */
  | "minority"
  /** A member relies on an expired lease. */
  | "stale"
  /** There is no leader although one could be elected. */
  | "liveness"
  /** A lead does not move to the member that should have it. */
  | "balance"
  /** A member leads although another has more work in that election. */
  | "stakes"
  /** Voters without work or routes keep their seats from a member that has some, and that they cannot hear. */
  | "seats"
  /** A member that was removed from the list leads. */
  | "delisted"
  /** The witness's record no longer lists the set that a lease was counted with. */
  | "dropped-set"
  /** The witness's record does not come to rest after the faults have ended. */
  | "recovery"
  /** Under a limited processor, the traffic stays high after a pause. */
  | "congestion"
  /** A member's state or message is invalid. See `invariants.ts`. */
  | "invariant"
  /** A job's run begins within the lease of another. */
  | "overlap"
  /** A job's work runs again although it must not. */
  | "repeat"
  /** A healthy run is aborted. */
  | "cut-off"
  /** A `runOnce` resolves although its work has not succeeded. */
  | "unfinished"
  /** A firing stays unfinished without a cause. */
  | "undone"
  /** A `runOnce` begins although it is paused. */
  | "paused"
  /** A firing is lost without a warning. */
  | "silence"
  /** A steady run takes more than two writes. */
  | "cost"
  /** A member on a copy of the store is not refused, or one on the original is. */
  | "copy"
  | "throws"
  | "busy"
  | "wire";

/** A violated guarantee. */
export class Failure extends Error {
  override name = "Failure";

  constructor(readonly time: number, readonly check: Check, detail: string) {
    super(`${check} at ${time.toFixed(3)} ms: ${detail}`);
  }
}
