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
  idleTimeout: 60_000,
} as const;

/** The bounds on what a page reads from the store. */
export const BOARD_LIMITS = {
  /** The list is kept for `perJob` for each job, which allows 100 reads a second, and for at least `list`. */
  list: 2000,
  perJob: 10,
  /** A history is kept this long, unless its job runs. */
  history: 60_000,
  histories: 500,
  /** The runs that are shown of a job, and the names that are given for a fault. */
  runs: 20,
  names: 3,
  /** The failed runs in the log. */
  failures: 20,
  wait: 500,
  timeout: 10_000,
} as const;
