/**
 * Checks that the lead goes where the work is: once things have settled, no leader has a lower stake than a member that
 * could lead instead.
 *
 * @module
 */

import { DEFAULT_ELECTION, type ElectionName } from "../../../src/core/message/message.ts";
import type { Machine } from "../world/machine.ts";
import type { World } from "../world/world.ts";
import { Failure } from "./failure.ts";

/** Timeouts that the leads get to move: the longest wait after comebacks, and the time for rebalancing. */
const SETTLING = 64 + 15;

/** Returns the members that want to lead an election, and are no last resort. */
function willingIn<MemberState>(world: World<MemberState>, election: ElectionName): Machine<MemberState>[] {
  return world.candidatesIn(election).filter(({ intent }) => !intent.stances.get(election)!.isLastResort);
}

/** Returns a willing member that shows a higher stake than `machine` has. */
function betterThan<MemberState>(
  world: World<MemberState>,
  election: ElectionName,
  machine: Machine<MemberState>,
): Machine<MemberState> | undefined {
  const { own } = machine.intent.stances.get(election)!.stakes;
  return willingIn(world, election).find((other) =>
    other.intent.stances.get(election)!.stakes.shown > own && !other.declines(election)
  );
}

/** Returns the willing members that need not yield an election. */
export function keenIn<MemberState>(world: World<MemberState>, election: ElectionName): Machine<MemberState>[] {
  return willingIn(world, election).filter((machine) => betterThan(world, election, machine) === undefined);
}

/** Describes the first election whose leader should have yielded, or that has none although stakes differ. */
export function misplacedWork<MemberState>(world: World<MemberState>): string | undefined {
  for (const election of [DEFAULT_ELECTION, ...world.plan.elections ?? []]) {
    const leader = world.machines.find((machine) => machine.leads(election, world.now));
    const suspects = leader?.intent.stances.has(election) ? [leader] : world.candidatesIn(election);
    const better = suspects.map((machine) => betterThan(world, election, machine)).find(Boolean);
    if (better === undefined) continue;
    return `${leader?.plan.name ?? "nobody"} leads "${election}", though ${better.plan.name} has more work there`;
  }
}

/** Runs the world until the work is in its place in all elections. */
export function followsWork<MemberState>(world: World<MemberState>): void {
  const deadline = world.now + SETTLING * world.plan.timeout;
  for (let reason = misplacedWork(world); reason !== undefined; reason = misplacedWork(world)) {
    if (world.now >= deadline) throw new Failure(world.now, "stakes", reason);
    world.timeline.runUntil(world.now + world.plan.timeout);
  }
}
