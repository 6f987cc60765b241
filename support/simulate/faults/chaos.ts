/**
 * Injects overlapping machine and link faults at random times.
 *
 * @module
 */

import { STAKE } from "../../../src/core/message/stake.ts";
import { Applications } from "../world/application.ts";
import { Fleet } from "../world/fleet.ts";
import { fleetFaultsOf, restoreFleet } from "./fleet_faults.ts";
import { formIslands, moveWork } from "./islands.ts";
import type { Machine } from "../world/machine.ts";
import type { Delay, Weather } from "../world/network.ts";
import { Random } from "../world/random.ts";
import { later, restart, type Scene, span } from "./scene.ts";
import { rollOut } from "./rollout.ts";
import { type SeedPlan, wallRateOf } from "./seed_plan.ts";
import type { World } from "../world/world.ts";
import { entryTo } from "../world/world_plan.ts";

/** Starts all machines, some of them late, and lets faults happen until `plan.faultsEnd`. */
export function unleash<MemberState>(world: World<MemberState>, plan: SeedPlan, random: Random): void {
  const scene = { world, plan, random };
  const late = random.chance(0.5);
  for (const machine of world.machines) {
    const delay = late && random.chance(0.4) ? random.between(0, 6 * plan.timeout) : random.between(0, plan.interval);
    world.timeline.after(delay, () => world.start(machine));
  }
  repeat(scene, plan.machinePace, () => troubleMachine(scene));
  repeat(scene, plan.linkPace, () => troubleLinks(scene));
  // Use a separate generator so that the rest of the seed is unaffected.
  const named = { world, plan, random: new Random(plan.seed ^ 0xe1ec7) };
  if ((plan.elections ?? []).length > 0) repeat(named, plan.machinePace, () => troubleElection(named));
  if (plan.witness !== undefined) troubleFleet({ world, plan, random: new Random(plan.seed ^ 0xf1e) });
  const staked = { world, plan, random: new Random(plan.seed ^ 0x57a4e) };
  if (plan.hasIslands) {
    formIslands(staked);
    repeat(staked, 10 * plan.timeout, () => moveWork(staked));
  } else if (staked.random.chance(0.4)) repeat(staked, plan.timeout / 2, () => declareStake(staked));
  if (plan.work === undefined) return;
  const own = { world, plan, random: new Random(plan.seed ^ 0xa991) };
  const applications = new Applications(world, own.random, plan.faultsEnd);
  repeat(own, plan.machinePace, () => applications.trouble());
  if (plan.rollouts) repeat(own, 2 * plan.timeout, () => rollOut(own));
}

/** Ends all faults. Links heal and paused machines resume. Crashed machines may restart or stay down. */
export function makePeace<MemberState>(world: World<MemberState>, plan: SeedPlan, random: Random): void {
  world.adversary = undefined;
  world.network.heal();
  world.network.setWeather(plan.fair);
  // Drop datagrams in flight, because late delivery is also a fault.
  world.era++;
  const stayDown = random.chance(0.3);
  for (const machine of world.machines) {
    if (machine.phase === "paused" || machine.phase === "suspended") world.resume(machine);
    if (machine.closing) world.crash(machine);
    if (machine.alive) world.command(machine, { kind: "stall", stalled: false });
    else if (!stayDown || random.chance(0.3)) world.start(machine);
  }
  if (plan.witness !== undefined) restoreFleet({ world, fleet: new Fleet(world, random), random });
}

/** Whether a quorum of voters is running. */
export function hasQuorum<MemberState>(world: World<MemberState>): boolean {
  return world.plan.quorum === "none" || world.voters.filter((machine) => machine.alive).length >= world.quorum;
}

function repeat<MemberState>(scene: Scene<MemberState>, pace: number, act: () => void): void {
  const { world, plan, random } = scene;
  const next = (): void => {
    const time = world.now + random.exponential(pace);
    if (time >= plan.faultsEnd) return;
    world.timeline.at(time, () => {
      act();
      next();
    });
  };
  next();
}

function troubleFleet<MemberState>(scene: Scene<MemberState>): void {
  const { world, plan, random } = scene;
  const [fleet, faults] = [new Fleet(world, random), fleetFaultsOf(plan, random)];
  repeat(
    scene,
    random.pick(plan.hasIslands ? [2, 8, 20] : [0.5, 2, 4]) * plan.timeout,
    () => random.pick(faults)({ world, fleet, random }),
  );
}

/** Gives a member work, routes or nothing in one of its elections. It keeps that stake until it restarts. */
function declareStake<MemberState>({ world, random }: Scene<MemberState>): void {
  const machine = random.pick(world.machines);
  if (!machine.alive) return;
  const [election, { isShard }] = random.pick([...machine.intent.stances]);
  if (isShard) return;
  const shown = random.pick(Object.values(STAKE));
  world.command(machine, { kind: "stake", election, shown, own: random.chance(0.1) ? STAKE.loopAndRoutes : shown });
}

function troubleElection<MemberState>({ world, plan, random }: Scene<MemberState>): void {
  const { elections = [], timeout } = plan;
  const election = random.pick(elections);
  const machine = random.pick(world.machines);
  const [leader] = world.machines.filter((other) => other.termIn(election, world.now) !== undefined);
  switch (random.pick(["resign", "resign", "withdraw", "raise"])) {
    case "resign":
      return world.command(leader ?? machine, { kind: "resign", election });
    case "raise": {
      const term = leader?.termIn(election, world.now);
      return term === undefined ? undefined : world.command(leader!, { kind: "advance-term", election, term });
    }
    case "withdraw": {
      if (!machine.intent.stances.has(election)) return;
      world.command(machine, { kind: "withdraw", election });
      const { life } = machine;
      world.timeline.after(random.between(0, 2) * timeout, () => {
        if (machine.life === life) world.command(machine, entryTo(plan, election, machine.index));
      });
    }
  }
}

function troubleMachine<MemberState>(scene: Scene<MemberState>): void {
  const { world, plan, random } = scene;
  const machine = random.pick(world.machines);
  const { timeout } = plan;
  switch (
    random.pick(["crash", "crash", "close", "pause", "sleep", "resign", "stall", "rate", "herd", "raise", "roll"])
  ) {
    case "crash":
      return restart(scene, machine, span(random, timeout));
    case "close":
      world.command(machine, { kind: "close", graceful: random.chance(0.5) });
      return later(scene, span(random, timeout), () => world.start(machine));
    case "pause":
      return world.pause(machine, span(random, timeout));
    case "sleep":
      if (plan.sleep === "suspend") return world.suspend(machine, span(random, timeout));
      return world.stepWall(machine, random.pick([-1, 1]) * span(random, random.pick([timeout, 3_600_000])));
    case "resign":
      return world.command(machine, { kind: "resign" });
    case "stall":
      world.command(machine, { kind: "stall", stalled: true });
      return later(scene, span(random, timeout), () => world.command(machine, { kind: "stall", stalled: false }));
    case "rate": {
      const [rate, other] = [rateOf(scene), rateOf(scene)];
      return world.setRates(machine, rate, wallRateOf(plan.slew, rate, other));
    }
    case "raise": {
      // Simulate an external token at or slightly above the newest term.
      const newest = Math.max(0, ...world.judge.leaderships.map(({ term }) => term));
      return world.command(machine, { kind: "advance-term", term: newest + random.whole(0, 2) });
    }
    case "roll":
      return rollOut(scene);
    case "herd":
      // Restart several machines at once, as in a rollout or power cut.
      for (const one of world.machines) {
        if (random.chance(0.5)) restart(scene, one, span(random, timeout));
      }
  }
}

function rateOf<MemberState>({ plan, random }: Scene<MemberState>): number {
  return 1 + random.pick([-1, 0, 1, random.between(-1, 1)]) * plan.slew;
}

function troubleLinks<MemberState>(scene: Scene<MemberState>): void {
  const { world, plan, random } = scene;
  const { machines, network } = world;
  const duration = span(random, plan.timeout) * random.pick([1, 3]);
  const one = random.pick(machines);
  switch (
    random.pick([
      "link",
      "link",
      "link heal",
      "pair",
      "isolate",
      "partition",
      "flap",
      "weather",
      "link-weather",
      "heal",
    ])
  ) {
    case "link": {
      const other = random.pick(machines);
      if (other === one) return;
      network.cut(one.index, other.index);
      world.fault("link", one.plan.name, `cut to ${other.plan.name} for ${duration.toFixed(0)} ms`);
      return later(scene, duration, () => network.mend(one.index, other.index));
    }
    case "link heal": {
      const other = random.pick(machines.filter(({ index }) => network.isCut(one.index, index)).concat(one));
      if (other === one) return;
      network.restore(one.index, other.index);
      return world.fault("link heal", one.plan.name, `link restored to ${other.plan.name}`);
    }
    case "pair":
      return cut(scene, [one], [random.pick(machines)], duration, random.chance(0.4));
    case "isolate":
      return cut(scene, [one], machines, duration, random.chance(0.4));
    case "partition": {
      const mixed = random.shuffle(machines);
      const split = random.whole(1, machines.length);
      return cut(scene, mixed.slice(0, split), mixed.slice(split), duration, random.chance(0.2));
    }
    case "flap":
      return flap(scene, one, random.pick(machines), random.whole(2, 12));
    case "weather": {
      const weather = foulWeather(scene);
      network.setWeather(weather);
      return world.fault("weather", "network", describe(weather));
    }
    case "link-weather": {
      const weather = foulWeather(scene);
      const other = random.pick(machines);
      network.setLink(one.index, other.index, weather);
      return world.fault("link-weather", one.plan.name, `to ${other.plan.name}: ${describe(weather)}`);
    }
    case "heal":
      network.heal();
      network.setWeather(plan.fair);
      return world.fault("heal", "network", "all links are restored");
  }
}

/** Cuts the links between two groups for `duration`, in both directions unless `oneWay` is set. */
export function cut<MemberState>(
  scene: Scene<MemberState>,
  group: readonly Machine<MemberState>[],
  others: readonly Machine<MemberState>[],
  duration: number,
  oneWay: boolean,
): void {
  const { world, random } = scene;
  const { network } = world;
  const pairs: [number, number][] = [];
  const forth = !oneWay || random.chance(0.5);
  for (const a of group) {
    for (const b of others) {
      if (a === b) continue;
      if (forth) pairs.push([a.index, b.index]);
      if (!oneWay || !forth) pairs.push([b.index, a.index]);
    }
  }
  if (pairs.length === 0) return;
  const kind = oneWay ? "one-way partition" : "partition";
  const names = (members: readonly Machine<MemberState>[]): string => members.map(({ plan }) => plan.name).join(" ");
  const arrow = !oneWay ? "|" : forth ? "-/>" : "</-";
  world.fault(kind, "network", `cut for ${duration.toFixed(0)} ms: ${names(group)} ${arrow} ${names(others)}`);
  for (const [from, to] of pairs) network.cut(from, to);
  later(scene, duration, () => {
    for (const [from, to] of pairs) network.mend(from, to);
  });
}

function flap<MemberState>(
  scene: Scene<MemberState>,
  one: Machine<MemberState>,
  other: Machine<MemberState>,
  times: number,
): void {
  if (times === 0) return;
  const { plan, random } = scene;
  const period = random.between(0.1, 1.5) * plan.timeout;
  cut(scene, [one], [other], period * random.between(0.2, 0.9), random.chance(0.3));
  later(scene, period, () => flap(scene, one, other, times - 1));
}

function foulWeather<MemberState>({ plan, random }: Scene<MemberState>): Weather {
  const { interval, timeout } = plan;
  const delay: Delay = random.pick<Delay>([
    { kind: "uniform", low: 0.1, high: 2 },
    { kind: "uniform", low: 1, high: interval },
    { kind: "uniform", low: 0.1, high: timeout },
    { kind: "heavy", low: 0.1, high: 2, share: 0.1, tail: timeout },
    { kind: "heavy", low: 0.5, high: interval / 2, share: 0.3, tail: 4 * timeout },
  ]);
  return { loss: random.pick([0, 0.05, 0.2, 0.4]), duplication: random.pick([0, 0.1, 0.5]), delay };
}

function describe({ loss, duplication, delay }: Weather): string {
  const slow = delay.kind === "heavy" ? `, ${delay.share * 100} % up to ${delay.tail.toFixed(0)}` : "";
  const share = (part: number): string => `${(part * 100).toFixed(0)} %`;
  return `loss ${share(loss)}, duplication ${share(duplication)}, delay ${delay.low}-${
    delay.high.toFixed(1)
  } ms${slow}`;
}
