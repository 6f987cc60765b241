/**
 * The datagrams by which a member announces that it leaves, encoded and encrypted in advance. Another process can send
 * them after the member has died, so that its peers take over at once. `democracy exec` gives them to the process that
 * guards its command, which therefore does not need the cluster's secret.
 *
 * @module
 */

/** One datagram for each peer. Sending them ends all of the member's leases, so its work must be over first. */
export type PreparedLeave = readonly { readonly address: string; readonly base64: string }[];

/** Receives new datagrams at least once an interval, because peers would reject old ones as replays. */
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
