/**
 * A member's `leave`, sealed in advance, which another process can send after the member has died. `democracy exec`
 * uses it, so that its guard needs no secret.
 *
 * @module
 */

/** One datagram for each peer. Sending them ends all of the member's leases, so its work must be over first. */
export type PreparedLeave = readonly { readonly address: string; readonly base64: string }[];

/** Receives a new leave at least once an interval. Old ones fall out of the peers' replay windows. */
export type LeaveListener = (leave: PreparedLeave) => void;

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const LEAVE_LISTENER = Symbol.for("@polis/democracy/prepared-leave");

/** Returns options for a member that prepares its leave for `listener`. */
export function withLeaveListener<Given extends object>(options: Given, listener: LeaveListener | undefined): Given {
  return { ...options, [LEAVE_LISTENER]: listener };
}

/** Returns the listener that {@linkcode withLeaveListener} put into the options, if any. */
export function leaveListenerOf(options: object): LeaveListener | undefined {
  return Reflect.get(options, LEAVE_LISTENER);
}
