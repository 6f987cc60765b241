/**
 * Reads a file whose size is limited.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { builtin } from "./builtin.ts";

const READ_BYTES = 65_536;

/**
 * Returns the bytes of a file, or undefined if it has more than `maxBytes`. Throws the file system's errors.
 */
export function readAtMost(path: string, maxBytes: number): Uint8Array | undefined {
  const { closeSync, fstatSync, openSync, readSync } = builtin("node:fs");
  const file = openSync(path, "r");
  try {
    if (fstatSync(file).size > maxBytes) return undefined;
    // Pipes and devices report no size, so the bytes are counted too.
    const chunks: Uint8Array[] = [];
    const buffer = new Uint8Array(READ_BYTES);
    for (let total = 0; total <= maxBytes;) {
      const length = readSync(file, buffer, 0, buffer.length, null);
      if (length === 0) return Buffer.concat(chunks);
      chunks.push(buffer.slice(0, length));
      total += length;
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}
