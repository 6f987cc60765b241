/**
 * When a member with a lease in a named election replaces the voters itself. The default election's leader does that for
 * all, but it may be the one that has died or closed, and the next one would come too late.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { sooner } from "../election/review.ts";
import { holdsLease, isHolder, leadIn } from "../election/state.ts";
import { currentOf } from "../message/record.ts";
import { isGoing, reaches, reachesAll, reachesPeer, silenceOf } from "./choice.ts";
import { isLeaving, type WitnessState } from "./state.ts";

/** Whether this member holds a lease, and no leader of the default election is within reach to look after it. */
function isUntended(self: WitnessState): boolean {
  const { election, election: { leader }, membership, recorded } = self;
  if (recorded.record === undefined || !holdsLease(election) || leadIn(election) !== undefined) return false;
  const peer = leader && membership.byBoot.get(leader.boot);
  return peer === undefined || !reachesPeer(self, peer);
}

/** Whether such a member has just lost its quorum. */
export function isLosingQuorum(self: WitnessState): boolean {
  const { membership, recorded: { record, ended }, currentSince } = self;
  if (!isUntended(self) || reachesAll(self, record!.sets)) return false;
  // Whoever chose voters that this member did not reach even then would choose them again, and so on without end.
  return currentOf(record!).voters.some((voter) => {
    const heardAt = membership.byBoot.get(voter.boot)?.lastHeardBy ?? -Infinity;
    return ended.has(voter.boot) || (!reaches(self, voter) && heardAt + silenceOf(self) > currentSince);
  });
}

/**
 * Whether such a member is leaving, and its voters may go before it: one is leaving that holds no lease, or all are
 * leaving and there is room for this member among them.
 */
export function isOutstayingVoters(self: WitnessState): boolean {
  const { election, recorded: { record }, context: { config } } = self;
  if (!isLeaving(self) || !isUntended(self)) return false;
  const { voters } = currentOf(record!);
  const going = voters.filter((voter) => voter.boot !== config.boot && isGoing(self, voter));
  const hasRoom = going.length === voters.length && voters.length < LIMITS.fewVoters;
  return hasRoom || going.some(({ boot }) => !isHolder(election, boot));
}

/** Returns when a member with a lease gives up the next voter, unless it hears from it. */
export function nextSilenceDue(self: WitnessState): number {
  const { election, membership: { voterPeers: { items } }, context: { now } } = self;
  if (!holdsLease(election)) return Infinity;
  let due = Infinity;
  for (let index = 0; index < items.length; index++) {
    due = sooner(due, items[index]!.lastHeardBy + silenceOf(self), now);
  }
  return due;
}
