/**
 * Waits that a signal ends. A member's clock may be virtual.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import type { Clock } from "../base/clock.ts";

/** The longest single wait for a time of day, in ms. The wall clock may be set meanwhile. */
export const LONGEST_SLEEP = 600_000;

/** Resolves after `ms`, or as soon as one of the signals aborts. */
export function pause(clock: Clock, ms: number, ...signals: readonly AbortSignal[]): Promise<void> {
  if (signals.some(({ aborted }) => aborted)) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      for (const callOff of callOffs) callOff();
      resolve();
    };
    const callOffs = [clock.after(ms, end), ...signals.map((signal) => onAbort(signal, end))];
  });
}

/** Follows a promise, but rejects with the signal's reason as soon as that aborts. */
export function unlessAborted<Result>(promise: Promise<Result>, signal: AbortSignal | undefined): Promise<Result> {
  if (signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    const callOff = onAbort(signal, () => reject(signal.reason));
    promise.then(resolve, reject).finally(callOff);
  });
}
