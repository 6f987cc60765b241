/**
 * Limits on the UI's readers and retained history. Durations are in ms.
 *
 * @module
 */

/** The bounds of a `Chronicle`, the history of changes that a member streams to its open pages. */
export const CHRONICLE_LIMITS = {
  /** The most changes in the history. */
  kept: 2000,
  /** The most open streams. This field and those after it are explained in `sidecar/streams.ts`. */
  readers: 64,
  readersPerClient: 16,
  keepAlive: 15_000,
  idleTimeout: 60_000,
} as const;

/**
 * The bounds on what a page reads from the store. On a Kubernetes Lease, the list takes one request, and the histories
 * of all jobs on screen take two more.
 */
export const BOARD_LIMITS = {
  /** The shortest time for which the list of jobs is cached. */
  list: 2000,
  /**
   * The list is cached for at least this long for each job in it. That limits the page to reading 100 jobs a second
   * from the store.
   */
  perJob: 10,
  /** How long a job's history is cached. It is read again earlier if the job's last run changes. */
  history: 60_000,
  /** The most jobs whose histories are cached. */
  histories: 500,
  /** The most runs that are shown for one job. */
  runs: 20,
  /** The most jobs or elections that the summary at the top of the page names for one kind of problem. */
  names: 3,
  /** The most failed runs that the page's log shows. */
  failures: 20,
  /** How long a viewer waits for a new read before it gets a cached value that has only just expired. */
  wait: 500,
  /** The time after which a read of the store counts as failed. */
  timeout: 10_000,
} as const;

/** How many of the latest commands a page remembers, so that it carries out none of them twice. */
export const MAX_REMEMBERED_COMMANDS = 100;
