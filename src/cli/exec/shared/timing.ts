/**
 * Computes when the command receives SIGTERM and SIGKILL.
 *
 * @module
 */

import { ON_CHANGING } from "../../../base/change_advice.ts";
import { BOUNDS, DEFAULTS } from "../../../base/limits.ts";
import { JOIN } from "../../../base/checks.ts";
import { leaseLength } from "../../../core/lease/mod.ts";

/** Command timings derived from the member's timings, in ms. */
export interface Timing {
  /** Time between SIGTERM and SIGKILL. */
  readonly grace: number;
  /** How long the children of a command that has exited may go on while the lease lasts. At least `grace`. */
  readonly patience?: number;
  /** How long before lease expiry the command is killed. A new leader waits equally long before starting it. */
  readonly margin: number;
  /** How often the guard, the process that stops the command, asks the member for the remaining lease time. */
  readonly period: number;
}

/** The member's timings and the requested grace period, in ms. */
export interface Pace {
  readonly interval: number;
  readonly timeout: number;
  /** A fraction of `timeout`. */
  readonly drift?: number;
  readonly grace?: number;
}

/** Leaves time for a kill to take effect on a busy machine. */
const MIN_MARGIN = 50;
const MAX_MARGIN = 1000;
const MIN_PERIOD = 10;
const MAX_PERIOD = 250;
/**
 * The upper bound of {@linkcode sweepTimeOf}, in ms. systemd signals all of a unit's processes within a millisecond,
 * but a busy machine needs longer.
 */
const MAX_SWEEP = 100;
/**
 * The time between two renewals of the lease if one heartbeat is lost, in heartbeat intervals. One lost heartbeat must
 * not cause a SIGTERM.
 */
const RENEWAL_GAP = 2;
/**
 * Time that is allowed on top of `RENEWAL_GAP` for a heartbeat's round trip and the guard's polling, in heartbeat
 * intervals.
 */
const SLACK = 0.5;
/**
 * Timings are validated as if the clock drift were at most this fraction. A larger drift shortens the lease, and then
 * the grace period is shortened instead of refused. So raising `drift` never stops a program from starting.
 */
const VALIDATED_DRIFT = 0.01;

/**
 * Computes the timings and validates the grace period. SIGTERM, the grace period and SIGKILL must fit into the lease
 * time that remains after renewals stop. `grace` defaults to half of that time. It is shortened, and `warn` is called,
 * if it would fit only with a smaller drift.
 *
 * @throws {RangeError} If they do not fit. The message states the available time.
 *
 * @example
 * ```ts
 * import { timingOf } from "./timing.ts";
 *
 * console.log(timingOf({ interval: 1000, timeout: 10_000 }).grace); // 2475
 * ```
 */
export function timingOf(pace: Pace, warn: (message: string) => void = () => {}): Timing {
  const { interval, timeout, grace } = pace;
  const drift = JOIN.number("drift", pace.drift ?? DEFAULTS.drift, BOUNDS.drift);
  const fullMargin = Math.min(MAX_MARGIN, Math.max(MIN_MARGIN, timeout / 10));
  const longestLease = leaseLength(timeout, Math.min(drift, VALIDATED_DRIFT));
  const allowed = Math.floor(longestLease - fullMargin - (RENEWAL_GAP + SLACK) * interval);
  const given = `with "timeout" ${timeout} and "interval" ${interval}`;
  if (allowed <= 0) {
    throw new RangeError(
      `Cannot run a command: there is no time to end it before the lease could pass to another member ${given}; ` +
        "choose a longer timeout, or a shorter interval",
    );
  }
  const { room, margin, period } = divide(leaseLength(timeout, drift), interval, fullMargin);
  if (grace !== undefined && !(grace >= 0 && grace <= Math.max(room, allowed))) {
    throw new RangeError(
      `Cannot run a command: "grace" must be from 0 to ${room} ms ${given}, so that SIGKILL comes before the lease ` +
        `could pass to another member, got ${grace}; a longer timeout allows more`,
    );
  }
  if (grace !== undefined && grace > room) {
    warn(
      `The grace period is shortened from ${grace} to ${room} ms, which is what the lease leaves ${given}. ` +
        `Choose a longer --timeout, or a --drift below ${drift} if no time daemon slews the clocks that much. ` +
        ON_CHANGING.timeout,
    );
  }
  return { grace: Math.min(room, grace ?? Math.floor(room / 2)), margin, period };
}

/**
 * Divides the part of the lease that is left after one lost heartbeat into three: the margin between SIGKILL and the
 * end of the lease, the slack for delays, and `room`, the longest possible grace period. If the lease is short, all
 * three shrink, but the margin by half at most.
 */
function divide(lease: number, interval: number, fullMargin: number): Omit<Timing, "grace"> & { room: number } {
  const spare = Math.max(0, lease - RENEWAL_GAP * interval);
  const margin = Math.min(fullMargin, Math.max(fullMargin / 2, spare - SLACK * interval / 2));
  const slack = Math.min(SLACK * interval, (spare - margin) / 2);
  const period = Math.min(MAX_PERIOD, interval / 4, Math.max(MIN_PERIOD, slack / 2));
  return { room: Math.max(0, Math.floor(spare - margin - slack)), margin, period };
}

/**
 * Returns how long a sender such as systemd is given to signal all processes of the service, in ms. `exec` holds a
 * signal back for that long before it forwards it. The time is well below half of `patience`, when the guard itself
 * signals the children of a command that has exited.
 */
export function sweepTimeOf({ grace, patience = grace }: Timing): number {
  return Math.min(MAX_SWEEP, patience / 4);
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
