/**
 * How long discovery waits before it resolves a name again.
 *
 * @module
 */

import { doubled } from "../base/backoff.ts";

/**
 * Returns the pause in ms: `refresh` after a success. After the first failure in a row it is `retry`, which then
 * doubles up to `refresh`. A jitter of 20% either way keeps members that start together from asking in lockstep.
 */
export function lookUpPause(failures: number, retry: number, refresh: number): number {
  const pause = failures === 0 ? refresh : doubled(retry, Math.min(failures - 1, 16), refresh);
  return pause * (0.8 + 0.4 * Math.random());
}
