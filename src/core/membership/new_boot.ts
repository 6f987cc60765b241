/**
 * Gives a running member a new boot, the random id of its process, so that its peers see a restart. That follows a
 * clock jump, because the machine may have been restored from a snapshot.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { type Boot, UNKNOWN_BOOT } from "../message/message.ts";
import { cookieOf } from "../message/cookie.ts";
import type { Membership } from "./state.ts";

/** Derives a new boot from both clocks. A random generator would give every clone of a snapshot the same boot. */
export function drawBoot({ nonces, context: { config, now, wall } }: Membership): Boot {
  return cookieOf(nonces.cookieKey, `${now} ${wall}`, config.boot);
}

/** Makes this member repeat its handshake with all peers, under an incarnation that overrides the old boot's. */
export function startOver(self: Membership): void {
  self.incarnation = Math.min(Math.max(self.incarnation + 1, Math.floor(self.context.wall)), LIMITS.maxTerm - 1);
  for (const peer of self.peers.values()) {
    peer.givenBy = UNKNOWN_BOOT;
    peer.votersTold = 0;
  }
}
