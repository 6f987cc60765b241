/**
 * Checks who leads once the faults have ended and the leads have had time to move.
 *
 * @module
 */

import { affinity } from "../../../src/core/election/named/rank.ts";
import type { ElectionName } from "../../../src/core/message/message.ts";
import type { Machine } from "../world/machine.ts";
import type { World } from "../world/world.ts";
import { keenIn } from "./stakes.ts";

/** Describes the first named election that is led by another member than it should, or shards that are uneven. */
export function imbalanceOf<MemberState>(world: World<MemberState>): string | undefined {
  /** For each set of candidates, how many of their common shards each owns. */
  const groups = new Map<string, number[]>();
  let areGroupsKnown = true;
  for (const election of world.plan.elections ?? []) {
    const leader = world.machines.find((machine) => machine.leads(election, world.now));
    const stance = leader?.intent.stances.get(election);
    const keen = keenIn(world, election);
    if (keen.length === 0) continue;
    if (leader === undefined || stance === undefined) return `nobody leads "${election}"`;
    if (keen.every(({ intent }) => intent.stances.get(election)!.isShard)) {
      if (!keen.includes(leader)) return `${leader.plan.name} owns "${election}", though another member could`;
      // A member that cannot lead may still be heard, and then makes the others go by rank.
      areGroupsKnown &&= world.machines.every(({ alive, intent: { stances } }) =>
        !alive || !stances.has(election) || stances.get(election)!.isShard
      );
      const names = keen.map(({ plan }) => plan.name).join(", ");
      if (!groups.has(names)) groups.set(names, keen.map(() => 0));
      groups.get(names)![keen.indexOf(leader)]! += 1;
      continue;
    }
    if (!stance.isLastResort && (!stance.rebalances || leader.intent.chosen.has(election))) continue;
    // A member can be keen although it shows less than the leader, if it has work that it does not show.
    const isRival = (machine: Machine<MemberState>): boolean =>
      !machine.declines(election) &&
      (stance.isLastResort || machine.intent.stances.get(election)!.stakes.shown >= stance.stakes.shown);
    const standing = keen.filter((machine) => machine === leader || isRival(machine));
    if (standing.length === 0) continue;
    const first = standing.reduce((best, next) => ranksAbove(election, next, best) ? next : best);
    if (leader !== first) return `${leader.plan.name} leads "${election}" instead of ${first.plan.name}`;
  }
  const uneven = [...groups].find(([, counts]) => Math.max(...counts) - Math.min(...counts) > 1);
  // A member gets no shards in place of those that it stands aside from.
  const isAnyDeclined = world.machines.some(({ alive, intent }) =>
    alive && intent.mayLead &&
    [...intent.stances.values()].some(({ isShard, isLastResort, since }) =>
      isShard && (isLastResort || since > world.now)
    )
  );
  return areGroupsKnown && !isAnyDeclined && uneven
    ? `${uneven[0]} own ${uneven[1].join(", ")} of their shards`
    : undefined;
}

/** Whether `a` ranks above `b` in an election in which both stand. */
export function ranksAbove<MemberState>(
  election: ElectionName,
  a: Machine<MemberState>,
  b: Machine<MemberState>,
): boolean {
  const scoreOf = ({ intent, plan }: Machine<MemberState>): number =>
    intent.stances.get(election)?.byWeight ? intent.weight : affinity(election, plan.name);
  return scoreOf(a) > scoreOf(b) || (scoreOf(a) === scoreOf(b) && a.plan.name > b.plan.name);
}
