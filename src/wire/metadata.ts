/**
 * The wire format of metadata: a two-byte length, then JSON in UTF-8.
 *
 * @module
 */

import { parseMetadata } from "../core/message/metadata.ts";
import { BOUNDS } from "../base/limits.ts";
import type { ByteReader, ByteWriter } from "./bytes.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true });

export function writeMetadata(writer: ByteWriter, text: string): void {
  const bytes = encoder.encode(text);
  writer.u16(bytes.length);
  writer.raw(bytes);
}

/** Reads metadata. Anything but a JSON object or `null` within the size limit fails the reader. */
export function readMetadata(reader: ByteReader): string {
  const length = reader.u16();
  const text = length > BOUNDS.maxMetadataBytes ? "" : decodeOrEmpty(reader.raw(length));
  if (parseMetadata(text) === undefined) reader.fail();
  return text;
}

function decodeOrEmpty(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch {
    return "";
  }
}
