/**
 * Duration histograms in shared memory. They have constant size and can be read without messaging.
 *
 * @module
 */

/** Upper bounds of the buckets, in ms. A final bucket is unbounded. */
export const DURATION_CLASSES: readonly number[] = [0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500];

/** Cells per record: a count and a sum for each bucket. */
export const DURATION_CELLS: number = 2 * (DURATION_CLASSES.length + 1);

/** A histogram of durations. */
export interface DurationStats {
  /** Inclusive upper bounds of the buckets, in ms. A final bucket is unbounded. */
  readonly upTo: readonly number[];
  /** The number of samples in each bucket. */
  readonly counts: readonly number[];
  /** The sum of the samples in each bucket, in ms. */
  readonly sums: readonly number[];
}

/** A duration histogram with a single writer. */
export class DurationRecord {
  readonly #cells: Float64Array;

  /** Keeps the histogram in `cells`, whose length must be {@linkcode DURATION_CELLS}. */
  constructor(cells: Float64Array) {
    this.#cells = cells;
  }

  /** Records a sample. */
  add(ms: number): void {
    const at = DURATION_CLASSES.findIndex((most) => ms <= most);
    const count = at === -1 ? DURATION_CLASSES.length : at;
    const sum = DURATION_CLASSES.length + 1 + count;
    this.#cells[count] = (this.#cells[count] ?? 0) + 1;
    this.#cells[sum] = (this.#cells[sum] ?? 0) + ms;
  }

  /** Returns a snapshot. */
  read(): DurationStats {
    const classes = DURATION_CLASSES.length + 1;
    return {
      upTo: DURATION_CLASSES,
      counts: [...this.#cells.subarray(0, classes)],
      sums: [...this.#cells.subarray(classes, 2 * classes)],
    };
  }
}
