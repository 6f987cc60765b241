/**
 * When a member with a lease in a named election replaces the voters itself. Normally the default election's leader
 * does that for all members. But that leader may be the one that has died or closed, and its successor would come after
 * the lease has ended.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { sooner } from "../election/review.ts";
import { holdsLease, isHolder, leadIn } from "../election/state.ts";
import { currentOf } from "../message/record.ts";
import { isGoing, reaches, reachesAll, reachesPeer, silenceOf } from "./choice.ts";
import { isLeaving, type WitnessState } from "./state.ts";

/** Whether this member is untended: it holds a lease, and reaches no default leader that would replace lost voters. */
function isUntended(self: WitnessState): boolean {
  const { election, election: { leader }, membership, recorded } = self;
  if (recorded.record === undefined || !holdsLease(election) || leadIn(election) !== undefined) return false;
  const peer = leader && membership.byBoot.get(leader.boot);
  return peer === undefined || !reachesPeer(self, peer);
}

/** Whether this member is untended and has just lost its quorum. */
export function isLosingQuorum(self: WitnessState): boolean {
  const { membership, recorded: { record, ended }, currentSince } = self;
  if (!isUntended(self) || reachesAll(self, record!.sets)) return false;
  // Only a voter that has ended, or went out of reach after it was chosen, counts. If it was out of this member's reach
  // all along, the member that chose it would choose it again, and the two would overwrite each other without end.
  return currentOf(record!).voters.some((voter) => {
    const heardAt = membership.byBoot.get(voter.boot)?.lastHeardBy ?? -Infinity;
    return ended.has(voter.boot) || (!reaches(self, voter) && heardAt + silenceOf(self) > currentSince);
  });
}

/**
 * Whether this member is untended and leaving, and its voters may exit before its work ends. That is so if a leaving
 * voter holds no lease that keeps it running, or if all voters are leaving and the set has room for this member.
 */
export function isOutstayingVoters(self: WitnessState): boolean {
  const { election, recorded: { record }, context: { config } } = self;
  if (!isLeaving(self) || !isUntended(self)) return false;
  const { voters } = currentOf(record!);
  const going = voters.filter((voter) => voter.boot !== config.boot && isGoing(self, voter));
  const hasRoom = going.length === voters.length && voters.length < LIMITS.fewVoters;
  return hasRoom || going.some(({ boot }) => !isHolder(election, boot));
}

/** Returns the next time at which a silent voter will count as out of reach. Infinity if this member holds no lease. */
export function nextSilenceDue(self: WitnessState): number {
  const { election, membership: { voterPeers: { items } }, context: { now } } = self;
  if (!holdsLease(election)) return Infinity;
  let due = Infinity;
  for (let index = 0; index < items.length; index++) {
    due = sooner(due, items[index]!.lastHeardBy + silenceOf(self), now);
  }
  return due;
}
