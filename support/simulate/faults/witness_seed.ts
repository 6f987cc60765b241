/**
 * Derives the witness of a seed or a walk.
 *
 * @module
 */

import { BOUNDS } from "../../../src/base/limits.ts";
import { Random } from "../world/random.ts";
import {
  FIRST_SEED_WITH_HOSTS,
  FIRST_SEED_WITH_PROOFS,
  FIRST_SEED_WITH_WITNESS,
  type Mood,
  PROMPT_SERVICE,
  type WitnessPlan,
} from "../world/witness_plan.ts";
import type { WorldPlan } from "../world/world_plan.ts";

/** Returns the witness for a cluster of at most that many machines, or undefined if the seed has none. */
export function witnessOf(
  { seed, interval, timeout }: Pick<WorldPlan, "seed" | "interval" | "timeout">,
  machines: number,
): WitnessPlan | undefined {
  if (seed < FIRST_SEED_WITH_WITNESS) return undefined;
  const random = new Random(seed ^ 0x3175);
  const erases = random.chance(0.25);
  const shortest = BOUNDS.minTimeoutsPerOutage * timeout;
  const outages = [{ outage: 2 * shortest, shortOutage: shortest }, { outage: shortest, shortOutage: shortest }];
  const shorter = Math.max(3 * interval, timeout / 2);
  const plan: WitnessPlan = {
    size: random.chance(0.5) ? random.whole(1, 3) : random.whole(Math.ceil(machines / 2), machines),
    timeouts: random.chance(0.3) ? [timeout, shorter] : [timeout],
    // After a deletion, a newcomer knows no outage but its own.
    outages: erases || random.chance(0.6) ? [random.pick(outages)] : outages,
    founding: erases ? "patient" : random.pick(["quick", "when-heard"]),
    hasPlaces: random.chance(0.5),
    sealed: random.chance(0.7),
    discovery: random.pick([0.1, 1]) * timeout,
    service: { ...PROMPT_SERVICE, usual: interval / 10 },
    erases,
    mood: seed % 2 === 0 ? undefined : moodOf(random, erases),
    ...seed >= FIRST_SEED_WITH_PROOFS && { hasPlaces: false, proofDelay: random.pick([0.01, 0.5, 3]) * timeout },
  };
  if (seed < FIRST_SEED_WITH_HOSTS) return plan;
  const names = ["one", "two", "three", undefined].slice(0, random.pick([1, 2, 2, 3, 4]));
  const hosts = Array.from({ length: machines }, () => names[random.whole(0, names.length - 1)]);
  return { ...plan, outages: [outages[0]!], hosts };
}

function moodOf(random: Random, erases: boolean): Mood {
  return {
    read: random.pick([0.02, 0.1, 0.5]),
    append: random.pick([0, 0.02, 0.1]),
    retire: random.pick([0.02, 1]),
    notice: random.pick([0, 0.02, 0.2]),
    clear: random.pick([0, 0.02, 0.2]),
    blank: erases ? random.pick([0, 0.002]) : 0,
    obey: random.pick([0, 0.5, 1]),
    shapes: random.pick([1, 2, 4]),
  };
}
