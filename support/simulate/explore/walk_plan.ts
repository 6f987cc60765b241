/**
 * Derives a walk's plan from its seed: three or five voters, a reliable network and synchronized clocks.
 *
 * @module
 */

import { EPOCH, type MachinePlan } from "../world/machine.ts";
import { Random } from "../world/random.ts";
import type { WorldPlan } from "../world/world_plan.ts";
import { FIRST_SEED_WITH_DISKS } from "../world/disks.ts";
import { witnessOf } from "../faults/witness_seed.ts";
import { FIRST_SEED_WITH_WITNESS } from "../world/witness_plan.ts";

/** The parameters that a walk derives from its seed. */
export interface WalkPlan extends WorldPlan {
  /** The number of moves. */
  readonly moves: number;
}

const INTERVAL = 100;
/** How far consecutive terms are ahead of all clocks, in ms. */
const AHEAD = 21_600_000;

/** Makes the plan of a walk. */
export function walkPlanOf(seed: number): WalkPlan {
  const plan = fixedPlanOf(seed);
  return seed < FIRST_SEED_WITH_WITNESS ? plan : withWitness(plan);
}

/** The waits of a witness rest on the rates of clocks, so these use up the whole allowance. */
function withWitness(plan: WalkPlan): WalkPlan {
  const random = new Random(plan.seed ^ 0xf1ee7);
  const drift = random.pick([0.01, 0.3]);
  const slew = drift / (2 - drift);
  const machines = Array.from({ length: random.pick([3, 4, 6]) }, (_, index) => {
    const rate = 1 + random.pick([-1, 1]) * slew;
    return { ...machineOf(index, random), rate, wallRate: rate };
  });
  // Outages are several timeouts long, so short timeouts keep a walk short.
  const [timeout, moves] = [INTERVAL * random.pick([3, 4, 6]), random.pick([10, 20, 30])];
  const tail = { kind: "heavy", low: 0.5, high: 5, share: 0.2, tail: random.pick([1, 4]) * timeout } as const;
  return {
    ...plan,
    timeout,
    moves,
    machines,
    drift,
    slew,
    disks: false,
    preemptAfter: plan.preemptAfter && timeout,
    witness: witnessOf({ ...plan, timeout }, machines.length),
    weather: random.chance(0.3) ? { ...plan.weather, delay: tail } : plan.weather,
    elections: random.chance(0.3) ? ["invoices", "reports", "mails"] : [],
    lists: undefined,
    work: undefined,
  };
}

function fixedPlanOf(seed: number): WalkPlan {
  const random = new Random(seed ^ 0x3a1c);
  const size = random.pick([3, 5, 5]);
  const timeout = INTERVAL * random.pick([3, 5, 5, 10]);
  return {
    seed,
    moves: random.pick([15, 30, 60]),
    machines: Array.from({ length: size }, (_, index) => machineOf(index, random)),
    interval: INTERVAL,
    timeout,
    drift: 0.01,
    quorum: "majority",
    preemptAfter: random.chance(0.2) ? timeout : undefined,
    weather: { loss: 0, duplication: 0, delay: random.pick(DELAYS) },
    disks: seed >= FIRST_SEED_WITH_DISKS,
    socketBuffer: 64,
    lateness: random.pick([0, 1]),
    elections: seed % 5 === 4 ? ["invoices", "reports"] : [],
    ...(seed % 10 === 1 || seed % 10 === 4
      ? { work: (seed % 3) * timeout / 2, lists: { namesSelf: seed % 20 < 10, namesVoters: seed % 7 < 2 } }
      : {}),
    // Terms based on the wall clock almost never collide.
    base: random.chance(0.7) ? EPOCH + AHEAD : undefined,
  };
}

const DELAYS = [
  { kind: "uniform", low: 0.5, high: 0.5 },
  { kind: "uniform", low: 0.5, high: 5 },
  { kind: "uniform", low: 10, high: 20 },
] as const;

function machineOf(index: number, random: Random): MachinePlan {
  return {
    name: `m${index + 1}`,
    address: `10.0.0.${index + 1}:7000`,
    weight: random.whole(1, 9),
    eligible: true,
    voter: true,
    configured: true,
    rate: 1,
    wallRate: 1,
    skew: 0,
    origin: random.between(0, 1e8),
  };
}
