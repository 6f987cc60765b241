/**
 * Checks that the voters' seats follow the work among islands. Once things have settled, a member with work or routes
 * leads, unless the voters' island has such a member that cannot. The seats then stay on that island.
 *
 * @module
 */

import { STAKE } from "../../../src/core/message/stake.ts";
import type { Machine } from "../world/machine.ts";
import { longestOutage } from "../world/witness_plan.ts";
import type { World } from "../world/world.ts";
import { slowly } from "../world/world_plan.ts";
import { Failure } from "./failure.ts";

/** The time allowed: to replace voters that are gone, for them to wait for their own work, and for the move. */
const OUTAGES = 4;
const TIMEOUTS = 40;
/** Outages for which the seats must then stay. */
const STAY_OUTAGES = 2;

/** Runs the world until the seats have come to rest beside work or routes, if any member has some. */
export function seatsFollowWork<MemberState>(world: World<MemberState>): void {
  const { plan, timeline } = world;
  const outage = longestOutage(plan.witness!);
  const deadline = world.now + slowly(plan, OUTAGES * outage + TIMEOUTS * plan.timeout);
  let rest = { since: world.now, island: islandOfVoters(world) };
  while (world.now - rest.since < STAY_OUTAGES * outage) {
    timeline.runUntil(world.now + plan.timeout);
    const island = islandOfVoters(world);
    const reason = strandedWork(world, island) ?? (island === rest.island ? undefined : "the seats keep moving");
    if (reason === undefined) continue;
    if (world.now > deadline) throw new Failure(world.now, "seats", reason);
    rest = { since: world.now, island };
  }
}

function islandOfVoters<MemberState>({ network, voters: [voter] }: World<MemberState>): number | undefined {
  return voter && network.islands![voter.index];
}

/** Describes a member whose work or routes should run, if nobody's do. */
function strandedWork<MemberState>(world: World<MemberState>, island: number | undefined): string | undefined {
  let stranded: Machine<MemberState> | undefined;
  for (const machine of world.machines.filter(({ alive, intent }) => alive && intent.mayLead)) {
    for (const [election, { stakes, isLastResort }] of machine.intent.stances) {
      if (stakes.shown <= STAKE.nothing) continue;
      if (machine.leads(election, world.now)) return undefined;
      if (!isLastResort) stranded = machine;
      else if (world.network.islands![machine.index] === island) return undefined;
    }
  }
  return stranded && `${stranded.plan.name} has work or routes, and no member with any leads`;
}
