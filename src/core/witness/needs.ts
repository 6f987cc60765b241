/**
 * Finds the _needs_ for the lead that this member and its peers have, in any election. `waiter.ts` compares them.
 *
 * A shard counts as a loop. A job has no need if it also runs without its lead. Otherwise it counts as routes do: it
 * keeps the seats, and a worker that it keeps them from is told so.
 *
 * @module
 */

import type { Participation } from "../election/participation.ts";
import { mayLeadNamed, shownStake } from "../election/stakes.ts";
import { isHolder, isNamedParticipation } from "../election/state.ts";
import { isJobElection } from "../message/job_prefix.ts";
import type { ElectionName, ListEntry } from "../message/message.ts";
import { type Need, NEEDS } from "../message/record.ts";
import { isLoop, STAKE, type Stake } from "../message/stake.ts";
import { reachesPeer } from "./choice.ts";
import type { WitnessState } from "./state.ts";

/** Whether this is the election of a job that also runs without its lead. */
export function isLeadOptional({ election, stakes }: Participation): boolean {
  return isJobElection(election) && !isLoop(stakes.shown);
}

/** Returns the highest need for which this member could lead now. */
export function readyNeed(self: WitnessState): Need | undefined {
  const { election, context: { now } } = self;
  const ready = participationsOf(self).filter((each) => !each.isLastResort && now >= each.retiredUntil);
  const needs = new Set(ready.map((each) => needOf(each.election, shownStake(election, each), isShard(each))));
  return NEEDS.findLast((need) => needs.has(need));
}

/** Whether a `lead` of this member waits or runs, and so yields to nobody. */
export function hasOpenTask(self: WitnessState): boolean {
  return self.context.config.eligible &&
    participationsOf(self).some(({ election, stakes }) => stakes.own > STAKE.task && !isJobElection(election));
}

/**
 * Notes the needs within reach. This member's own count even while it backs off or is blocked, so the seats never leave
 * a group with work.
 */
export function noteNeeds(self: WitnessState): void {
  const { seats, seats: { nearbyAt }, election, membership, context: { now, config } } = self;
  const note = (need: Need | undefined): void => {
    if (need !== undefined) nearbyAt[need] = now;
  };
  // A peer does not show whether its task has returned, so the task counts as one that lasts.
  const noteEntry = (entry: ListEntry): void => note(needOf(entry.election, entry.stake, true));
  seats.reviewedAt = now;
  for (const each of config.eligible ? participationsOf(self) : []) {
    const { own, shown, hasRoutes } = each.stakes;
    note(needOf(each.election, own >= STAKE.task && !isLoop(shown) ? STAKE.task : shown, isShard(each)));
    if (hasRoutes) note("routes");
  }
  for (const list of election.named.lists.values()) {
    // A loop keeps the seats from any waiter, for as long as any other need that is noted now.
    if (nearbyAt.loop === now) return;
    const peer = membership.byBoot.get(list.boot);
    if (peer === undefined || !reachesPeer(self, peer)) continue;
    if (!mayLeadNamed(election, peer) && !isHolder(election, peer.boot)) continue;
    if (list.default !== undefined) noteEntry(list.default);
    list.entries.forEach(noteEntry);
  }
}

function participationsOf({ election }: WitnessState): Participation[] {
  return [election.default, ...election.named.participations.values()];
}

function isShard(participation: Participation): boolean {
  return isNamedParticipation(participation) && participation.isShard === true;
}

function needOf(election: ElectionName, stake: Stake | undefined, taskLasts: boolean): Need | undefined {
  if (isJobElection(election)) return isLoop(stake) ? "routes" : undefined;
  if (stake === STAKE.task) return taskLasts ? "loop" : "task";
  return stake === STAKE.routes ? "routes" : isLoop(stake) ? "loop" : undefined;
}
