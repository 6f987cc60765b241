/**
 * A token bucket rate limiter with a burst size and a refill rate.
 *
 * @module
 */

/** The tokens left in a bucket as of `at`, in monotonic ms. */
export interface Bucket {
  tokens: number;
  at: number;
}

/** A bucket's capacity and refill rate. */
export interface Rate {
  readonly atOnce: number;
  readonly perSecond: number;
}

/** Creates a full bucket. */
export function fullBucket({ atOnce }: Rate, now: number): Bucket {
  return { tokens: atOnce, at: now };
}

/** Takes one token. Returns false if none is available. */
export function takeToken(bucket: Bucket, { atOnce, perSecond }: Rate, now: number): boolean {
  bucket.tokens = Math.min(atOnce, bucket.tokens + (now - bucket.at) * perSecond / 1000);
  bucket.at = now;
  if (bucket.tokens < 1) return false;
  bucket.tokens -= 1;
  return true;
}
