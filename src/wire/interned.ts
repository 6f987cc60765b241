/**
 * A cache of strings that are decoded again and again, such as members' addresses and ids. The same bytes yield the
 * same string, which is built only once.
 *
 * @module
 */

import { remember } from "../base/remembered.ts";
import { LIMITS } from "../base/limits.ts";

interface Known {
  readonly bytes: Uint8Array;
  readonly text: string;
}

const FNV_OFFSET = 0x811c_9dc5;
const FNV_PRIME = 0x0100_0193;

/** A cache of strings of one kind, keyed by their bytes. */
export class Interned {
  /** Keyed by a 30-bit hash. On a collision, the newer string wins. */
  readonly #known = new Map<number, Known>();

  /** Returns the cached string for these bytes, if any. */
  find(bytes: Uint8Array, start: number, length: number): string | undefined {
    const known = this.#known.get(hash(bytes, start, length));
    return known !== undefined && isSame(known.bytes, bytes, start, length) ? known.text : undefined;
  }

  /** Caches the string for these bytes and returns it. */
  keep(bytes: Uint8Array, start: number, length: number, text: string): string {
    // Copy by hand: `bytes` may be a Node Buffer, whose `slice` shares memory instead of copying.
    const copy = new Uint8Array(length);
    for (let at = 0; at < length; at++) copy[at] = bytes[start + at] ?? 0;
    return remember(this.#known, LIMITS.internedTexts, hash(bytes, start, length), { bytes: copy, text }).text;
  }
}

/** FNV-1a, folded to 30 bits so that V8 stores it unboxed. */
function hash(bytes: Uint8Array, start: number, length: number): number {
  let value = FNV_OFFSET;
  for (let at = start; at < start + length; at++) value = Math.imul(value ^ (bytes[at] ?? 0), FNV_PRIME);
  return (value ^ (value >>> 30)) & 0x3fff_ffff;
}

function isSame(known: Uint8Array, bytes: Uint8Array, start: number, length: number): boolean {
  if (known.length !== length) return false;
  for (let at = 0; at < length; at++) if (known[at] !== bytes[start + at]) return false;
  return true;
}
