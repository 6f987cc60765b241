/**
 * The option `onWorkError`, which passes failures of the application's work to its error tracker.
 *
 * @module
 */

import type { Log } from "./log/events.ts";

// This is not an interface, because trackers take a `Record<string, unknown>`, to which no interface is assignable.
/** Says which work has failed. It is empty for `whileLeading` in the default election. */
export type FailedWork = {
  /** The name of a schedule or a `runOnce`. */
  readonly job?: string;
  /** When a schedule's firing was due. */
  readonly at?: Date;
  /** The number of a job's attempt, from 1. */
  readonly attempt?: number;
  /** The name of a named election or a shard. */
  readonly election?: string;
};

/** Passes a failure to the application's `onWorkError`, if it has one. Never throws. */
export type ReportWorkError = (error: unknown, work: FailedWork) => void;

/**
 * Returns a function that calls the application's hook at once, and does not wait for it. Only the hook's first error
 * is logged, because a broken hook would repeat it with every failure of the work.
 */
export function reportingTo(hook: ReportWorkError | undefined, log: Log): ReportWorkError {
  let hasWarned = false;
  return (error, work) => {
    new Promise((resolve) => resolve(hook?.(error, work))).catch((err) => {
      if (!hasWarned) log("warn", "configuration", 'The option "onWorkError" has thrown', { err });
      hasWarned = true;
    });
  };
}
