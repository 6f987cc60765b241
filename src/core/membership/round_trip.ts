/**
 * Round-trip time estimation, as in TCP (RFC 6298).
 *
 * @module
 */

/** Round-trip statistics, in ms. */
export interface RoundTrips {
  /** The smoothed round-trip time. NaN before the first sample. */
  mean: number;
  /** The round-trip time variation. */
  deviation: number;
  /** The latest sample, and when it was taken. */
  latest: number;
  latestAt: number;
  /** Whether the estimate is only an upper bound, which the next sample replaces. */
  isUpperBound: boolean;
}

const MEAN_GAIN = 1 / 8;
const DEVIATION_GAIN = 1 / 4;
const DEVIATIONS = 4;

/** Adds a round-trip sample. A sample that is only an upper bound is used only until there is an exact sample. */
export function noteRoundTrip(trips: RoundTrips, ms: number, now: number, isUpperBound: boolean): void {
  const isFirst = Number.isNaN(trips.mean) || trips.isUpperBound;
  if (isUpperBound && !isFirst) return;
  trips.isUpperBound = isUpperBound;
  trips.latest = ms;
  trips.latestAt = now;
  if (isFirst) {
    trips.mean = ms;
    trips.deviation = ms / 2;
    return;
  }
  trips.deviation += DEVIATION_GAIN * (Math.abs(ms - trips.mean) - trips.deviation);
  trips.mean += MEAN_GAIN * (ms - trips.mean);
}

/** Returns the ms after which a missing answer is probably lost, or 0 if there are no samples. */
export function answerTime({ mean, deviation }: RoundTrips): number {
  return Number.isNaN(mean) ? 0 : mean + DEVIATIONS * deviation;
}
