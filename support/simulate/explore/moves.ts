/**
 * The moves of a random walk: link changes, restarts, reconfigurations, resignations, term increases and failing work. All stay
 * within what docs/setups/fixed-voters.md gives as safe.
 *
 * @module
 */

import type { Applications } from "../world/application.ts";
import type { Machine } from "../world/machine.ts";
import type { Random } from "../world/random.ts";
import { Fleet } from "../world/fleet.ts";
import { fleetFaultsOf } from "../faults/fleet_faults.ts";
import { oneVoter } from "../faults/rollout.ts";
import type { World } from "../world/world.ts";
import { longestOutage } from "../world/witness_plan.ts";
import type { WorldPlan } from "../world/world_plan.ts";

/** Timeouts until removed voters stop counting. */
const AFTERWARDS = 3;

type Move = <MemberState>(walk: Walk<MemberState>) => void;

/** All moves and their relative weights. */
const MOVES: readonly (readonly [Move, number])[] = [
  [changeLinks, 4],
  [changeSides, 3],
  [desert, 2],
  [restartOne, 3],
  [restartNext, 2],
  [shrink, 1],
  [shorten, 1],
  [resign, 3],
  [raise, 2],
  [closeOne, 1],
];

/** The moves that change fixed voters. */
const ROLLOUTS: readonly Move[] = [restartNext, shrink, shorten];

/** Delays between moves, in ms: fractions of an interval and critical points of a lease. */
const PAUSES: readonly ((random: Random, interval: number, timeout: number) => number)[] = [
  (random, interval) => random.between(0, 0.1) * interval,
  (random, interval) => random.between(0, 1) * interval,
  (random, interval) => random.between(0.9, 1.1) * interval,
  (random, interval) => random.between(1, 3) * interval,
  (random, _, timeout) => random.between(0.5, 1) * timeout,
  (random, _, timeout) => random.between(0.95, 1.1) * timeout,
];

/**
 * The moves and delays that one walk uses. Omitting most moves explores the rest more deeply (Groce et al., Swarm
 * Testing, 2012).
 */
export interface Habits {
  /** The moves, repeated according to their weights. */
  readonly moves: readonly Move[];
  readonly pauses: typeof PAUSES;
}

/** A walk's world, random generator and habits. */
export interface Walk<MemberState> {
  readonly world: World<MemberState>;
  readonly random: Random;
  readonly habits: Habits;
  /** Set if members have work, and follow a discovery. */
  readonly applications: Applications<MemberState> | undefined;
}

/** Picks the habits of one walk. */
export function habitsOf(plan: WorldPlan, random: Random): Habits {
  const known = random.shuffle([...MOVES]).slice(0, random.whole(2, 6));
  const moves = known.flatMap(([move, times]) => Array.from({ length: times }, () => move));
  const pauses = random.shuffle([...PAUSES]).slice(0, random.whole(2, 4));
  if (plan.witness === undefined) return { moves, pauses };
  const outage = longestOutage(plan.witness);
  const changes = fleetFaultsOf(plan, random).map((fault): Move => ({ world, random }) =>
    fault({ world, fleet: new Fleet(world, random), random })
  );
  return {
    moves: [...moves.filter((move) => !ROLLOUTS.includes(move)), ...changes],
    pauses: [...pauses, (random) => random.between(0.2, 1.3) * outage],
  };
}

/** Makes one move. */
export function move<MemberState>(walk: Walk<MemberState>): void {
  const { random, habits, applications } = walk;
  if (applications === undefined || random.chance(0.5)) random.pick(habits.moves)(walk);
  else if (random.chance(0.3)) applications.trouble();
  else relist(walk);
}

/** Returns the delay until the next move, in ms. */
export function pauseAfter<MemberState>({ world: { plan }, random, habits }: Walk<MemberState>): number {
  return random.pick(habits.pauses)(random, plan.interval, plan.timeout);
}

/** Replaces the connectivity pattern. */
function changeLinks<MemberState>({ world, random }: Walk<MemberState>): void {
  const { machines, network } = world;
  const carries = patternOf(random, machines.length);
  const cut: string[] = [];
  for (const from of machines) {
    for (const to of machines) {
      if (from === to) continue;
      network.restore(from.index, to.index);
      if (carries(from.index, to.index)) continue;
      network.cut(from.index, to.index);
      cut.push(`${from.plan.name}>${to.plan.name}`);
    }
  }
  world.fault("links", "network", cut.length === 0 ? "all links work" : `cut links: ${cut.join(" ")}`);
}

/** Moves one member across a partition, possibly restarting it with empty state. */
function changeSides<MemberState>(walk: Walk<MemberState>): void {
  const { world: { machines, network }, random } = walk;
  const [first, ...others] = machines;
  const beside = others.filter(({ index }) => !network.isCut(0, index) && !network.isCut(index, 0));
  const side = new Set([first!, ...beside]);
  const one = random.pick(others);
  if (!side.delete(one)) side.add(one);
  if (random.chance(0.5)) restart(walk, one);
  cutBetween(walk, side);
}

/**
 * Partitions the leader with a bare majority. One of its voters then restarts on the other side, which forms a majority
 * there. The leader resigns before that voter's grant expires, and the links change soon after.
 */
function desert<MemberState>(walk: Walk<MemberState>): void {
  const { world, random } = walk;
  const { timeline, plan: { interval, timeout }, machines } = world;
  const [leader] = world.judge.believers(world.now);
  if (leader === undefined) return;
  const others = random.shuffle(machines.filter((machine) => machine !== leader));
  const side = new Set([leader, ...others.slice(0, world.quorum - 1)]);
  const [deserter] = others;
  cutBetween(walk, side);
  if (random.chance(0.5)) raise(walk);
  const gone = random.between(0, 3) * interval;
  timeline.after(gone, () => {
    side.delete(deserter!);
    restart(walk, deserter!);
    cutBetween(walk, side);
  });
  const resigned = gone + random.between(0.3, 1) * timeout;
  timeline.after(resigned, () => resign(walk));
  timeline.after(resigned + random.between(0, 0.5) * timeout, () => changeLinks(walk));
}

/** Partitions `side` from the other machines. */
function cutBetween<MemberState>({ world }: Walk<MemberState>, side: ReadonlySet<Machine<MemberState>>): void {
  const { machines, network } = world;
  for (const from of machines) {
    for (const to of machines) {
      if (from === to) continue;
      network.restore(from.index, to.index);
      if (side.has(from) !== side.has(to)) network.cut(from.index, to.index);
    }
  }
  const names = (beside: boolean): string =>
    machines.filter((machine) => side.has(machine) === beside).map(({ plan }) => plan.name).join(" ");
  world.fault("sides", "network", `${names(true)} | ${names(false)}`);
}

/** Picks which directed links work. */
function patternOf(random: Random, size: number): (from: number, to: number) => boolean {
  const one = random.whole(0, size - 1);
  const other = random.whole(0, size - 1);
  const side = Array.from({ length: size }, () => random.chance(0.5));
  const links = Array.from({ length: size * size }, () => random.chance(0.7));
  return random.pick<(from: number, to: number) => boolean>([
    () => true,
    () => true,
    // One member cannot receive, cannot send, or both.
    (_, to) => to !== one,
    (from) => from !== one,
    (from, to) => from !== one && to !== one,
    // One link is cut in one or both directions.
    (from, to) => from !== one || to !== other,
    (from, to) => !(from === one && to === other || from === other && to === one),
    // A partition, a star or random links.
    (from, to) => side[from] === side[to],
    (from, to) => from === one || to === one,
    (from, to) => links[from * size + to]!,
  ]);
}

function restartOne<MemberState>(walk: Walk<MemberState>): void {
  restart(walk, walk.random.pick(walk.world.machines));
}

function restart<MemberState>({ world, random }: Walk<MemberState>, machine: Machine<MemberState>): void {
  world.crash(machine);
  const delay = random.pick([0, random.between(0, 1) * world.plan.interval, random.between(0, 1) * world.plan.timeout]);
  world.timeline.after(delay, () => world.start(machine));
}

/** Applies the latest configuration to one outdated member by restarting or removing it. */
function restartNext<MemberState>(walk: Walk<MemberState>): void {
  const { world, random } = walk;
  const behind = world.machines.filter(({ alive, list }) => alive && list !== world.enrolment.list);
  if (behind.length === 0) return;
  const machine = random.pick(behind);
  if (world.enrolment.isRemoved(machine.plan)) world.crash(machine);
  else restart(walk, machine);
  if (behind.length === 1) world.enrolment.settlesAt = world.now + AFTERWARDS * world.plan.timeout;
}

/** Whether the last rollout has finished, so that the next may begin. */
function isSettled<MemberState>({ world: { machines, enrolment, now } }: Walk<MemberState>): boolean {
  return enrolment.settlesAt <= now && machines.every(({ alive, list }) => !alive || list === enrolment.list);
}

/** Starts a rollout that removes one member. */
function shrink<MemberState>(walk: Walk<MemberState>): void {
  const { world, random } = walk;
  const { voters } = world.enrolment.list;
  if (!isSettled(walk) || voters.length < 2 || !world.enrolment.isAll) return;
  const gone = random.pick(voters);
  const next = voters.filter((address) => address !== gone);
  world.enrolment.change({ named: next, voters: next });
  world.enrolment.settlesAt = Infinity;
  world.fault("shorter list", "rollout", `from now on without ${gone}`);
}

/** Tells some outdated members the latest list, or changes it by one voter. A removed member keeps running. */
function relist<MemberState>(walk: Walk<MemberState>): void {
  const { world, world: { enrolment }, random } = walk;
  if (isSettled(walk)) {
    enrolment.change(oneVoter(walk));
    enrolment.settlesAt = Infinity;
    world.fault("discovery", "rollout", `from now on: ${enrolment.list.named.join(" ")}`);
    for (const machine of world.machines) world.start(machine);
  }
  const behind = world.machines.filter(({ alive, list }) => alive && list !== enrolment.list);
  // Only a restart changes the timeout.
  const told = behind.filter(({ list, closing }) =>
    list?.timeout === enrolment.list.timeout && !closing && random.chance(0.7)
  );
  for (const machine of told) world.tell(machine);
  if (enrolment.settlesAt === Infinity && told.length === behind.length) {
    enrolment.settlesAt = world.now + AFTERWARDS * world.plan.timeout;
  }
}

/** Starts a rollout of a shorter timeout. The quarantine remains the longest timeout that any member had. */
function shorten<MemberState>(walk: Walk<MemberState>): void {
  const { world, random } = walk;
  const { timeout } = world.enrolment.list;
  const next = Math.max(3 * world.plan.interval, timeout * random.pick([0.3, 0.5]));
  if (!isSettled(walk) || next >= timeout) return;
  world.enrolment.change({ timeout: next });
  world.enrolment.settlesAt = Infinity;
  world.fault("shorter timeout", "rollout", `from now on ${next} ms instead of ${timeout} ms`);
}

function resign<MemberState>({ world, random }: Walk<MemberState>): void {
  const leaders = world.judge.believers(world.now);
  if (leaders.length > 0) world.command(random.pick(leaders), { kind: "resign" });
}

/** Simulates an external token at or slightly above the newest term. Later terms are consecutive. */
function raise<MemberState>({ world, random }: Walk<MemberState>): void {
  if (world.plan.base === undefined) return;
  const newest = Math.max(world.plan.base, ...world.judge.leaderships.map(({ term }) => term));
  const leaders = world.judge.believers(world.now);
  const machine = random.pick(leaders.length > 0 && random.chance(0.5) ? leaders : world.machines);
  world.command(machine, { kind: "advance-term", term: newest + random.whole(0, 2) });
}

/** Closes a member and starts a replacement. */
function closeOne<MemberState>({ world, random }: Walk<MemberState>): void {
  const machine = random.pick(world.machines);
  world.command(machine, { kind: "close", graceful: random.chance(0.5) });
  world.timeline.after(random.between(0, 1) * world.plan.timeout, () => {
    if (machine.closing) world.crash(machine);
    world.start(machine);
  });
}
