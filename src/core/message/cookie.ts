/**
 * Cookies. A process presents a cookie with every datagram to prove that it receives traffic at its address. An
 * attacker that cannot read that traffic cannot impersonate the process, even if it knows every boot.
 *
 * Like a SYN cookie, it is a keyed hash, here of the recipient's boot and address. Only the recipient has to store it,
 * so a flood of unknown senders costs no memory.
 *
 * @module
 */

import type { Boot, Cookie } from "./message.ts";
import { siphash, type SipKey } from "../util/siphash.ts";

/** Returns the cookie that the process `boot` at `address` must present: 16 hex digits, never all zero. */
export function cookieOf(key: SipKey, address: string, boot: Boot): Cookie {
  const text = boot + address;
  const bytes = Uint8Array.from(text, (character) => character.charCodeAt(0));
  const cookie = siphash(key, bytes);
  return cookie === NOTHING ? ONE : cookie;
}

const NOTHING = "0".repeat(16);
const ONE = "1".padStart(16, "0");
