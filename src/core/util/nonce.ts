/**
 * Nonces: numbers that only their recipient can echo. They distinguish a peer from a spoofer, so a nonce must not be
 * predictable from others. Each kind of recipient therefore has its own stream.
 *
 * @module
 */

import type { Genuine } from "./access.ts";
import type { SipKey } from "./siphash.ts";

/** The state of Chris Doty-Humphrey's sfc32 (PractRand): three words and a counter. A copy would repeat nonces. */
export type Words = [number, number, number, number] & Genuine;

/** Outputs to discard until every seed word has affected every bit. */
const WARM_UP = 12;

/** Number of 32-bit words that seed the streams and the cookie key. */
export const NONCE_SEED_WORDS = 12;

/**
 * A member's secrets. Configured members and strangers get nonces from separate streams, so that a stranger cannot
 * predict those of a configured member.
 */
export interface Nonces {
  readonly configured: Words;
  readonly strangers: Words;
  readonly cookieKey: SipKey;
}

/**
 * Creates the streams from {@linkcode NONCE_SEED_WORDS} random words. Missing words default to 0, or to 1 for a
 * stream's counter.
 */
export function createNonces(seed: readonly number[]): Nonces {
  const words = (from: number): Words => {
    const [a = 0, b = 0, c = 0, d = 1] = seed.slice(from, from + 4);
    const state = [a | 0, b | 0, c | 0, d | 0] as Words;
    for (let i = 0; i < WARM_UP; i++) nextWord(state);
    return state;
  };
  const [k0 = 0, k1 = 0, k2 = 0, k3 = 0] = seed.slice(8);
  return { configured: words(0), strangers: words(4), cookieKey: [k0, k1, k2, k3] };
}

/** The next nonce of a stream: 53 random bits, never 0. */
export function drawNonce(words: Words): number {
  const high = nextWord(words) >>> 11;
  return high * 2 ** 32 + nextWord(words) || 1;
}

function nextWord(words: Words): number {
  const [a, b, c, counter] = words;
  const sum = (((a + b) | 0) + counter) | 0;
  words[0] = b ^ (b >>> 9);
  words[1] = (c + (c << 3)) | 0;
  words[2] = (((c << 21) | (c >>> 11)) + sum) | 0;
  words[3] = (counter + 1) | 0;
  return sum >>> 0;
}
