/**
 * Derives a cluster, its network, its clocks and its faults from a seed.
 *
 * @module
 */

import { DEFAULTS } from "../../../src/base/limits.ts";
import { EPOCH, type MachinePlan } from "../world/machine.ts";
import type { Delay, Weather } from "../world/network.ts";
import { Random } from "../world/random.ts";
import type { WorldPlan } from "../world/world_plan.ts";
import { FIRST_SEED_WITH_DISKS } from "../world/disks.ts";
import { witnessOf } from "./witness_seed.ts";
import { FIRST_SEED_WITH_ISLANDS, FIRST_SEED_WITH_WITNESS } from "../world/witness_plan.ts";

/** The fault profile: all faults, none, or only 20% loss. */
export type Treatment = "chaos" | "calm" | "lossy";

/** The parameters derived from a seed. */
export interface SeedPlan extends WorldPlan {
  readonly treatment: Treatment;
  readonly slew: number;
  /** When the faults end, in ms. */
  readonly faultsEnd: number;
  readonly end: number;
  /** Network conditions in the absence of faults. */
  readonly fair: Weather;
  /** A seed never combines suspensions with backward clock steps, because a step can hide a suspension. */
  readonly sleep: "suspend" | "wall-step";
  /** Mean time between machine faults and between link faults, in ms. */
  readonly machinePace: number;
  readonly linkPace: number;
  /** Whether new configurations are rolled out. */
  readonly rollouts: boolean;
  /** See `islands.ts`. */
  readonly hasIslands?: boolean;
  /** How often the adversary strikes when it could: 0 to 1. */
  readonly spite: number;
  /** If the seed ends with a limited processor: how many times its calm traffic a member can then handle. */
  readonly headroom?: number;
}

/** The default allowance with the rates at which chrony slews, and a narrowed one with those of oscillators. */
const SLEWED = { drift: DEFAULTS.drift, slew: 1 / 12 };
const STEADY = { drift: 0.01, slew: 0.005 };

/** How far consecutive terms are ahead of all clocks, in ms. No clock error is larger. */
const AHEAD = 21_600_000;

/** How long a calm or lossy cluster is observed, in ms. */
const CALM = 62_000;

/** Makes the plan of a seed. */
export function planOf(seed: number): SeedPlan {
  const plan = fixedPlanOf(seed);
  return withHeadroom(seed < FIRST_SEED_WITH_WITNESS ? plan : withWitness(plan));
}

/** Whether a lease is long enough to outlast a queue at a limited processor. That takes a timeout of five intervals. */
export function bearsQueue({ interval, timeout }: Pick<SeedPlan, "interval" | "timeout">): boolean {
  return timeout >= 5 * interval;
}

/** Limits the processor where there are many elections. */
function withHeadroom(plan: SeedPlan): SeedPlan {
  const { seed, elections = [] } = plan;
  if (elections.length < 8 || !bearsQueue(plan)) return plan;
  return { ...plan, headroom: new Random(seed ^ 0xc9f).pick([3, 4, 5]) };
}

/** Turns the machines into a pool with a few to spare, and leaves the choice of voters to the members. */
function withWitness(plan: SeedPlan): SeedPlan {
  const { seed, interval, slew, lists } = plan;
  // Outages are several timeouts long, so long timeouts would make a seed slow.
  const timeout = Math.min(plan.timeout, 8 * interval);
  const random = new Random(seed ^ 0xf1ee7);
  const machines = machinesOf(random, isCrowd(seed) ? random.whole(11, 16) : random.pick([4, 5, 6, 9]), 0, true, slew);
  const hasIslands = seed >= FIRST_SEED_WITH_ISLANDS;
  // A member waits for ten timeouts before it asks for the seats, and the voters for an outage before they give them.
  const faultsEnd = (hasIslands ? 120 : 30) * timeout;
  return {
    ...plan,
    // Shards would give every member work. And in so long a run, a heartbeat that is a whole interval late would now and
    // then make a leader replace a voter, as it should, while `recovery` expects no write.
    ...hasIslands && { hasIslands, shards: undefined, lateness: Math.min(plan.lateness, interval / 2) },
    timeout,
    machines,
    faultsEnd,
    end: faultsEnd + 9 * timeout,
    witness: witnessOf({ ...plan, timeout }, machines.length),
    preemptAfter: plan.preemptAfter && timeout,
    work: plan.work && plan.work * timeout / plan.timeout,
    elections: plan.elections?.slice(0, 8),
    quorum: "majority",
    quarantine: timeout,
    rollouts: false,
    disks: false,
    lists: lists && { namesSelf: true, namesVoters: false },
    machinePace: timeout * random.pick([1, 2, 5, 10]) * (hasIslands ? 3 : 1),
    linkPace: timeout * random.pick([1, 2, 5, 10]),
  };
}

/** Its length shares no factor with the other periods of the seeds, so shards meet every kind of seed. */
const SHARDS = [undefined, undefined, "all", undefined, "all", "mixed", undefined] as const;

function fixedPlanOf(seed: number): SeedPlan {
  const random = new Random(seed);
  const treatment = treatmentOf(seed);
  const crowd = isCrowd(seed) ? crowdOf(random) : seed % 25 === 3 ? circleOf(random) : undefined;
  const size = crowd?.size ?? (treatment === "lossy" ? random.pick([3, 5, 6, 7, 8, 9]) : sizeOf(random));
  const interval = random.pick([20, 50, 100, 100, 200]);
  // A lease of many intervals leaves time to act between its expiry on different machines.
  const ratio = treatment === "lossy"
    ? random.pick(size < 5 ? [10, 12] : [5, 8])
    : random.pick([3, 4, 5, 5, 8, 15, 30]);
  const timeout = Math.min(interval * ratio, 3000);
  const chaos = treatment === "chaos";
  const fair = fairWeather(random, interval);
  const span = chaos ? Math.min(Math.max(12_000, 12 * timeout), 40_000) : CALM;
  const strangers = chaos && random.chance(0.1) ? 1 : 0;
  const clocks = seed % 3 === 0 ? STEADY : SLEWED;
  return {
    seed,
    treatment,
    machines: withVoters(machinesOf(random, size, strangers, chaos, clocks.slew), crowd?.voters),
    interval,
    timeout,
    ...clocks,
    ...(chaos && applicationOf(seed, timeout)),
    quorum: quorumOf(random, crowd?.voters.size ?? size),
    preemptAfter: random.chance(0.3) ? timeout : undefined,
    quarantine: quarantineOf(seed, timeout),
    weather: treatment === "lossy" ? { ...fair, loss: 0.2 } : fair,
    fair,
    socketBuffer: random.pick([16, 64, 256]),
    lateness: chaos ? random.pick([0, 1, 5, interval]) : 1,
    faultsEnd: chaos ? span : 0,
    end: span + (chaos ? 9 * timeout : 0),
    sleep: random.pick(["suspend", "wall-step"]),
    machinePace: timeout * random.pick([0.5, 1, 2, 5]),
    linkPace: timeout * random.pick([0.5, 1, 2, 5]),
    spite: random.pick([0, 0.3, 1]),
    // Ending a quarantine early is safe only if the voter lists do not change.
    rollouts: chaos && seed % 4 !== 3 && random.chance(0.5),
    base: random.chance(0.25) ? EPOCH + AHEAD : undefined,
    elections: namesOf(seed),
    shards: SHARDS[seed % SHARDS.length],
    disks: seed >= FIRST_SEED_WITH_DISKS,
  };
}

/** Returns the rate of a wall clock. A time daemon slews it with the monotonic one, but oscillators are independent. */
export function wallRateOf(slew: number, monotonic: number, independent: number): number {
  return slew > STEADY.slew ? monotonic : independent;
}

/** Gives half of the seeds applications with work, and a discovery that keeps removed members running. */
function applicationOf(seed: number, timeout: number): Pick<WorldPlan, "work" | "lists"> {
  const random = new Random(seed ^ 0xa99);
  if (random.chance(0.5)) return {};
  const lists = { namesSelf: random.chance(0.5), namesVoters: random.chance(0.3) };
  return { work: random.pick([0, 0.2, 1]) * timeout, lists };
}

/** Returns a seed's named elections: often none, occasionally many. */
function namesOf(seed: number): string[] {
  const random = new Random(seed ^ 0xe1ec);
  const count = random.pick([0, 0, 0, 1, 2, 3, 8, random.whole(10, 50)]);
  return Array.from({ length: count }, (_, index) => `shard-${index}`);
}

/** Whether the seed's cluster is too large for full-mesh pings and has nonvoters. */
export function isCrowd(seed: number): boolean {
  return seed % 25 === 2;
}

function treatmentOf(seed: number): Treatment {
  if (seed >= FIRST_SEED_WITH_WITNESS) return "chaos";
  if (seed % 25 === 0) return "calm";
  return seed % 25 === 1 || seed % 100 === 52 ? "lossy" : "chaos";
}

function sizeOf(random: Random): number {
  // Small clusters have the closest calls: a single voter decides.
  return random.pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7, 8, 9]);
}

/** A cluster in which only some members vote. */
interface Crowd {
  readonly size: number;
  /** The voters' indexes. */
  readonly voters: ReadonlySet<number>;
}

/** Picks a cluster that is too large for full-mesh pings. */
function crowdOf(random: Random): Crowd {
  return chosenOf(random, random.whole(11, 20), random.pick([5, 7]));
}

/** Picks a cluster with so few voters that a single one decides between nonvoting candidates. */
function circleOf(random: Random): Crowd {
  return chosenOf(random, random.whole(4, 6), random.pick([1, 3]));
}

function chosenOf(random: Random, size: number, voters: number): Crowd {
  const places = random.shuffle(Array.from({ length: size }, (_, place) => place));
  return { size, voters: new Set(places.slice(0, voters)) };
}

function withVoters(machines: MachinePlan[], voters: Crowd["voters"] | undefined): MachinePlan[] {
  if (voters === undefined) return machines;
  return machines.map((machine, place) => ({ ...machine, voter: voters.has(place) }));
}

/** Uses "until-idle" only for seeds whose voter lists never shrink. */
function quarantineOf(seed: number, timeout: number): number | "until-idle" {
  return seed % 4 === 3 ? "until-idle" : timeout;
}

function quorumOf(random: Random, size: number): "majority" | "none" | number {
  const kind = random.unit();
  if (kind < 0.1) return "none";
  return kind < 0.2 ? random.whole(Math.floor(size / 2) + 1, size) : "majority";
}

function machinesOf(random: Random, size: number, strangers: number, chaos: boolean, slew: number): MachinePlan[] {
  const alike = random.chance(0.15);
  const watchers = random.chance(0.3);
  const clocks = random.pick(["extreme", "extreme", "spread", "equal"]);
  const skew = random.pick([0, 5, 1000, 3_600_000]);
  const rate = (): number => {
    if (clocks === "equal") return 1;
    return 1 + (clocks === "extreme" ? random.pick([-1, 1]) : random.between(-1, 1)) * slew;
  };
  return Array.from({ length: size + strangers }, (_, index): MachinePlan => {
    const weight = alike ? 1 : random.pick([random.unit(), random.whole(-2, 5)]);
    const eligible = index === 0 || !(watchers && random.chance(chaos ? 0.4 : 0.2));
    const monotonic = rate();
    return {
      name: `m${index + 1}`,
      address: `10.0.0.${index + 1}:7000`,
      weight,
      eligible,
      voter: index < size,
      configured: index < size,
      rate: monotonic,
      wallRate: wallRateOf(slew, monotonic, clocks === "equal" ? 1 : 1 + random.between(-1, 1) * slew),
      skew: random.between(-skew, skew),
      origin: random.between(0, 1e8),
    };
  });
}

function fairWeather(random: Random, interval: number): Weather {
  const delay: Delay = random.pick([
    { kind: "uniform", low: 0.1, high: 0.3 },
    { kind: "uniform", low: 0.1, high: 2 },
    { kind: "uniform", low: 1, high: Math.max(2, interval / 8) },
  ]);
  return { loss: 0, duplication: 0, delay };
}
