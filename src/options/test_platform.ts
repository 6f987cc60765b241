/**
 * What `@polis/democracy/testing` gives a member in place of the real clock and loop.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import type { Witness } from "../contracts/witness.ts";
import type { Thread } from "../ipc/port.ts";
import type { LoopCommand, LoopReport } from "../ipc/protocol.ts";

/** A test's replacement for the real clock, and for the loop that runs the election. */
export interface Platform {
  readonly clock: Clock;
  /** Set for a `FakeDemocracy`, whose elections the test decides. No timer of its `clock` ever fires. */
  readonly isFake?: true;
  /**
   * Keeps this test's rows in the table of `fence()` apart from those of other tests, whose tokens and times begin at
   * the same values.
   */
  readonly scope: string;
  /**
   * Wraps the promise of a hand-over that has to wait for work, so that virtual time can pass while a test awaits it.
   */
  readonly watch?: (handOver: Promise<void>) => Promise<void>;
  /** Called when a job's work has begun. */
  readonly onWork?: (work: Promise<void>, signal: AbortSignal) => void;
  /** Returns the store in memory that replaces a real one, or any other store as it is. */
  readonly standIn?: (store: Witness) => Witness;
  /** Starts the member's loop on this thread. */
  start(): Thread<LoopCommand, LoopReport>;
}
