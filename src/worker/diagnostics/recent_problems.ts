/**
 * Limits the warnings about many problems, so that neither a lasting problem nor a stranger can flood the log.
 *
 * @module
 */

import { type Bucket, fullBucket, takeToken } from "../../core/util/bucket.ts";
import { LIMITS } from "../../base/limits.ts";

/** Quiet time after which a problem is over, in ms. */
const OVER = 60_000;

interface Problem {
  seenAt: number;
  readonly onOver: (() => void) | undefined;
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
   * @param onOver Called once a problem that was news has stopped occurring.
   * @returns Whether to warn now: the problem is new, and the limit on all warnings allows it.
   */
  isNews(key: string, now: number, onOver?: () => void): boolean {
    const known = this.#problems.get(key);
    if (known !== undefined && now - known.seenAt < OVER) {
      known.seenAt = now;
      return false;
    }
    // A warning that the bucket refuses is given at a later occurrence.
    if (!takeToken(this.#bucket, LIMITS.warnings, now)) return false;
    this.#problems.set(key, { seenAt: now, onOver });
    for (const oldest of this.#problems.keys()) {
      if (this.#problems.size <= LIMITS.recentProblems) break;
      this.#problems.delete(oldest);
    }
    return true;
  }

  /** Ends the problems that are over. */
  expire(now: number): void {
    for (const [key, { seenAt, onOver }] of this.#problems) {
      if (now - seenAt < OVER) continue;
      this.#problems.delete(key);
      onOver?.();
    }
  }
}
