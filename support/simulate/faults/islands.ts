/**
 * A platform without UDP. The machines lie on _islands_, between which no datagram passes, and the work moves among
 * them. So the voters' seats must follow it, amid all other faults.
 *
 * @module
 */

import { DEFAULT_ELECTION } from "../../../src/core/message/message.ts";
import { STAKE, type Stake } from "../../../src/core/message/stake.ts";
import { Fleet } from "../world/fleet.ts";
import type { Machine } from "../world/machine.ts";
import type { Scene } from "./scene.ts";

const STAKES = [STAKE.routes, STAKE.task, STAKE.loop, STAKE.loop, STAKE.loopAndRoutes];

/** Divides the machines into two or three islands, or gives each its own. */
export function formIslands<MemberState>({ world, random }: Scene<MemberState>): void {
  const count = random.pick([2, 2, 3, Infinity]);
  world.network.islands = world.machines.map(({ index }) => count === Infinity ? index : random.whole(1, count));
  world.fault("islands", "network", `no datagram passes between the islands ${world.network.islands}`);
}

/** Gives work or routes to a member out of the voters' reach, or else to a new one. Mostly, those within reach lose theirs. */
export function moveWork<MemberState>({ world, random }: Scene<MemberState>): void {
  const { islands } = world.network;
  const home = islands![world.voters[0]?.index ?? 0];
  const running = world.machines.filter(({ alive }) => alive);
  const declare = (machine: Machine<MemberState>, election: string, stake: Stake): void =>
    world.command(machine, { kind: "stake", election, own: stake, shown: stake });
  const losing = random.chance(0.8) ? running.filter(({ index }) => islands![index] === home) : [];
  for (const machine of losing) {
    for (const [election, { stakes }] of machine.intent.stances) {
      if (stakes.own > STAKE.nothing) declare(machine, election, STAKE.nothing);
    }
  }
  const abroad = running.filter(({ index }) => islands![index] !== home);
  const machine = abroad.length > 0 ? random.pick(abroad) : new Fleet(world, random).add();
  if (machine === undefined) return;
  declare(machine, random.pick([DEFAULT_ELECTION, ...machine.intent.stances.keys()]), random.pick(STAKES));
}
