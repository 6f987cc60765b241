/**
 * Checks that a cluster with little CPU to spare does not keep itself overloaded.
 *
 * @module
 */

import type { Weather } from "../world/network.ts";
import type { World } from "../world/world.ts";
import { Failure } from "./failure.ts";

/** In timeouts: the pause, the time allowed after it, and the span over which traffic is counted. */
const PAUSE = 2;
const RECOVERY = 30;
const SPAN = 3;
/** The factor by which calm traffic varies. A follower that has missed its cue adds an ack to each heartbeat. */
const CALM = 1.5;

/** Gives each member `headroom` times the capacity that the busiest needs, pauses all, and runs until they are calm. */
export function calmsDown<MemberState>(world: World<MemberState>, fair: Weather, headroom: number): void {
  const { plan: { timeout }, network, judge, machines, timeline } = world;
  network.setWeather(fair);
  const { busiest } = trafficOf(world);
  if (busiest === 0) return;
  judge.calm = judge.settled = false;
  world.fault("cpu-limit", "network", `each member can handle ${headroom} times the calm traffic`);
  network.setWeather({ ...fair, serviceTime: SPAN * timeout / (headroom * busiest) });
  const calm = trafficOf(world).total;
  for (const machine of machines) world.pause(machine, PAUSE * timeout);
  timeline.runUntil(world.now + (PAUSE + RECOVERY - SPAN) * timeout);
  const { total } = trafficOf(world);
  if (total <= CALM * calm) return;
  throw new Failure(world.now, "congestion", `${total} datagrams in ${SPAN} timeouts, and ${calm} before the pause`);
}

/** Runs for a span, and counts the datagrams to all members and to the one that gets most. */
function trafficOf<MemberState>(world: World<MemberState>): { total: number; busiest: number } {
  const counts = new Map<string, number>();
  world.adversary = (_, effect): void => {
    if (effect.kind === "send") counts.set(effect.address, (counts.get(effect.address) ?? 0) + 1);
  };
  world.timeline.runUntil(world.now + SPAN * world.plan.timeout);
  world.adversary = undefined;
  return { total: counts.values().reduce((sum, count) => sum + count, 0), busiest: Math.max(0, ...counts.values()) };
}
