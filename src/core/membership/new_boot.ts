/**
 * The membership's side of a new boot for a running member.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { type Boot, UNKNOWN_BOOT } from "../message/message.ts";
import { cookieOf } from "../message/cookie.ts";
import type { Membership } from "./state.ts";

/** Derives a boot from both clocks. A restored random number generator would give every clone the same one. */
export function drawBoot({ nonces, context: { config, now, wall } }: Membership): Boot {
  return cookieOf(nonces.cookieKey, `${now} ${wall}`, config.boot);
}

/** Makes this member ask all peers for new cookies, under an incarnation that overrides the old boot's. */
export function startOver(self: Membership): void {
  self.incarnation = Math.min(Math.max(self.incarnation + 1, Math.floor(self.context.wall)), LIMITS.maxTerm - 1);
  for (const peer of self.peers.values()) {
    peer.givenBy = UNKNOWN_BOOT;
    peer.votersTold = 0;
  }
}
