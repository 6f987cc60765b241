/**
 * Limits the messages queued from the loop to the application thread. A blocked thread consumes none, so peers could
 * otherwise grow the queue without bound.
 *
 * @module
 */

import { LIMITS } from "../base/limits.ts";
import type { EncodedMessage } from "./protocol.ts";

/** Per-message overhead in bytes, for the name, the sender and the runtime's bookkeeping. */
const ENVELOPE = 1024;

/** Counts the queued bytes in memory shared by both threads. */
export class Backlog {
  /** The buffer from which the other thread constructs its side. */
  readonly buffer: SharedArrayBuffer;
  readonly #waiting: Int32Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.buffer = buffer;
    this.#waiting = new Int32Array(buffer);
  }

  /** Number of bytes currently queued. */
  get bytes(): number {
    return Atomics.load(this.#waiting, 0);
  }

  /**
   * Reserves room for a message that the loop is about to post. Returns false and reserves nothing if the backlog is
   * full.
   */
  admits(message: EncodedMessage): boolean {
    const size = sizeOf(message);
    if (this.bytes + size > LIMITS.backlogBytes) return false;
    Atomics.add(this.#waiting, 0, size);
    return true;
  }

  /** Frees the room of a message that the application thread has received. */
  taken(message: EncodedMessage): void {
    Atomics.sub(this.#waiting, 0, sizeOf(message));
  }
}

function sizeOf({ body }: EncodedMessage): number {
  return ENVELOPE + body.length;
}
