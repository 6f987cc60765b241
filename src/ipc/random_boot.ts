/**
 * Generates a _boot_: the random id that tells one start of a member from all others.
 *
 * @module
 */

import type { Boot } from "../core/message/message.ts";

/** 64 random bits as 16 hex digits. */
export function randomBoot(): Boot {
  const bytes = crypto.getRandomValues(new Uint8Array(8));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
