/**
 * What this member and its peers need the lead for, in any election. A job needs none if it also runs without its lead.
 * See `waiter.ts`.
 *
 * @module
 */

import { mayLeadNamed, shownStake } from "../election/stakes.ts";
import type { Participation } from "../election/participation.ts";
import { isHolder, isNamedParticipation } from "../election/state.ts";
import { JOB_PREFIX } from "../message/job_prefix.ts";
import type { ListEntry } from "../message/message.ts";
import { type Need, NEEDS } from "../message/record.ts";
import { isLoop, STAKE, type Stake } from "../message/stake.ts";
import { reachesPeer } from "./choice.ts";
import type { WitnessState } from "./state.ts";

/** Whether this is the election of a job that also runs without its lead. */
export function isLeadOptional(participation: Participation): boolean {
  return isNamedParticipation(participation) && participation.isJob === true && !participation.needsLead;
}

/** Returns the highest need for which this member could lead now. */
export function readyNeed(self: WitnessState): Need | undefined {
  const { election, context: { now } } = self;
  const ready = participationsOf(self).filter((each) => !each.isLastResort && now >= each.retiredUntil);
  const needs = new Set(ready.map((each) => needOf(shownStake(election, each), lasts(each))));
  return NEEDS.findLast((need) => needs.has(need));
}

/** Whether a `lead` of this member waits or runs, and so yields to nobody. */
export function hasOpenTask(self: WitnessState): boolean {
  return self.context.config.eligible && participationsOf(self).some(({ stakes }) => stakes.own > STAKE.task);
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
  const noteEntry = ({ election: name, stake, isShard }: ListEntry): void =>
    note(name.startsWith(JOB_PREFIX) ? undefined : needOf(stake, isShard === true));
  seats.reviewedAt = now;
  for (const each of config.eligible ? participationsOf(self) : []) {
    const { own, shown, hasRoutes } = each.stakes;
    note(needOf(own >= STAKE.task && !isLoop(shown) ? STAKE.task : shown, lasts(each)));
    if (hasRoutes) note("routes");
  }
  for (const list of election.named.lists.values()) {
    // A loop keeps the seats from any waiter, for longer than any other need that is noted now.
    if (nearbyAt.loop === now) return;
    const peer = membership.byBoot.get(list.boot);
    if (peer === undefined || !reachesPeer(self, peer)) continue;
    if (!mayLeadNamed(election, peer) && !isHolder(election, peer.boot)) continue;
    if (list.default !== undefined) noteEntry(list.default);
    list.entries.forEach(noteEntry);
  }
}

function participationsOf({ election }: WitnessState): Participation[] {
  return [election.default, ...election.named.participations.values()].filter((each) => !isLeadOptional(each));
}

/** Whether the work goes on under every lead, although it shows only a task. */
function lasts(participation: Participation): boolean {
  return isNamedParticipation(participation) && (participation.isShard === true || participation.isJob === true);
}

function needOf(stake: Stake | undefined, isLasting: boolean): Need | undefined {
  if (stake === STAKE.task) return isLasting ? "loop" : "task";
  return stake === STAKE.routes ? "routes" : isLoop(stake) ? "loop" : undefined;
}
