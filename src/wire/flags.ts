/**
 * Reads flag bits. A later minor version of the protocol may give unused bits a meaning, so unknown bits are ignored in
 * a datagram of a later version. For any other datagram the caller passes `exact`, and an unknown bit is an error.
 *
 * @module
 */

import type { ByteReader } from "./bytes.ts";

/**
 * Reads one byte of flags. `meant` has the bits that this version knows. With `exact`, any other bit fails the reader.
 */
export function readFlags(reader: ByteReader, meant: number, exact: boolean): number {
  return known(reader, reader.u8(), meant, exact);
}

/** Returns `flags`, which the caller has already read, after the same check as in {@linkcode readFlags}. */
export function known(reader: ByteReader, flags: number, meant: number, exact: boolean): number {
  if (exact && flags & ~meant) reader.fail();
  return flags;
}
