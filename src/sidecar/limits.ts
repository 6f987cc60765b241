/**
 * Resource limits for sidecar clients. Durations are in ms.
 *
 * @module
 */

/**
 * No endpoint takes a body, so a valid request arrives within seconds. Silent connections are closed early. Otherwise
 * they could crowd out health probes and cause a restart.
 */
export const CONNECTION_LIMITS = {
  connections: 512,
  connectionsPerClient: 128,
  headersTimeout: 5000,
  requestTimeout: 10_000,
  connectionsCheckingInterval: 1000,
} as const;

/** Limits on retained events and their subscribers. */
export const EVENT_LIMITS = {
  entries: 256,
  readers: 256,
  readersPerClient: 64,
  keepAlive: 15_000,
  idleTimeout: 60_000,
} as const;
