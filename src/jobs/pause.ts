/**
 * Waits on a member's clock, which may be virtual.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import type { Clock } from "../base/clock.ts";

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
