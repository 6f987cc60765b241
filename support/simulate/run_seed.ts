/**
 * One seed, from the first start to the last check.
 *
 * @module
 */

import { DEFAULT_ELECTION } from "../../src/core/message/message.ts";
import { adversaryOf } from "./faults/adversary.ts";
import { AnyPolicy } from "./faults/any_policy.ts";
import { calmsDown } from "./checkers/congestion.ts";
import { recovers } from "./checkers/recovery.ts";
import { imbalanceOf, ranksAbove } from "./checkers/balance.ts";
import { hasQuorum, makePeace, unleash } from "./faults/chaos.ts";
import { moveWork } from "./faults/islands.ts";
import type { Core } from "./world/core.ts";
import { type Check, Failure } from "./checkers/failure.ts";
import type { Agreement } from "./checkers/judge.ts";
import { Liveness } from "./checkers/liveness.ts";
import { seatsFollowWork } from "./checkers/seats.ts";
import { followsWork } from "./checkers/stakes.ts";
import type { Machine } from "./world/machine.ts";
import { Random } from "./world/random.ts";
import { bearsQueue, planOf, type SeedPlan } from "./faults/seed_plan.ts";
import type { Carry, Spectator } from "./world/spectator.ts";
import { World } from "./world/world.ts";

/** The result of a seed. */
export interface Outcome {
  readonly seed: number;
  readonly failure: { readonly check: Check; readonly text: string } | undefined;
  /** Simulated ms. */
  readonly simulated: number;
  readonly steps: number;
  readonly elections: number;
  readonly handovers: number;
  readonly forgotten: number;
  /** The longest avoidable time without a leader, in timeouts. */
  readonly worst: number;
  readonly faults: Readonly<Record<string, number>>;
}

/** Number of checks during the stable period. */
const LOOKS = 20;
/** Timeouts allowed after the faults for members to reconnect, and to agree on a leader. */
const REUNION = 1;
const AGREEMENT = 5;
/** Timeouts allowed after the faults for leads to move. A member that has flapped receives none for ten. */
const BALANCE = 15;

/** Runs a seed. A violation is returned as an outcome, not thrown. */
export function runSeed<MemberState>(
  core: Core<MemberState>,
  seed: number,
  carry: Carry,
  spectator?: Spectator,
): Outcome {
  const plan = planOf(seed);
  const policy = new AnyPolicy(core, plan);
  const world = new World(plan, policy.core, carry, spectator);
  const liveness = new Liveness(world);
  let failure: Outcome["failure"];
  try {
    if (plan.witness !== undefined) world.timeline.at(plan.faultsEnd, () => policy.mood = undefined);
    if (plan.treatment === "chaos") runChaos(world, plan, liveness);
    else runCalm(world, plan);
    // A rollout may have shortened the plan's timeout.
    const timing = { interval: plan.interval, timeout: world.enrolment.list.timeout };
    if (plan.headroom !== undefined && bearsQueue(timing) && hasQuorum(world)) runOverload(world, plan, plan.headroom);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    failure = { check: error.check, text: error.message };
    spectator?.line?.(world.now, "JUDGE", error.message);
  }
  const { sent, lost, duplicated, blocked } = world.network.counts;
  const { elections, handovers, forgotten } = world.judge;
  const faults = {
    ...Object.fromEntries(world.faults),
    datagrams: sent,
    lost,
    duplicated,
    blocked,
    ...world.register?.counts,
  };
  const { worst } = liveness;
  return { seed, failure, simulated: world.now, steps: world.steps, elections, handovers, forgotten, worst, faults };
}

/** Injects all kinds of faults and then stops. The cluster must converge on one leader and keep it. */
function runChaos<MemberState>(world: World<MemberState>, plan: SeedPlan, liveness: Liveness<MemberState>): void {
  const random = new Random(plan.seed ^ 0xc4a05);
  liveness.watch(plan.end);
  world.adversary = adversaryOf({ world, plan, random });
  unleash(world, plan, random);
  world.disks?.setFaulty(true);
  world.timeline.runUntil(plan.faultsEnd);
  world.disks?.setFaulty(false);
  makePeace(world, plan, random);
  if (plan.hasIslands) {
    moveWork({ world, plan, random });
    seatsFollowWork(world);
    world.network.islands = undefined;
  }
  const staysAtRest = plan.witness && recovers(world);
  const healedAt = world.now;
  world.timeline.runUntil(healedAt + REUNION * plan.timeout);
  world.judge.settled = true;
  world.timeline.runUntil(healedAt + AGREEMENT * plan.timeout);
  const agreedAt = world.now;
  if (hasQuorum(world)) followsWork(world);
  // The other checks begin once the work is in its place.
  const peace = healedAt + (world.now - agreedAt);
  const end = plan.end + (peace - plan.faultsEnd);
  if (hasQuorum(world) && world.candidatesIn(DEFAULT_ELECTION).length > 0) stays(world, end);
  else remainsLeaderless(world, end);
  world.judge.complete(world.now);
  if (!hasQuorum(world)) return;
  agreesOnAll(world);
  balances(world, peace + BALANCE * plan.timeout);
  followsWork(world);
  staysAtRest?.();
}

/** Pauses all members under a limited processor. The traffic must calm down, and all elections get leaders again. */
function runOverload<MemberState>(world: World<MemberState>, plan: SeedPlan, headroom: number): void {
  calmsDown(world, plan.fair, headroom);
  if (world.candidatesIn(DEFAULT_ELECTION).length > 0) lookForLeader(world);
  agreesOnAll(world);
}

/** Checks that every named election has an agreed leader. Retries because a rebalance may be in progress. */
function agreesOnAll<MemberState>(world: World<MemberState>): void {
  const { plan: { elections = [], quorum }, enrolment: { list }, judge } = world;
  const running = world.machines.filter(({ alive, plan }) =>
    alive && (quorum === "none" || list.named.includes(plan.address))
  );
  for (let look = 1; look <= LOOKS; look++) {
    const wanted = elections.filter((election) => world.candidatesIn(election).length > 0);
    const reason = wanted.map((election) => judge.named.disagreement(election, running, world.now)).find(Boolean);
    if (reason === undefined) return;
    if (look === LOOKS) throw new Failure(world.now, "convergence", reason);
    world.timeline.runUntil(world.now + world.plan.interval);
  }
}

/** Checks that every named election is led by the member that should lead it, by `deadline` at the latest. */
function balances<MemberState>(world: World<MemberState>, deadline: number): void {
  for (let reason = imbalanceOf(world); reason !== undefined; reason = imbalanceOf(world)) {
    if (world.now >= deadline) throw new Failure(world.now, "balance", reason);
    world.timeline.runUntil(world.now + world.plan.interval);
  }
}

/** Runs with no faults or only packet loss. No member may be removed, and the first leader must stay. */
function runCalm<MemberState>(world: World<MemberState>, plan: SeedPlan): void {
  const random = new Random(plan.seed ^ 0xca1);
  for (const machine of world.machines) {
    world.timeline.after(random.between(0, plan.interval), () => world.start(machine));
  }
  // With preemption, leadership moves to the heaviest member after a delay.
  world.timeline.runUntil((plan.preemptAfter === undefined ? 3 : 8) * plan.timeout);
  world.judge.calm = true;
  if (plan.treatment === "calm") stays(world, plan.end);
  else world.timeline.runUntil(plan.end);
  world.judge.complete(world.now);
  agreesOnAll(world);
  if (plan.treatment === "calm") balances(world, plan.end);
  const { elections } = world.judge;
  // Quorum "none" may start with two leaders that have not heard from each other yet.
  if (elections > 1 && plan.preemptAfter === undefined && plan.quorum !== "none") {
    throw new Failure(world.now, "stability", `${elections} elections, though the first leader was healthy`);
  }
}

function stays<MemberState>(world: World<MemberState>, end: number): void {
  const { now: begin } = world;
  let leader = lookForLeader(world);
  for (let look = 1; look <= LOOKS; look++) {
    world.timeline.runUntil(begin + (end - begin) * look / LOOKS);
    const next = lookForLeader(world);
    const passedOn = isLastResort(leader.machine) ||
      (world.plan.preemptAfter !== undefined && ranksAbove(DEFAULT_ELECTION, next.machine, leader.machine));
    if (next.name !== leader.name && !passedOn) {
      throw new Failure(world.now, "convergence", `${next.name} leads instead of ${leader.name}`);
    }
    leader = next;
  }
  if (isLastResort(leader.machine) && !world.candidatesIn(DEFAULT_ELECTION).every(isLastResort)) {
    throw new Failure(world.now, "balance", `${leader.name} leads as a last resort, though another member could`);
  }
}

/** Returns the agreed leader. With preemption, retries once in case a handover is in progress. */
function lookForLeader<MemberState>(world: World<MemberState>): Agreement<MemberState> {
  try {
    return world.judge.agreed(world.now);
  } catch (error) {
    if (world.plan.preemptAfter === undefined || !(error instanceof Failure)) throw error;
    world.timeline.runUntil(world.now + 2 * world.plan.interval);
    return world.judge.agreed(world.now);
  }
}

function isLastResort<MemberState>({ intent }: Machine<MemberState>): boolean {
  return intent.stances.get(DEFAULT_ELECTION)!.isLastResort;
}

function remainsLeaderless<MemberState>(world: World<MemberState>, end: number): void {
  const begin = world.now;
  for (let look = 0; look <= LOOKS; look++) {
    world.timeline.runUntil(begin + (end - begin) * look / LOOKS);
    const [leader] = world.judge.believers(world.now);
    if (leader !== undefined) {
      throw new Failure(world.now, "minority", `${leader.plan.name} leads without a quorum`);
    }
  }
}
