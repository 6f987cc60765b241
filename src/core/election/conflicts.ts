/**
 * Two leaders of one election, which quorum "none" allows after a partition.
 *
 * @module
 */

import type { Peer } from "../membership/peer.ts";
import { isTrusted } from "../membership/state.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../message/message.ts";
import { leaveOffice, overtake } from "./candidacy.ts";
import { precedesSelf } from "./named/rank.ts";
import { outranks } from "./rank.ts";
import { type ElectionState, leadIn } from "./state.ts";

/**
 * Handles the news that a peer leads in `term` while this member leads too. The lower-ranked leader resigns, and the
 * other takes a term above both.
 */
export function settleConflict(self: ElectionState, peer: Peer, election: ElectionName, term: number): void {
  const { config, voters } = self.context;
  const lead = !voters.kind.hasVotes && term > 0 ? leadIn(self, election) : undefined;
  if (lead === undefined || !isTrusted(self.membership, peer)) return;
  const yields = election === DEFAULT_ELECTION ? outranks(peer, config) : precedesSelf(self, election, peer);
  if (yields) leaveOffice(self, lead, "outweighed");
  else overtake(self, lead, term);
}
