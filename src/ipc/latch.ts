/**
 * A latch in shared memory. One thread opens it, and another can block on it.
 *
 * It also counts requests. The waiting thread calls `shut` for each request that it sends. The other thread calls
 * `acknowledge` when it has acted on a request, and `open` when the outcome is complete, which may be later.
 *
 * @module
 */

/** The index of the cell that counts the requests which the opening thread has not acted on. */
const PENDING = 1;

/** One thread's side of the latch. Each thread constructs its own over the same buffer. */
export class Latch {
  /** The buffer from which the other thread constructs its side. */
  readonly buffer: SharedArrayBuffer;
  readonly #cell: Int32Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT)) {
    this.buffer = buffer;
    this.#cell = new Int32Array(buffer);
  }

  /** Closes the latch for a new request. */
  shut(): void {
    Atomics.store(this.#cell, 0, 0);
    Atomics.add(this.#cell, PENDING, 1);
  }

  /** Records that this thread has acted on one request. The latch may open later. */
  acknowledge(): void {
    if (Atomics.sub(this.#cell, PENDING, 1) === 1) Atomics.notify(this.#cell, PENDING);
  }

  /** Blocks this thread until every request is acknowledged, for at most `ms`. Returns whether they are. */
  waitForAcknowledgements(ms: number): boolean {
    for (let pending; (pending = Atomics.load(this.#cell, PENDING)) > 0;) {
      if (ms <= 0 || Atomics.wait(this.#cell, PENDING, pending, ms) === "timed-out") return false;
    }
    return true;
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
