/**
 * Challenges _stale leads_: those that a peer held when it fell out of touch (`../reach.ts`). The peer's election list
 * does not arrive, so only the voters know whether it still leads. This member finds out by standing in those
 * elections. The voters refuse if the peer still leads.
 *
 * Challenges come in rounds. The first few are _quick_, a timeout apart, and the later ones are _slow_. A change in the
 * number of stale leads begins the quick rounds again.
 *
 * @module
 */

import { isTrusted } from "../../membership/state.ts";
import { nextRandom } from "../../util/random.ts";
import { noteReleased } from "../announce/lists.ts";
import type { ElectionState } from "../state.ts";
import { isInTouch } from "../reach.ts";
import { standDespiteLeader } from "./standing.ts";
import type { NamedParticipation } from "./state.ts";

/**
 * The number of quick rounds. Only the top-ranked member stands in the first, and one more rank in each of the next. In
 * the slow rounds, all ranks stand.
 */
const QUICK_ROUNDS = 3;
/** The longest time between two slow rounds, in timeouts. */
const SLOW_ROUND = 10;

/** Stands against the leaders that are out of touch, if a round is due. Call it on every heartbeat. */
export function challengeStaleLeads(self: ElectionState): void {
  const { named: { challenge }, context: { now, config, random, voters } } = self;
  // With quorum "none", no voter would refuse, so a challenge would always win and make a second leader.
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

/**
 * Returns this member's elections whose known leader is out of touch. Also forgets the stale leads that a higher term
 * has replaced.
 */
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
      // A newer lead has replaced this one. If the old lead stayed in the peer's list, it would count as the leader
      // again as soon as the newer one ends.
      if (term < lead.term) noteReleased(self, boot, election, term);
      const participation = participations.get(election);
      if (participation !== undefined && lead.boot === boot) stale.push(participation);
    }
  }
  return stale;
}
