/**
 * Resource limits for the API client and its Leases. Durations are in ms and sizes in bytes.
 *
 * @module
 */

/** The bounds of the client. */
export const API_LIMITS = {
  /** Timeout for the response headers of a watch. */
  request: 10_000,
  /** Maximum response size. A thousand endpoints take about 0.5 MB. */
  bodyBytes: 16_777_216,
  /** Maximum event size. The API server rejects objects over 1.5 MB. */
  lineBytes: 4_194_304,
  /** How long a watch may stay silent past its server-side timeout before the connection is considered dead. */
  watchGrace: 30_000,
  /**
   * Delay between reconnection attempts. Pod changes are missed meanwhile, so the client must reconnect before a
   * rolling update that starts right after an outage can finish.
   */
  retry: 500,
  longestRetry: 5000,
  /** Maximum length of a server error message, in characters. */
  messageText: 500,
} as const;

/** Limits for keeping a Service pointed at the leader's pod (see leader_service/route.ts). */
export const ROUTE_LIMITS = {
  /** The time between a leader's checks of the Service and its slice. */
  check: 10_000,
  /** Conflicts in a row that count as a failure. */
  attempts: 3,
} as const;

/** The most characters in the name of a Lease. */
export const MAX_NAME_LENGTH = 253;

/** The bounds of the jobs' Lease. */
export const STORE_LIMITS = {
  /** What Kubernetes allows for the names and values of all annotations of one object. */
  annotationBytes: 262_144,
  /** The room that the histories of jobs must leave free. A write that finds less room makes some, by a sweep. */
  spareBytes: 16_384,
  /** Delay after a write that conflicts with another member's. */
  retry: 20,
  longestRetry: 1000,
  /** Conflicts after which a swap gives up, unless its signal has aborted by then. That takes about 20 s. */
  attempts: 32,
} as const;
