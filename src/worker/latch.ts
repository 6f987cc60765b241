/**
 * A latch in shared memory. One thread opens it, and another can block on it.
 *
 * @module
 */

/** Both threads hold one of these over the same buffer. */
export class Latch {
  /** The buffer from which the other thread constructs its side. */
  readonly buffer: SharedArrayBuffer;
  readonly #cell: Int32Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.buffer = buffer;
    this.#cell = new Int32Array(buffer);
  }

  /** Closes the latch. */
  shut(): void {
    Atomics.store(this.#cell, 0, 0);
  }

  /** Opens the latch and wakes all waiters. */
  open(): void {
    Atomics.store(this.#cell, 0, 1);
    Atomics.notify(this.#cell, 0);
  }

  /** Blocks this thread until the latch opens, for at most `ms`. Returns whether it is open. */
  wait(ms: number): boolean {
    return ms > 0 && Atomics.wait(this.#cell, 0, 0, ms) !== "timed-out" || Atomics.load(this.#cell, 0) === 1;
  }
}
