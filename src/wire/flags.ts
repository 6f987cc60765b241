/**
 * Flag bits. A later minor version may assign the unused ones.
 *
 * @module
 */

import type { ByteReader } from "./bytes.ts";

/** Reads one byte of flags. With `exact`, a bit outside `meant` fails the reader. */
export function readFlags(reader: ByteReader, meant: number, exact: boolean): number {
  return known(reader, reader.u8(), meant, exact);
}

/** Validates and returns `flags`. With `exact`, a bit outside `meant` fails the reader. */
export function known(reader: ByteReader, flags: number, meant: number, exact: boolean): number {
  if (exact && flags & ~meant) reader.fail();
  return flags;
}
