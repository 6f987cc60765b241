/**
 * The time at which the application's thread last ran, in shared memory. From its age, the worker that runs the
 * election knows for how long that thread has been blocked.
 *
 * @module
 */

/** A time in ms on the application thread's monotonic clock, with a precision of one microsecond. */
export class Stamp {
  /** The shared memory to pass to the other thread. */
  readonly buffer: SharedArrayBuffer;
  readonly #cell: BigInt64Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT)) {
    this.buffer = buffer;
    this.#cell = new BigInt64Array(buffer);
  }

  write(now: number): void {
    Atomics.store(this.#cell, 0, BigInt(Math.floor(now * 1000)));
  }

  read(): number {
    return Number(Atomics.load(this.#cell, 0)) / 1000;
  }
}
