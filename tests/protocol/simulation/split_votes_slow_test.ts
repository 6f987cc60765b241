/**
 * Split votes. Random faults rarely cause one, because the first rank wins before the second stands. Here the candidates
 * learn of no vote until every rank's turn has come, so that all of them compete when the fault ends.
 */

import { assertEquals } from "@std/assert";
import { DEFAULT_ELECTION } from "../../../src/core/message/message.ts";
import * as core from "../../../src/core/step.ts";
import { BOUND } from "../../../support/simulate/checkers/liveness.ts";
import { clusterPlan, INTERVAL } from "../../../support/simulate/scale/cluster_plan.ts";
import { Random } from "../../../support/simulate/world/random.ts";
import type { Carry } from "../../../support/simulate/world/spectator.ts";
import { World } from "../../../support/simulate/world/world.ts";

/** A cluster whose members compete. */
interface Contest {
  readonly members: number;
  readonly voters: number;
  /** Voters that never start. With a bare quorum, one stray vote blocks an election. */
  readonly down: number;
  readonly isLastResort?: boolean;
}

const CONTESTS: readonly Contest[] = [
  { members: 9, voters: 9, down: 4 },
  { members: 10, voters: 3, down: 1 },
  { members: 12, voters: 7, down: 0 },
  { members: 12, voters: 7, down: 3, isLastResort: true },
  { members: 24, voters: 7, down: 3 },
];
const SEEDS = 6;
const ELECTIONS = ["a", "b", "c", "d"];

const refuseAll: Carry = (packet) => {
  const { message } = packet;
  if (!("answer" in message) || message.answer === undefined) return packet;
  const votes = message.answer.votes.map((vote) => ({ ...vote, refusal: vote.refusal ?? "held" }));
  return { ...packet, message: { ...message, answer: { ...message.answer, votes } } };
};

for (const contest of CONTESTS) {
  const { members, voters, down, isLastResort } = contest;
  const who = `${members} members${isLastResort ? " of last resort" : ""}`;
  Deno.test(`a split vote ends among ${who}, with ${voters - down} of ${voters} voters up`, () => {
    for (let seed = 1; seed <= SEEDS; seed++) assertEquals(leftVacant(contest, seed), [], `seed ${seed}`);
  });
}

/** Returns the elections that have had no leader within the promised time after the fault. */
function leftVacant({ members, voters, down, isLastResort = false }: Contest, seed: number): string[] {
  const plan = clusterPlan(members, seed);
  const random = new Random(seed);
  const timeout = INTERVAL * (seed % 3 === 0 ? 3 : 5);
  const endsAt = 4 * timeout + 10 * INTERVAL;
  const world: World<core.MemberState> = new World(
    {
      ...plan,
      timeout,
      quorum: "majority",
      machines: plan.machines.map((machine, index) => ({ ...machine, voter: index < voters })),
      weather: { ...plan.weather, delay: { kind: "uniform", low: 0.1, high: seed % 2 === 0 ? INTERVAL / 5 : 2 } },
      pace: 100,
    },
    core,
    (packet) => world.now < endsAt ? refuseAll(packet) : packet,
  );
  for (const machine of world.machines.slice(down)) {
    world.timeline.after(random.between(0, INTERVAL), () => {
      world.start(machine);
      for (const [index, election] of ELECTIONS.entries()) {
        world.command(machine, {
          kind: "enter",
          election,
          byWeight: index === 0,
          rebalances: true,
          isShard: index > 1,
        });
        if (isLastResort) world.command(machine, { kind: "last-resort", election, isLastResort });
      }
    });
  }
  const isVacant = (election: string): boolean =>
    election === DEFAULT_ELECTION
      ? world.judge.believers(world.now).length === 0
      : world.machines.every((machine) => machine.termIn(election, world.now) === undefined);
  let vacant = [DEFAULT_ELECTION, ...ELECTIONS];
  world.timeline.runUntil(endsAt);
  assertEquals(vacant.filter(isVacant), vacant, "nobody should win during the fault");
  while (vacant.length > 0 && world.now < endsAt + BOUND * timeout) {
    world.timeline.runUntil(world.now + INTERVAL);
    vacant = vacant.filter(isVacant);
  }
  return vacant;
}
