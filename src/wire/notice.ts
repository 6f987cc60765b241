/**
 * Encodes and decodes _notices_. A process that drops a datagram because of a wrong cluster name or secret replies with
 * a notice, which gives only the reason, in plaintext. Otherwise the sender would never learn why it is ignored. The
 * receiver of a notice only logs a warning, and never answers it.
 *
 * @module
 */

import type { Boot } from "../core/message/message.ts";
import { BOOT_BYTES } from "../core/message/size.ts";
import { BOUNDS } from "../base/limits.ts";
import { isPrintable } from "../base/printable.ts";
import { ByteReader, ByteWriter, decodeText } from "./bytes.ts";
import { crc32 } from "./checksum.ts";
import { CHECKSUM_BYTES, FIXED_BYTES, headerPrefix, MAGIC, MAJOR, NOTICE } from "./header.ts";

/** The reasons that a notice can give. A reason's index is its code on the wire. */
const NOTICE_REASONS = ["other-cluster", "unsealed", "sealed", "bad-seal"] as const;

/** A drop reason that is reported to the sender. */
export type NoticeReason = typeof NOTICE_REASONS[number];

/** The contents of a notice. */
export interface Notice {
  /** The cluster of the process that refuses. */
  readonly cluster: string;
  readonly from: Boot;
  /** The process whose datagram was refused. */
  readonly to: Boot;
  readonly reason: NoticeReason;
}

/** The sender that a datagram's header names. Nothing has verified that the header is true. */
export interface Origin {
  readonly cluster: string;
  readonly from: Boot;
}

/** Whether a drop for this reason triggers a notice. */
export function isNoticeable(reason: string): reason is NoticeReason {
  return (NOTICE_REASONS as readonly string[]).includes(reason);
}

/** Whether the datagram is marked as a notice. Does not validate it. */
export function isNotice(bytes: Uint8Array): boolean {
  return bytes[4] === NOTICE;
}

/** Encodes a notice as a datagram. */
export function writeNotice({ cluster, from, to, reason }: Notice): Uint8Array {
  const prefix = headerPrefix(cluster, from, NOTICE);
  const bytes = new Uint8Array(prefix.length + BOOT_BYTES + 1 + CHECKSUM_BYTES);
  const writer = new ByteWriter(bytes);
  writer.raw(prefix);
  writer.boot(to, "to");
  writer.u8(NOTICE_REASONS.indexOf(reason));
  writer.u32(crc32(bytes, writer.length));
  return bytes;
}

/** Decodes a notice. Returns undefined if the datagram is not a valid notice. */
export function readNotice(bytes: Uint8Array): Notice | undefined {
  const end = bytes.length - CHECKSUM_BYTES;
  const reader = new ByteReader(bytes);
  if (end < 0 || !isNotice(bytes) || reader.reset(bytes, end).u32() !== crc32(bytes, end)) return undefined;
  const origin = readOrigin(bytes);
  if (origin === undefined) return undefined;
  reader.reset(bytes, origin.length, end);
  const to = reader.bootOrNone(false);
  const reason = NOTICE_REASONS[reader.u8()];
  if (reader.failed || reader.left > 0 || reason === undefined) return undefined;
  return { cluster: origin.cluster, from: origin.from, to, reason };
}

/** Reads the claimed sender of a datagram of this protocol, and the offset at which its header continues. */
export function readOrigin(bytes: Uint8Array): Origin & { readonly length: number } | undefined {
  const reader = new ByteReader(bytes).reset(bytes);
  if (reader.u16() !== MAGIC || reader.u8() !== MAJOR) return undefined;
  reader.reset(bytes, FIXED_BYTES);
  const size = reader.u8();
  // Anybody can have sent these bytes, so the decoded strings are kept out of the caches, which a flood could fill.
  const cluster = size > BOUNDS.maxNameBytes ? undefined : decodeText(reader.raw(size));
  const from = reader.bootOrNone(false);
  const isSound = !reader.failed && from !== "" && cluster !== undefined && cluster !== "" && isPrintable(cluster);
  return isSound ? { cluster, from, length: reader.position } : undefined;
}
