/**
 * Reads response bodies with size limits.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import type { IncomingMessage } from "node:http";
import { boundedText } from "../base/bounded_body.ts";

const LINE_FEED = 10;

/** Reads the whole body. Rejects if it exceeds `limit` bytes or is truncated. */
export function textOf(response: IncomingMessage, limit: number): Promise<string> {
  return boundedText(response, limit, tooLong);
}

/** Yields the body's lines as they arrive. Rejects if a line exceeds `limit` bytes. */
export async function* linesOf(
  response: AsyncIterable<Uint8Array>,
  limit: number,
  onChunk: () => void = () => {},
): AsyncGenerator<string, void, void> {
  let pending: Buffer[] = [];
  let length = 0;
  for await (const chunk of response) {
    onChunk();
    let start = 0;
    for (let end = chunk.indexOf(LINE_FEED); end !== -1; end = chunk.indexOf(LINE_FEED, start)) {
      const line = Buffer.concat([...pending, chunk.subarray(start, end)]).toString("utf8");
      pending = [];
      length = 0;
      start = end + 1;
      if (line.trim() !== "") yield line;
    }
    length += chunk.length - start;
    if (length > limit) throw tooLong(limit);
    if (start < chunk.length) pending.push(Buffer.from(chunk.subarray(start)));
  }
}

function tooLong(limit: number): Error {
  return new Error(`The API server's answer is longer than ${limit} bytes`);
}
