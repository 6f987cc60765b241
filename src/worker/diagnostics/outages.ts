/**
 * Limits warnings to one per outage, so neither an ongoing problem nor a stranger can flood the log.
 *
 * @module
 */

import { type Bucket, fullBucket, takeToken } from "../../core/util/bucket.ts";
import { LIMITS } from "../../base/limits.ts";

/** Quiet time after which a recurring problem counts as a new outage, in ms. */
const OVER = 60_000;
/** Time after which an ongoing problem is reported again, in ms. */
export const AGAIN = 600_000;

interface Outage {
  seenAt: number;
  readonly saidAt: number;
}

/** Tracks ongoing outages. Times are monotonic ms. */
export class Outages {
  readonly #outages = new Map<string, Outage>();
  readonly #bucket: Bucket;

  constructor(now: number) {
    this.#bucket = fullBucket(LIMITS.warnings, now);
  }

  /**
   * Records an occurrence of a problem.
   *
   * @param trouble Identifies the problem and the peer involved.
   * @returns Whether to report it now: it is new or was last reported ten minutes ago, and the rate limit allows it.
   */
  isNews(trouble: string, now: number): boolean {
    const known = this.#outages.get(trouble);
    if (known !== undefined && now - known.seenAt < OVER && now - known.saidAt < AGAIN) {
      known.seenAt = now;
      return false;
    }
    if (!takeToken(this.#bucket, LIMITS.warnings, now)) return false;
    this.#outages.delete(trouble);
    this.#outages.set(trouble, { seenAt: now, saidAt: now });
    for (const oldest of this.#outages.keys()) {
      if (this.#outages.size <= LIMITS.outages) break;
      this.#outages.delete(oldest);
    }
    return true;
  }
}
