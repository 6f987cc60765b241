/**
 * The faults of a world with a witness: the fleet changes, and the witness is slow, away or emptied. Seeds and walks
 * share them. Each lasts until another undoes it.
 *
 * @module
 */

import type { Fleet } from "../world/fleet.ts";
import type { Machine } from "../world/machine.ts";
import type { Random } from "../world/random.ts";
import type { World } from "../world/world.ts";
import type { WorldPlan } from "../world/world_plan.ts";

/** What these faults act on. */
export interface FleetScene<MemberState> {
  readonly world: World<MemberState>;
  readonly fleet: Fleet<MemberState>;
  readonly random: Random;
}

/** One fault or repair. */
export type FleetFault = <MemberState>(scene: FleetScene<MemberState>) => void;

/** Picks the faults of one run. Leaving out half of them explores the rest more deeply. */
export function fleetFaultsOf({ witness }: WorldPlan, random: Random): FleetFault[] {
  const optional = [grow, shrink, replace, replaceAll, restartAll, abandon, disconnect, exile, strand, degrade, lag];
  if (witness!.hosts !== undefined) optional.push(terminate);
  return [grow, heal, ...optional.filter(() => random.chance(0.5)), ...witness!.erases ? [erase] : []];
}

/** Ends these faults for good. Pods that are no longer listed stop, and at least one runs. */
export function restoreFleet<MemberState>(scene: FleetScene<MemberState>): void {
  const { world, fleet } = scene;
  world.register!.era++;
  for (const machine of fleet.terminating) fleet.kill(machine);
  for (const machine of world.machines) if (world.enrolment.isRemoved(machine.plan)) world.crash(machine);
  if (!world.machines.some(({ alive }) => alive)) world.start(fleet.pods[0] ?? fleet.add()!);
  heal(scene);
}

/** Picks the leader half of the time. */
function victim<MemberState>({ world, fleet, random }: FleetScene<MemberState>): Machine<MemberState> {
  const [leader] = world.judge.believers(world.now);
  return leader && random.chance(0.5) ? leader : random.pick(fleet.pods.length > 0 ? fleet.pods : world.machines);
}

function grow<MemberState>({ fleet, random }: FleetScene<MemberState>): void {
  for (let count = random.pick([1, 1, 3]); count > 0; count--) fleet.add();
}

function shrink<MemberState>(scene: FleetScene<MemberState>): void {
  const { fleet, random } = scene;
  const how = random.pick(["close", "close", "kill"] as const);
  for (let count = Math.min(random.pick([1, 1, 3]), fleet.pods.length - 1); count > 0; count--) {
    fleet[how](victim(scene));
  }
}

function replace<MemberState>(scene: FleetScene<MemberState>): void {
  const { fleet, random } = scene;
  fleet[random.pick(["close", "kill"] as const)](victim(scene));
  fleet.add();
}

function replaceAll<MemberState>(scene: FleetScene<MemberState>): void {
  const { fleet, random } = scene;
  const how = random.pick(["close", "kill"] as const);
  for (const machine of fleet.pods) fleet[how](machine);
  grow(scene);
}

function terminate<MemberState>(scene: FleetScene<MemberState>): void {
  const { world, fleet, random } = scene;
  const grace = random.between(0, 6) * world.plan.timeout;
  for (const machine of random.chance(0.3) ? fleet.pods : [victim(scene)]) fleet.terminate(machine, grace);
}

function restartAll<MemberState>({ world, fleet }: FleetScene<MemberState>): void {
  for (const machine of fleet.pods) world.crash(machine);
  for (const machine of fleet.pods) world.start(machine);
}

/** Replaces a pod whose process runs on, as a deletion by force does. It is mostly cut off. */
function abandon<MemberState>(scene: FleetScene<MemberState>): void {
  const machine = victim(scene);
  if (scene.random.chance(0.7)) cutOff(scene, [machine]);
  scene.fleet.delist(machine);
  scene.fleet.add();
}

function disconnect<MemberState>(scene: FleetScene<MemberState>): void {
  takeOffline(scene, scene.random.chance(0.3) ? scene.world.machines : [victim(scene)]);
}

/** Cuts one side of a partition off from the witness too. */
function exile<MemberState>(scene: FleetScene<MemberState>): void {
  const one = victim(scene);
  cutOff(scene, scene.world.machines.filter((machine) => machine === one || scene.random.chance(0.5)));
}

/** Cuts a member off from its peers, and sometimes from the witness. */
function strand<MemberState>(scene: FleetScene<MemberState>): void {
  cutOff(scene, [victim(scene)], scene.random.chance(0.5));
}

function cutOff<MemberState>(
  scene: FleetScene<MemberState>,
  side: readonly Machine<MemberState>[],
  fromWitness = true,
): void {
  scene.world.separate(side);
  if (fromWitness) takeOffline(scene, side);
}

function takeOffline<MemberState>({ world }: FleetScene<MemberState>, side: readonly Machine<MemberState>[]): void {
  for (const { index } of side) world.register!.offline.add(index);
  world.fault("offline", "witness", `out of reach for ${side.map(({ plan }) => plan.name).join(" ")}`);
}

function degrade<MemberState>({ world, random }: FleetScene<MemberState>): void {
  const register = world.register!;
  const [loss, slow, worst] = [random.pick([0, 0.3]), random.pick([0.1, 0.4, 1]), random.pick([1, 3, 15])];
  register.service = { ...register.service, loss, slow, worst: worst * world.plan.timeout };
  world.fault("slow witness", "witness", JSON.stringify(register.service));
}

function lag<MemberState>(scene: FleetScene<MemberState>): void {
  const { world, random } = scene;
  const { index, plan: { name } } = victim(scene);
  const ms = random.between(0.2, 8) * world.plan.timeout;
  const lags = random.pick([{ forth: ms, back: 0 }, { forth: 0, back: ms }]);
  world.register!.lags.set(index, lags);
  world.fault("lag", name, `its calls to the witness take longer: ${JSON.stringify(lags)}`);
}

function heal<MemberState>({ world, fleet }: FleetScene<MemberState>): void {
  world.fault("witness heal", "witness", "all links are restored, also to the witness");
  world.network.heal();
  world.register!.heal();
  for (const machine of world.machines) fleet.inform(machine);
}

function erase<MemberState>({ world }: FleetScene<MemberState>): void {
  world.fault("erase", "witness", "the record is deleted");
  world.register!.erase();
}
