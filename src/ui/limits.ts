/**
 * Limits on the UI's readers and retained history. Durations are in ms.
 *
 * @module
 */

/** The bounds of a chronicle. */
export const CHRONICLE_LIMITS = {
  kept: 2000,
  members: 256,
  elections: 10_000,
  readers: 64,
  readersPerClient: 16,
  keepAlive: 15_000,
  patience: 60_000,
} as const;
