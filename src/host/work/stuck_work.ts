/**
 * Notices work that goes on after its signal has aborted.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import type { Clock } from "../../base/clock.ts";

/** When work counts as stuck, and who is told. */
export interface StuckWatch {
  /** The work's signal. */
  readonly signal: AbortSignal;
  /** The member's `over`, which ends the watch. See `life.ts`. */
  readonly over: AbortSignal;
  readonly clock: Clock;
  /** Called when `signal` aborts. Returns the ms that the work may still take. */
  grace(): number;
  /** May return a function, which is called if the stuck work ends after all. */
  onStuck(): (() => void) | undefined;
}

/** Calls `work`, and reports if it outlives its signal by more than the grace period. */
export async function watchForStuck<Result>(work: () => Result | Promise<Result>, watch: StuckWatch): Promise<Result> {
  const { signal, over, clock } = watch;
  let onUnstuck: (() => void) | undefined;
  const cleanups: (() => void)[] = [];
  cleanups.push(onAbort(signal, () => {
    const cancel = clock.after(watch.grace(), () => onUnstuck = watch.onStuck());
    cleanups.push(cancel, onAbort(over, cancel));
  }));
  try {
    return await work();
  } finally {
    for (const cleanup of cleanups) cleanup();
    onUnstuck?.();
  }
}
