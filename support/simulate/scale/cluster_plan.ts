/**
 * Plans for typical large clusters: default settings, a local network and slight clock skew.
 *
 * @module
 */

import { ALL_VOTE, CHOSEN_VOTERS, chosenQuorum } from "../../../src/options/chosen_voters.ts";
import type { MachinePlan } from "../world/machine.ts";
import type { Weather } from "../world/network.ts";
import { Random } from "../world/random.ts";
import type { WorldPlan } from "../world/world_plan.ts";

/** The library's default interval and timeout, in ms. */
export const INTERVAL = 200;
export const TIMEOUT = 1000;

const DRIFT = 0.01;
/** Maximum wall clock skew in ms, typical of NTP. */
const SKEW = 20;

/** Returns local network conditions with the given loss rate. */
export function weatherOf(loss: number): Weather {
  return { loss, duplication: 0, delay: { kind: "uniform", low: 0.1, high: 2 } };
}

/** Derives a plan from the size and seed. Voters are chosen as for static peers. */
export function clusterPlan(members: number, seed: number): WorldPlan {
  const random = new Random(seed ^ 0x5ca1e);
  return {
    seed,
    interval: INTERVAL,
    timeout: TIMEOUT,
    drift: DRIFT,
    machines: Array.from({ length: members }, (_, index) => machinePlan(index, members, random)),
    quorum: chosenQuorum(members),
    preemptAfter: undefined,
    weather: weatherOf(0),
    socketBuffer: 256,
    lateness: 1,
  };
}

function machinePlan(index: number, members: number, random: Random): MachinePlan {
  return {
    name: `m${index + 1}`,
    address: `10.0.${index >> 8}.${index & 255}:7000`,
    weight: random.unit(),
    eligible: true,
    voter: members <= ALL_VOTE || index < CHOSEN_VOTERS,
    configured: true,
    rate: 1 + random.between(-1, 1) * DRIFT / 2,
    wallRate: 1,
    skew: random.between(-SKEW, SKEW),
    origin: random.between(0, 1e8),
  };
}
