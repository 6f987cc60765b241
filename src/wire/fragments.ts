/**
 * Splits custom messages, which an application passes to `send` or `publish`, into fragments that fit in datagrams.
 *
 * A message consists of a one-byte name length, the UTF-8 name and the value. It is split into equal chunks, and only
 * the last may be shorter. The index, count and total determine each chunk's offset and length, so chunks cannot
 * overlap or leave gaps.
 *
 * @module
 */

import { INTEGER_BYTES } from "../core/message/size.ts";
import { BOUNDS, LIMITS } from "../base/limits.ts";
import { ByteReader } from "./bytes.ts";
import { envelopeBytes } from "./header.ts";

/** One fragment of a custom message. */
export interface DataFragment {
  readonly kind: "data";
  /** Whether the name refers to a channel (`publish`) rather than an event (`send`). */
  readonly channel: boolean;
  /** The sender's sequence number for the message. */
  readonly message: number;
  /** The zero-based index of this fragment. */
  readonly index: number;
  /** Number of fragments in the message. */
  readonly count: number;
  /** Bytes of the whole message, its name included. */
  readonly total: number;
  /** In a decoded fragment, this is a view of the datagram rather than a copy. */
  readonly payload: Uint8Array;
}

/** A complete custom message. */
export interface CustomMessage {
  readonly channel: boolean;
  readonly name: string;
  /** The encoded value. */
  readonly value: Uint8Array;
}

/** The size of a fragment's fields before its payload: kind, flags, message, index, count and total. */
const FRAGMENT_BYTES = 1 + 1 + INTEGER_BYTES + 2 + 2 + 4;
const MAX_TOTAL = 1 + BOUNDS.maxNameBytes + LIMITS.messageBytes;
/**
 * The most fragments that a valid message can have: those of the largest message, sent in the smallest datagrams with
 * the longest header. No member sends a higher count, so a fragment that claims one is refused.
 */
const MAX_COUNT = Math.ceil(
  MAX_TOTAL / (BOUNDS.minPacketSize - FRAGMENT_BYTES - envelopeBytes(BOUNDS.maxNameBytes, true)),
);

const encoder = new TextEncoder();

/** Returns the maximum fragment payload, in bytes, for datagrams of at most `maxPacketSize`. */
export function payloadRoom(maxPacketSize: number, clusterBytes: number, sealed: boolean): number {
  return maxPacketSize - envelopeBytes(clusterBytes, sealed) - FRAGMENT_BYTES;
}

/**
 * Splits a message into fragments of at most `room` payload bytes. `number` distinguishes it from the sender's other
 * messages. Throws a RangeError if the name is empty or exceeds `BOUNDS.maxNameBytes`, or the value exceeds
 * `LIMITS.messageBytes`.
 */
export function fragment(message: CustomMessage, number: number, room: number): DataFragment[] {
  const bytes = join(message);
  const total = bytes.length;
  const size = Math.ceil(total / Math.ceil(total / room));
  const count = Math.ceil(total / size);
  return Array.from({ length: count }, (_, index) => ({
    kind: "data",
    channel: message.channel,
    message: number,
    index,
    count,
    total,
    payload: bytes.subarray(index * size, (index + 1) * size),
  }));
}

function join(message: CustomMessage): Uint8Array {
  const name = encoder.encode(message.name);
  if (name.length === 0 || name.length > BOUNDS.maxNameBytes) {
    throw new RangeError(`Cannot send: "name" must be 1 to ${BOUNDS.maxNameBytes} bytes of UTF-8, got ${name.length}`);
  }
  if (message.value.length > LIMITS.messageBytes) {
    throw new RangeError(
      `Cannot send: "data" must be at most ${LIMITS.messageBytes} bytes when encoded, got ${message.value.length}`,
    );
  }
  const bytes = new Uint8Array(1 + name.length + message.value.length);
  bytes[0] = name.length;
  bytes.set(name, 1);
  bytes.set(message.value, 1 + name.length);
  return bytes;
}

/** Copies the name and value out of a complete message. Returns `undefined` if it has no valid name. */
export function split(channel: boolean, bytes: Uint8Array): CustomMessage | undefined {
  const reader = new ByteReader(bytes);
  const name = reader.text(BOUNDS.maxNameBytes);
  return reader.failed ? undefined : { channel, name, value: bytes.slice(reader.position) };
}

/** Returns a chunk's offset and length, or `undefined` if the layout is invalid or the message is too large. */
export function chunkOf(
  index: number,
  count: number,
  total: number,
): { readonly start: number; readonly length: number } | undefined {
  if (index >= count || count > MAX_COUNT || total === 0 || total > MAX_TOTAL) return undefined;
  const size = Math.ceil(total / count);
  if (Math.ceil(total / size) !== count) return undefined;
  return { start: index * size, length: Math.min(size, total - index * size) };
}
