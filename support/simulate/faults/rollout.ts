/**
 * Safe configuration rollouts:
 * - Adding or removing one voter at a time. With a discovery, a removed member may keep running.
 * - Changing the timeout, with a quarantine of the longest timeout that any member had.
 * - Any change while all members are stopped.
 *
 * @module
 */

import type { Machine } from "../world/machine.ts";
import type { MemberList } from "../world/member_list.ts";
import { later, restart, type Scene } from "./scene.ts";
import type { World } from "../world/world.ts";

/** Timeouts after a rollout until removed voters stop counting. */
const AFTERWARDS = 3;

/** Begins a roll-out, unless one is under way or there is no time for it. */
export function rollOut<MemberState>(scene: Scene<MemberState>): void {
  const { world, plan, random } = scene;
  const { enrolment } = world;
  const within = random.between(0, 2) * plan.timeout;
  const end = world.now + within + AFTERWARDS * plan.timeout;
  if (!plan.rollouts || enrolment.settlesAt > world.now || end >= plan.faultsEnd) return;
  switch (random.pick(["voter", "voter", "voter", "timeout", "anew"])) {
    case "voter":
      spread(scene, "voter rollout", oneVoter(scene), within);
      break;
    case "timeout":
      spread(scene, "timeout rollout", { timeout: anyTimeout(scene) }, within);
      break;
    case "anew":
      beginAnew(scene, within);
  }
}

/** Applies the change to one member at a time. Delisted members are told or stopped by the end. */
function spread<MemberState>(
  scene: Scene<MemberState>,
  kind: string,
  change: Partial<MemberList>,
  within: number,
): void {
  const { world, random } = scene;
  const { enrolment } = world;
  enrolment.change(change);
  enrolment.settlesAt = Infinity;
  const { named, voters, timeout } = enrolment.list;
  const text = `from now on: ${named.length} members, of which ${voters.length} vote, timeout ${timeout}`;
  world.fault(kind, "rollout", text);
  for (const machine of world.machines) {
    later(scene, random.between(0, within), () => convey(scene, machine, change.timeout === undefined));
  }
  later(scene, within, () => {
    for (const machine of world.machines) convey(scene, machine, false);
    enrolment.settlesAt = world.now + AFTERWARDS * scene.plan.timeout;
  });
}

/** Updates a running member in place if that is allowed, or restarts it with the new configuration. */
function convey<MemberState>(scene: Scene<MemberState>, machine: Machine<MemberState>, mayBeTold: boolean): void {
  const { world, plan, random } = scene;
  if (!machine.alive || machine.list === world.enrolment.list) return;
  const isReachable = mayBeTold && machine.phase === "running" && !machine.closing;
  if (isReachable && mayKeepRunning(world, machine)) world.tell(machine);
  else if (world.enrolment.isRemoved(machine.plan)) {
    // It may keep running with the old list for a while.
    if (!mayBeTold || random.chance(0.5)) world.crash(machine);
  } else if (isReachable && random.chance(0.5)) world.tell(machine);
  else restart(scene, machine, random.between(0, 0.5) * plan.timeout);
}

/** Whether a discovery brings the list. With quorum "none", only its own list can tell a member that it was removed. */
function mayKeepRunning<MemberState>({ plan, enrolment }: World<MemberState>, machine: Machine<MemberState>): boolean {
  return plan.lists !== undefined &&
    (plan.lists.namesSelf || plan.quorum !== "none" || !enrolment.isRemoved(machine.plan));
}

/** Stops all members, then starts them with a new configuration. */
function beginAnew<MemberState>(scene: Scene<MemberState>, within: number): void {
  const { world, plan, random } = scene;
  const { enrolment } = world;
  for (const machine of world.machines) world.crash(machine);
  const configured = world.machines.filter(({ plan }) => plan.configured).map(({ plan }) => plan.address);
  const named = enrolment.isAll ? random.shuffle(configured).slice(0, random.whole(1, configured.length)) : configured;
  const voters = enrolment.isAll ? named : random.shuffle(named).slice(0, random.whole(1, named.length));
  enrolment.change({ named, voters, timeout: anyTimeout(scene) });
  enrolment.settlesAt = world.now + within + AFTERWARDS * plan.timeout;
  world.fault("anew", "rollout", `all stop, and restart as ${named.length} members, of which ${voters.length} vote`);
  for (const machine of world.machines) later(scene, random.between(0, within), () => world.start(machine));
}

/** Picks a change that adds or removes one voter. Where only some members vote, it may remain a member. */
export function oneVoter<MemberState>(
  { world, random }: Pick<Scene<MemberState>, "world" | "random">,
): Partial<MemberList> {
  const { enrolment } = world;
  const { named, voters } = enrolment.list;
  const configured = world.machines.filter(({ plan }) => plan.configured).map(({ plan }) => plan.address);
  const others = configured.filter((address) => !voters.includes(address));
  const isRemoval = voters.length > 2 && (others.length === 0 || random.chance(0.5));
  const leaders = world.judge.believers(world.now).map(({ plan }) => plan.address).filter((each) =>
    voters.includes(each)
  );
  const removable = world.plan.lists !== undefined && leaders.length > 0 && random.chance(0.5) ? leaders : voters;
  const changed = isRemoval ? random.pick(removable) : others.length > 0 ? random.pick(others) : undefined;
  if (changed === undefined) return {};
  const next = isRemoval ? voters.filter((address) => address !== changed) : [...voters, changed];
  if (enrolment.isAll) return { voters: next, named: next };
  const rest = named.filter((address) => address !== changed);
  const isDelisted = isRemoval && world.plan.lists !== undefined && random.chance(0.5);
  return { voters: next, named: isDelisted ? rest : named.includes(changed) ? named : [...rest, changed] };
}

function anyTimeout<MemberState>({ plan, random }: Scene<MemberState>): number {
  return Math.max(3 * plan.interval, plan.timeout * random.pick([0.3, 0.5, 0.8, 1]));
}
