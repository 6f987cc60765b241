/**
 * Validates the `metadata` option.
 *
 * @module
 */

import { type Checks, JOIN } from "../base/checks.ts";
import { MACHINE_BYTES, metadataBytes, RECORD_STATUS_BYTES, textBytes } from "../core/message/size.ts";
import { BOUNDS } from "../base/limits.ts";

const SIZE = `at most ${BOUNDS.maxMetadataBytes} bytes as JSON`;

/** Reads `metadata` as JSON text, and checks that it fits into a datagram of `maxPacketSize` bytes. */
export function readMetadata(
  value: unknown,
  maxPacketSize: number,
  hasWitness = false,
  checks: Checks = JOIN,
): string | undefined {
  if (value === undefined) return undefined;
  if (value !== null && !isPlainObject(value)) {
    throw checks.wrongType("metadata", "a plain object, like { url }", value);
  }
  checkJson("metadata", value, [], checks);
  const text = JSON.stringify(value);
  const bytes = textBytes(text);
  if (bytes > BOUNDS.maxMetadataBytes) {
    throw checks.outOfRange("metadata", SIZE, bytes);
  }
  // With a witness, messages also carry a status of `RECORD_STATUS_BYTES`. The hash of the machine's name is part of
  // that status, but is not counted, because `minPacketSize` has enough unused bytes for it.
  const least = BOUNDS.minPacketSize + metadataBytes(text) + (hasWitness ? RECORD_STATUS_BYTES - MACHINE_BYTES : 0);
  if (maxPacketSize >= least) return text;
  throw checks.outOfRange("maxPacketSize", `at least ${least} to carry ${bytes} bytes of "metadata"`, maxPacketSize);
}

function isPlainObject(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  const prototype = Object.getPrototypeOf(value);
  // Do not compare with Object.prototype, because test runners create objects in other realms.
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Rejects values that JSON would silently change or drop. */
function checkJson(path: string, value: unknown, parents: readonly unknown[], checks: Checks): void {
  if (value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)) return;
  if (!Array.isArray(value) && !isPlainObject(value)) {
    throw checks.wrongType(path, "a string, a finite number, a boolean, null, an array or a plain object", value);
  }
  if (parents.includes(value)) throw checks.wrongType(path, "free of cycles", value);
  // Each level takes at least two bytes. Much deeper values would overflow the stack before they could be measured.
  if (2 * parents.length > BOUNDS.maxMetadataBytes) {
    throw new RangeError(checks.message(`"metadata" must be ${SIZE}, got more than ${parents.length} levels`));
  }
  for (const [key, item] of Object.entries(value)) {
    if (item !== undefined || Array.isArray(value)) checkJson(`${path}.${key}`, item, [...parents, value], checks);
  }
}
