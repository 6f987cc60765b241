/**
 * Reads a response's body from a server that may send too much.
 *
 * @module
 */

import { Buffer } from "node:buffer";

/** Reads the whole body as UTF-8. Rejects with the result of `tooLong` once it exceeds `limit` bytes. */
export async function boundedText(
  body: AsyncIterable<Uint8Array>,
  limit: number,
  tooLong: (limit: number) => Error,
): Promise<string> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of body) {
    length += chunk.length;
    if (length > limit) throw tooLong(limit);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}
