/**
 * Warnings for valid but risky options.
 *
 * @module
 */

import { isMesh } from "../core/membership/swim.ts";
import { BOUNDS } from "../limits.ts";
import type { Secrets } from "../wire/wire.ts";
import { CHOSEN } from "./chosen_voters.ts";

const encoder = new TextEncoder();

/** Returns warnings about the options. They never include a secret. */
export function adviceOn(given: { readonly secrets?: Secrets; readonly maxPacketSize?: number }): readonly string[] {
  const { secrets = [], maxPacketSize = BOUNDS.minPacketSize } = given;
  const advice: string[] = [];
  if (maxPacketSize < BOUNDS.minPacketSize) {
    advice.push(
      `"maxPacketSize" is raised from ${maxPacketSize} to ${BOUNDS.minPacketSize} bytes, which the protocol needs; ` +
        "smaller values are deprecated",
    );
  }
  if (secrets.some((secret) => secret !== null && encoder.encode(secret).length < BOUNDS.wiseSecretBytes)) {
    advice.push(
      `"secret" has fewer than ${BOUNDS.wiseSecretBytes} bytes: anyone who captures a datagram can guess it offline; generate a ` +
        'random one with "openssl rand -base64 32"',
    );
  }
  if (secrets.includes(null)) {
    advice.push(
      '"secret" still accepts unsealed datagrams, so it keeps nobody out; remove that entry once all members seal',
    );
  }
  return advice;
}

/** A warning if named elections are costly in a cluster of this size. */
export function adviceOnElections(members: number, voters: number): string | undefined {
  if (isMesh(members - 1) || voters <= CHOSEN) return undefined;
  return `Every member that leads a named election asks all ${voters} voters in each interval; name at most ${CHOSEN} "voters"`;
}
