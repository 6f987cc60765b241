/**
 * With `preempt`, the leader hands over to a heavier member once that member has been healthy long enough. A member
 * whose earlier leaderships were short gets fewer offers.
 *
 * @module
 */

import { leaveOffice } from "./candidate.ts";
import { isReady, rivals } from "./standing.ts";
import { heaviest, outranks } from "./rank.ts";
import type { Election } from "./state.ts";

/** Hands leadership to the heaviest qualified peer if it outranks this member. */
export function considerHandOver(self: Election): void {
  const { candidacy, offices, ground: { config, now } } = self;
  const { preemptAfter } = config;
  if (preemptAfter === undefined || candidacy?.elected !== true) return;
  const heavier = heaviest(
    rivals(self).filter((peer) =>
      outranks(peer, config) && isReady(self, peer) && now - peer.aliveSince >= preemptAfter &&
      now >= offices.heldBackUntil(peer)
    ),
  );
  if (heavier === undefined) return;
  offices.offer(heavier);
  leaveOffice(self, "outweighed", heavier);
}
