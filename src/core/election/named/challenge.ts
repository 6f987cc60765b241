/**
 * Tests the leads that a peer held when it fell out of touch. Its election list no longer arrives, so only the voters
 * know whether it still leads. They refuse the candidacy if it does.
 *
 * @module
 */

import { isTrusted } from "../../membership/state.ts";
import { nextRandom } from "../../util/random.ts";
import { noteReleased } from "../announce/lists.ts";
import type { ElectionState } from "../state.ts";
import { isInTouch } from "./reach.ts";
import { standDespiteLeader } from "./standing.ts";
import type { NamedParticipation } from "./state.ts";

/** Rounds that follow each other within a timeout. Each admits one more rank, and the later ones admit all. */
const QUICK_ROUNDS = 3;
/** The most timeouts between the later rounds. */
const SLOW_ROUND = 10;

/** Stands against the leaders that are out of touch, if a round is due. Call it on every heartbeat. */
export function challengeStaleLeads(self: ElectionState): void {
  const { named: { challenge }, context: { now, config, random, voters } } = self;
  // With quorum "none" no voter would refuse.
  if (now < challenge.reviewAt || !voters.kind.hasVotes) return;
  challenge.reviewAt = now + config.timeout;
  const stale = reviewStaleLeads(self);
  if (stale.length !== challenge.stale) challenge.rounds = 0;
  challenge.stale = stale.length;
  const isQuick = challenge.rounds < QUICK_ROUNDS;
  if (stale.length === 0 || (!isQuick && now < challenge.slowAt)) return;
  standDespiteLeader(self, stale, isQuick ? challenge.rounds : Infinity);
  challenge.rounds += 1;
  challenge.slowAt = now + SLOW_ROUND * config.timeout * (1 + nextRandom(random)) / 2;
}

/** Forgets the stale leads that another has replaced, and returns the elections of the rest that this member could win. */
function reviewStaleLeads(self: ElectionState): NamedParticipation[] {
  const { named: { lists, leads, participations }, membership } = self;
  const stale: NamedParticipation[] = [];
  for (const { boot, entries } of lists.values()) {
    const peer = membership.byBoot.get(boot);
    // The list of a peer that is no longer trusted is ignored, so it is as stale as one that does not arrive.
    if (peer === undefined || (isInTouch(self, peer) && isTrusted(membership, peer))) continue;
    for (const { election, term } of entries.values()) {
      const lead = leads.get(election);
      if (term === 0 || lead === undefined) continue;
      // Otherwise the old lead would count again as soon as the newer one is handed over.
      if (term < lead.term) noteReleased(self, boot, election, term);
      const participation = participations.get(election);
      if (participation !== undefined && lead.boot === boot) stale.push(participation);
    }
  }
  return stale;
}
