/**
 * With `preempt`, the leader hands over to a heavier member once that member has been healthy long enough. A member
 * whose earlier leaderships were short gets fewer offers. A leader of last resort hands over to any member.
 *
 * @module
 */

import type { Peer } from "../membership/peer.ts";
import { findSuccessor, isReady, rivals } from "./standing.ts";
import { heaviest, outranks } from "./rank.ts";
import type { ElectionState } from "./state.ts";

/** Asks for the lead to move if a peer should have it. */
export function considerHandOver(self: ElectionState): void {
  if (self.candidacy?.elected !== true) return;
  const heir = self.isLastResort ? findSuccessor(self) : findHeavier(self);
  if (heir !== undefined) self.context.effects.push({ kind: "relocate", to: heir.id });
}

/** Records that this member yields to the member `to`. */
export function noteOffer({ offices, membership, context: { config } }: ElectionState, to: string | undefined): void {
  const heir = to === undefined ? undefined : membership.byId.get(to);
  if (config.preemptAfter !== undefined && heir !== undefined) offices.offer(heir);
}

function findHeavier(self: ElectionState): Peer | undefined {
  const { offices, context: { config, now } } = self;
  const { preemptAfter } = config;
  if (preemptAfter === undefined) return undefined;
  return heaviest(
    rivals(self).filter((peer) =>
      outranks(peer, config) && isReady(self, peer) && now - peer.aliveSince >= preemptAfter &&
      now >= offices.heldBackUntil(peer)
    ),
  );
}
