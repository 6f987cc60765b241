/**
 * What passes between the threads while an exit waits for the store.
 *
 * @module
 */

/** A write that an exit would cut off. `swaps` has one for each text that may be stored, the oldest first. */
export interface LastWrite {
  readonly key: string;
  readonly swaps: readonly { readonly expected: string; readonly next: string }[];
}

/** Says that the application's thread will never run another task. Each buffer is that of a `Latch`. */
export interface ExitCommand {
  readonly type: "exit";
  readonly writes: readonly LastWrite[];
  /** Whether the exit cuts off a job's run. A run whose record is in another store has no entry in `writes`. */
  readonly hasRuns: boolean;
  /** Opened once the leave has nothing to wait for. */
  readonly mayLeave: SharedArrayBuffer;
  /** Opened once the exit has nothing to wait for. */
  readonly mayExit: SharedArrayBuffer;
  /** Opened before that, if the store lacks nothing, or the voters that stay will write what it lacks. */
  readonly recorded: SharedArrayBuffer;
}
