/**
 * Limits the warnings about many problems, so that neither a lasting problem nor a stranger can flood the log.
 *
 * @module
 */

import { type Bucket, fullBucket, takeToken } from "../../core/util/bucket.ts";
import { LIMITS } from "../../base/limits.ts";
import { WarningLimit } from "../../base/rate_limit.ts";

/** Quiet time after which a recurring problem counts as a new one, in ms. */
const OVER = 60_000;

interface Problem {
  seenAt: number;
  readonly warnings: WarningLimit;
}

/** The problems that have been warned of. Times are monotonic ms. */
export class RecentProblems {
  readonly #problems = new Map<string, Problem>();
  readonly #bucket: Bucket;

  constructor(now: number) {
    this.#bucket = fullBucket(LIMITS.warnings, now);
  }

  /**
   * Records an occurrence of a problem.
   *
   * @param key Identifies the problem and the peer involved.
   * @returns Whether to warn now: the problem is new or its warning is due again, and the limit on all warnings allows it.
   */
  isNews(key: string, now: number): boolean {
    const known = this.#problems.get(key);
    if (known !== undefined) {
      if (now - known.seenAt < OVER && !known.warnings.allows(now)) {
        known.seenAt = now;
        return false;
      }
      // It now counts as new, so a warning that the bucket refuses is given at a later occurrence.
      this.#problems.delete(key);
    }
    if (!takeToken(this.#bucket, LIMITS.warnings, now)) return false;
    const warnings = new WarningLimit();
    this.#problems.set(key, { seenAt: now, warnings });
    for (const oldest of this.#problems.keys()) {
      if (this.#problems.size <= LIMITS.recentProblems) break;
      this.#problems.delete(oldest);
    }
    return warnings.allows(now);
  }
}
