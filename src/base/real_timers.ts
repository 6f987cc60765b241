/**
 * Timers that an application's test does not fake.
 *
 * @module
 */

import { clearTimeout, setTimeout } from "node:timers";
import type { Clock } from "./clock.ts";

/** They are imported from `node:timers`, so a test that fakes the global timers neither stops nor runs them. */
export const REAL_TIMERS: Pick<Clock, "after"> = {
  after(ms, run): () => void {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};

/**
 * Delays a call that can only end at once, as on a closed member. A loop that retries it would otherwise starve the
 * close, and keep a signal from ending the process.
 */
export function nextTask(): Promise<void> {
  return new Promise((resolve) => REAL_TIMERS.after(0, resolve));
}
