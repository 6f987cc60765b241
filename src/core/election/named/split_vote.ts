/**
 * Ends split votes in named elections. Once every rank's turn to stand has come, several candidates may each hold some
 * votes and wait for the rest. They take each vote as soon as it is freed, and none gets a quorum. So only the
 * top-ranked candidate or a successor waits. The others _concede_: they release their votes, and wait for their rank's
 * turn again.
 *
 * @module
 */

import type { Candidacy } from "../../lease/mod.ts";
import { waitOf } from "../standing.ts";
import { type ElectionState, isQuorum } from "../state.ts";
import { turnOf } from "../waits.ts";
import type { NamedParticipation } from "./state.ts";

/** Whether a candidate for a vacant named election should free its votes, because too many voters have refused it. */
export function shouldConcede(self: ElectionState, { election, succeeds, granted }: Candidacy): boolean {
  const participation = self.named.participations.get(election);
  if (participation?.vacantSince === undefined || succeeds !== undefined) return false;
  return rankInSplit(self, participation) > 0 &&
    !isQuorum(self, ({ alive, address }) => granted.has(address) || (alive && !participation.answered.has(address)));
}

/** Returns when this member's turn comes again after a failed candidacy. */
export function retryAt(self: ElectionState, participation: NamedParticipation): number {
  return participation.notBefore + waitOf(rankInSplit(self, participation), participation.lot) * turnOf(self);
}

/**
 * Returns this member's rank for settling a split vote. A member that lists itself as not standing ranks last. Such
 * members leave each other out of their ranks, so several of them could otherwise rank first, and none would concede.
 */
function rankInSplit({ named: { list } }: ElectionState, { election, rank }: NamedParticipation): number {
  return list.entries.get(election)?.stands ? rank.before : Infinity;
}
