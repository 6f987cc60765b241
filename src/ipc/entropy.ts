/**
 * The unpredictable values of one start. The application's thread draws them, so that a worker without a secret never
 * loads the runtime's cryptography.
 *
 * @module
 */

import type { MemberConfig } from "../core/input.ts";
import { NONCE_SEED_WORDS } from "../core/util/nonce.ts";
import { randomBoot } from "./random_boot.ts";

/** Values for one loop. They must never be used again. */
export interface Entropy extends Pick<MemberConfig, "boot" | "nonceSeed"> {
  /** A key for the witness's record: 64 hex digits. */
  readonly key: string;
}

function drawKey(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(32)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Draws fresh values. */
export function drawEntropy(): Entropy {
  return {
    boot: randomBoot(),
    nonceSeed: [...crypto.getRandomValues(new Uint32Array(NONCE_SEED_WORDS))],
    key: drawKey(),
  };
}
