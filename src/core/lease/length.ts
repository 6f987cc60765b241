/**
 * A voter's promise starts when it receives a request, and the lease when the request was sent. So the promise outlives
 * the lease without synchronized clocks.
 *
 * @module
 */

import type { MemberConfig } from "../input.ts";

/** When a request was sent, on both clocks of its sender, in ms. */
export interface SendTime {
  readonly now: number;
  readonly wall: number;
  /**
   * How much earlier these times are than the true ones. A request for a shorter lease is backdated by the difference,
   * so that the same length can be added to every send time.
   */
  readonly backdated: number;
}

/** Returns a lease's length in ms: that of the promise, minus the allowance for clock drift. */
export function leaseLength(timeout: number, drift: number): number {
  return timeout * (1 - drift);
}

/** Returns how long a member that has forgotten its promises withholds its vote, in ms. All of them end meanwhile. */
export function quarantineLength({ quarantine, timeout }: MemberConfig): number {
  return quarantine === "until-idle" ? timeout : quarantine;
}
