/**
 * Buffers for outgoing datagrams. The system may read a datagram after the send call returns, so each needs its own
 * copy. A buffer is reused once its send completes.
 *
 * @module
 */

/** A datagram and its send completion callback. */
export interface Outgoing {
  readonly bytes: Uint8Array;
  readonly sent: (error: Error | null) => void;
}

/** Limits on pooled buffers. Datagrams keep using the same few lengths. */
const KEPT_LENGTHS = 64;
const KEPT_BYTES = 2048;

/** A pool of datagram buffers. */
export class OutgoingPool {
  /** Free buffers, keyed by length. */
  readonly #free = new Map<number, Outgoing[]>();
  readonly #failed: () => void;
  #size = 0;

  /** `failed` is called for each datagram that could not be sent. */
  constructor(failed: () => void) {
    this.#failed = failed;
  }

  /** Number of free buffers. */
  get size(): number {
    return this.#size;
  }

  /** A copy of `bytes`, to be sent once. */
  copy(bytes: Uint8Array): Outgoing {
    const outgoing = this.#take(bytes.length) ?? this.#make(bytes.length);
    outgoing.bytes.set(bytes);
    return outgoing;
  }

  #take(length: number): Outgoing | undefined {
    const free = this.#free.get(length)?.pop();
    if (free !== undefined) this.#size--;
    return free;
  }

  #make(length: number): Outgoing {
    const outgoing: Outgoing = {
      bytes: new Uint8Array(length),
      sent: (error) => {
        if (error) this.#failed();
        this.#keep(outgoing);
      },
    };
    return outgoing;
  }

  #keep(outgoing: Outgoing): void {
    const { length } = outgoing.bytes;
    if (length > KEPT_BYTES) return;
    // Clear a full pool, or lengths that are no longer used would occupy it forever.
    if (this.#size >= KEPT_LENGTHS) this.#clear();
    const free = this.#free.get(length);
    if (free === undefined) this.#free.set(length, [outgoing]);
    else free.push(outgoing);
    this.#size++;
  }

  #clear(): void {
    this.#free.clear();
    this.#size = 0;
  }
}
