/**
 * Resolves two leaders of one election, which quorum "none" allows after a partition. The lower-ranked leader yields.
 * The winner takes a term above both, so its token fences the loser's.
 *
 * @module
 */

import type { Peer } from "../../membership/peer.ts";
import { isTrusted } from "../../membership/state.ts";
import type { ListEntry } from "../../message/message.ts";
import type { ElectionState } from "../state.ts";
import { leadIn, vacate } from "./bids.ts";
import { advanceBid } from "./commands.ts";
import { precedes } from "./rank.ts";
import { ownRank } from "./standing.ts";

/** Resolves conflicts in the elections that a peer reports leading. */
export function settleDuels(self: ElectionState, peer: Peer, entries: readonly ListEntry[]): void {
  if (self.context.config.quorum !== "none" || !isTrusted(self.membership, peer)) return;
  const { boot, id, weight } = peer;
  const key = self.named.lists.get(boot)?.key ?? "";
  for (const { election, term } of entries) {
    const made = term > 0 ? leadIn(self, election) : undefined;
    if (made === undefined) continue;
    if (precedes(made.contest, { boot, key, id, weight }, ownRank(self))) vacate(self, made, "outweighed", undefined);
    else if (term >= made.term) advanceBid(self, made, term + 1);
  }
}
