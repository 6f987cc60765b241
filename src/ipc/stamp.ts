/**
 * The time at which the application's thread last ran, in shared memory. From its age, the worker that runs the
 * election knows for how long that thread has been blocked.
 *
 * It has two times. A thread that makes _progress_ within one long _turn_ of its event loop is not stalled, but it
 * makes no calls to the witness.
 *
 * In turn, the worker notes each block that it has watched. The application's thread alone cannot tell a block from a
 * pause of the whole process.
 *
 * @module
 */

const [TURN, PROGRESS, BLOCK] = [0, 1, 2];

/** Times in ms on the application thread's monotonic clock, with a precision of one microsecond. */
export class Stamp {
  /** The shared memory to pass to the other thread. */
  readonly buffer: SharedArrayBuffer;
  readonly #cells: BigInt64Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(3 * BigInt64Array.BYTES_PER_ELEMENT)) {
    this.buffer = buffer;
    this.#cells = new BigInt64Array(buffer);
  }

  /** Notes a turn, which is progress too. */
  write(now: number): void {
    this.#store(TURN, now);
    this.#store(PROGRESS, now);
  }

  writeProgress(now: number): void {
    this.#store(PROGRESS, now);
  }

  /** Returns the time of the last turn. */
  read(): number {
    return this.#load(TURN);
  }

  readProgress(): number {
    return this.#load(PROGRESS);
  }

  /** Notes that the worker has found this thread blocked since the progress at `stamped`. */
  writeBlock(stamped: number): void {
    this.#store(BLOCK, stamped);
  }

  /** Returns when the last such block began. */
  readBlock(): number {
    return this.#load(BLOCK);
  }

  #store(cell: number, now: number): void {
    Atomics.store(this.#cells, cell, BigInt(Math.floor(now * 1000)));
  }

  #load(cell: number): number {
    return Number(Atomics.load(this.#cells, cell)) / 1000;
  }
}
