/**
 * Limits the messages that wait on their way between the application thread and the network. A blocked thread consumes
 * none, and a thread can produce them faster than a socket sends them, so either queue could grow without bound.
 *
 * @module
 */

import { LIMITS } from "../base/limits.ts";
import { type EncodedMessage, isOwnMessage } from "./protocol.ts";

/** Per-message overhead in bytes, for the name, the sender and the runtime's bookkeeping. */
const ENVELOPE = 1024;

const BYTES = 0;
const REFUSED = 1;

/** Counts the queued bytes of one direction, in memory shared by both threads. */
export class Backlog {
  /** The buffer from which the other thread constructs its side. */
  readonly buffer: SharedArrayBuffer;
  readonly #limit: number;
  readonly #cells: Int32Array;

  constructor(
    direction: keyof typeof LIMITS.backlogBytes,
    buffer: SharedArrayBuffer = new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT),
  ) {
    this.buffer = buffer;
    this.#limit = LIMITS.backlogBytes[direction];
    this.#cells = new Int32Array(buffer);
  }

  /** Number of bytes currently queued. */
  get bytes(): number {
    return Atomics.load(this.#cells, BYTES);
  }

  /**
   * Reserves room for a message that this thread is about to post. Returns false and reserves nothing if the backlog is
   * full.
   */
  admits(message: EncodedMessage): boolean {
    const size = sizeOf(message);
    const hasRoom = this.bytes + size <= this.#limit + (isOwnMessage(message) ? LIMITS.ownMessageBytes : 0);
    if (hasRoom) Atomics.add(this.#cells, BYTES, size);
    else Atomics.add(this.#cells, REFUSED, 1);
    return hasRoom;
  }

  /** Frees the room that `admits` has reserved, once the message has left the queue. */
  taken(message: EncodedMessage): void {
    const size = sizeOf(message);
    if (Atomics.sub(this.#cells, BYTES, size) === size) Atomics.notify(this.#cells, BYTES);
  }

  /** Blocks this thread until no message waits, for at most `ms`. Returns whether none does. */
  waitUntilEmpty(ms: number): boolean {
    const end = performance.now() + ms;
    for (let bytes; (bytes = this.bytes) > 0;) {
      const left = end - performance.now();
      if (left <= 0) return false;
      Atomics.wait(this.#cells, BYTES, bytes, left);
    }
    return true;
  }

  /** Returns the number of messages that were refused since the last call. */
  takeRefused(): number {
    return Atomics.exchange(this.#cells, REFUSED, 0);
  }
}

function sizeOf({ body }: EncodedMessage): number {
  return ENVELOPE + body.length;
}
