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
