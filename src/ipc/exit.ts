/**
 * The command by which an exiting process has its worker make the last writes to the witness. The application's thread
 * blocks meanwhile, and learns of the progress through latches in shared memory.
 *
 * @module
 */

/**
 * A write for a running job that must reach the store before the process exits. An earlier write may be in flight, so
 * the stored text is not certain. `swaps` has a compare-and-swap for each possible text, oldest first, and they are
 * tried until one succeeds.
 */
export interface LastWrite {
  readonly key: string;
  readonly swaps: readonly { readonly expected: string; readonly next: string }[];
}

/**
 * Tells the worker that the application's thread is exiting, and runs no more tasks. Each buffer belongs to a `Latch`.
 */
export interface ExitCommand {
  readonly type: "exit";
  readonly writes: readonly LastWrite[];
  /**
   * Whether the exit interrupts a job's run. A run whose record is in another store counts, but has no entry in
   * `writes`.
   */
  readonly hasRuns: boolean;
  /** Opened once the member may leave the cluster: `writes` are stored, are not needed, or have failed. */
  readonly mayLeave: SharedArrayBuffer;
  /** Opened once the process may end: the member's end is recorded too, need not be, or cannot be. */
  readonly mayExit: SharedArrayBuffer;
  /**
   * Opened before `mayExit` if the exit has succeeded: the store has all that it needs, or a majority of the voters
   * stays and will record this member's end.
   */
  readonly recorded: SharedArrayBuffer;
}
