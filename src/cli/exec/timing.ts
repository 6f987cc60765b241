/**
 * Computes when the command receives SIGTERM and SIGKILL.
 *
 * @module
 */

import { DEFAULTS } from "../../limits.ts";

/** Command timings derived from the member's timings, in ms. */
export interface Timing {
  /** Time between SIGTERM and SIGKILL. */
  readonly grace: number;
  /** How long before lease expiry the command is killed. A new leader waits equally long before starting it. */
  readonly margin: number;
  /** How often the guard polls the lease. */
  readonly period: number;
}

/** Leaves time for a kill to take effect on a busy machine. */
const LEAST_MARGIN = 50;
const MOST_MARGIN = 1000;
const LONGEST_PERIOD = 250;
/** Number of late lease renewals tolerated before SIGTERM is sent. */
const LATE_RENEWALS = 2.5;

/**
 * Computes the timings and validates the grace period. SIGTERM, the grace period and SIGKILL must fit into the lease
 * time that remains after renewals stop. `grace` defaults to half of that time.
 *
 * @throws {RangeError} If they do not fit. The message states the available time.
 *
 * @example
 * ```ts
 * import { timingOf } from "./timing.ts";
 *
 * console.log(timingOf({ interval: 1000, timeout: 10_000 }).grace); // 3200
 * ```
 */
export function timingOf(
  { interval, timeout, grace }: { readonly interval: number; readonly timeout: number; readonly grace?: number },
): Timing {
  const lease = timeout * (1 - DEFAULTS.drift);
  const margin = Math.min(MOST_MARGIN, Math.max(LEAST_MARGIN, timeout / 10));
  const room = Math.floor(lease - margin - LATE_RENEWALS * interval);
  const given = `with "timeout" ${timeout} and "interval" ${interval}`;
  if (room <= 0) {
    throw new RangeError(
      `Cannot run a command: there is no time to end it before the lease could pass to another member ${given}; ` +
        "choose a longer timeout, or a shorter interval",
    );
  }
  if (grace !== undefined && !(grace >= 0 && grace <= room)) {
    throw new RangeError(
      `Cannot run a command: "grace" must be from 0 to ${room} ms ${given}, so that SIGKILL comes before the lease ` +
        `could pass to another member, got ${grace}; a longer timeout allows more`,
    );
  }
  return { grace: grace ?? Math.floor(room / 2), margin, period: Math.min(LONGEST_PERIOD, interval / 4) };
}

/** The lease deadline on this process's monotonic clock and wall clock. */
export interface Lease {
  readonly until: number;
  readonly wallUntil: number;
}

/**
 * Returns the remaining lease time in ms. Checks both clocks, because the monotonic clock stops during suspend and the
 * wall clock can be set.
 */
export function leftOf({ until, wallUntil }: Lease, now: number, wall: number): number {
  return Math.min(until - now, wallUntil - wall);
}
