/**
 * A wait with a time limit.
 *
 * @module
 */

import type { Clock } from "./clock.ts";

/** Waits for `work`, for `ms` at most. Resolves with whether it ended in time, and leaves no timer behind. */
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
