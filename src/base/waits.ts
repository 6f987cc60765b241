/**
 * Functions that wait until a signal aborts or a time limit passes. None leaves a timer or a listener behind.
 *
 * @module
 */

import { onAbort } from "./abort.ts";
import { type Clock, SYSTEM_CLOCK } from "./clock.ts";

const RUNNING_STEP = 100;

/**
 * Returns timers that do not count the time in which this thread was blocked. A timer waits in steps of `RUNNING_STEP`
 * ms, and a step that ends far too late counts only with its planned length.
 */
export function runningTime(clock: Pick<Clock, "now" | "after">): Pick<Clock, "after"> {
  return {
    after(ms, run): () => void {
      let cancel: () => void;
      const wait = (left: number): void => {
        const start = clock.now();
        const step = Math.min(left, RUNNING_STEP);
        cancel = clock.after(step, () => {
          const elapsed = clock.now() - start;
          left -= elapsed > step && elapsed < 2 * RUNNING_STEP ? elapsed : step;
          if (left > 0) wait(left);
          else run();
        });
      };
      wait(ms);
      return () => cancel();
    },
  };
}

/** Resolves after `ms`, or as soon as any of the signals aborts. */
export function sleep(
  ms: number,
  signal: AbortSignal | readonly AbortSignal[],
  clock: Pick<Clock, "after"> = SYSTEM_CLOCK,
): Promise<void> {
  const signals = [signal].flat();
  if (signals.some(({ aborted }) => aborted)) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      for (const cleanup of cleanups) cleanup();
      resolve();
    };
    const cleanups = [clock.after(ms, end), ...signals.map((each) => onAbort(each, end))];
  });
}

/**
 * Follows a promise, but rejects with the signal's reason as soon as that aborts. In a loop, use this instead of
 * `Promise.race`: a promise that stays pending keeps the result of every race that it has lost in memory.
 */
export function unlessAborted<Result>(promise: Promise<Result>, signal: AbortSignal | undefined): Promise<Result> {
  if (signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    const stopListening = onAbort(signal, () => reject(signal.reason));
    promise.then(resolve, reject).finally(stopListening);
  });
}

/** Waits for `work`, for `ms` at most. Resolves with whether it ended in time. */
export function endsWithin(work: Promise<unknown>, ms: number, clock: Pick<Clock, "after">): Promise<boolean> {
  return new Promise((resolve) => {
    const cancel = clock.after(ms, () => resolve(false));
    const end = (): void => {
      cancel();
      resolve(true);
    };
    work.then(end, end);
  });
}
