/**
 * Reusable scratch memory.
 *
 * @module
 */

import { remember } from "../base/remembered.ts";
import { LIMITS } from "../base/limits.ts";

/**
 * Only views that end before `END` are cached, and at most `COUNT` of them. Most datagrams have one of a few lengths.
 */
const { end: END, count: COUNT } = LIMITS.cachedViews;

/** A buffer that caches its views, to avoid allocating one per datagram. */
export class Scratch {
  readonly bytes: Uint8Array;
  /** Keyed by start and end, packed into one number. */
  readonly #views = new Map<number, Uint8Array>();

  constructor(size: number) {
    this.bytes = new Uint8Array(size);
  }

  /** The bytes from `start` up to, not including, `end`. */
  view(start: number, end: number): Uint8Array {
    if (end >= END) return this.bytes.subarray(start, end);
    const key = start * END + end;
    return this.#views.get(key) ?? remember(this.#views, COUNT, key, this.bytes.subarray(start, end));
  }
}
