/**
 * Summary statistics.
 *
 * @module
 */

/** Returns the nearest-rank percentile. With 30 values, p99 is the maximum. */
export function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((one, other) => one - other);
  return sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)] ?? NaN;
}

/** Returns the nearest-rank median. */
export function median(values: readonly number[]): number {
  return percentile(values, 0.5);
}

/** The greatest value. */
export function greatest(values: readonly number[]): number {
  return percentile(values, 1);
}

/** The arithmetic mean. */
export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
