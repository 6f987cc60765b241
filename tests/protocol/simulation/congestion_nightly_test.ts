import { assert, assertEquals } from "@std/assert";
import { clusterPlan, INTERVAL, TIMEOUT, weatherOf } from "../../../support/simulate/scale/cluster_plan.ts";
import { FormedCluster } from "../../../support/simulate/scale/formed_cluster.ts";
import { World } from "../../../support/simulate/world/world.ts";
import * as core from "../../../src/core/step.ts";

type Cluster = FormedCluster<core.MemberState>;

/** Forms a cluster whose members can each process `capacity` datagrams per interval from then on. */
function clusterOf(members: number, capacity = Infinity): Cluster {
  const stage = new FormedCluster(core, { members, seed: 1, loss: 0 });
  stage.world.network.setWeather({ ...weatherOf(0), serviceTime: INTERVAL / capacity });
  return stage;
}

/** Returns the pings per interval that the cluster sends to one machine, over ten timeouts. */
function pingsTo(stage: Cluster, index: number): number {
  const { address } = stage.machines[index]!.plan;
  let pings = 0;
  stage.world.adversary = (_, effect) => {
    if (effect.kind === "send" && effect.address === address && effect.message.kind === "ping") pings++;
  };
  stage.runFor(10 * TIMEOUT);
  return pings / (10 * TIMEOUT / INTERVAL);
}

const SHOCKS = {
  "a stall": ({ world, machines }: Cluster) => machines.forEach((machine) => world.block(machine, 0.9 * TIMEOUT)),
  "the leader's crash": (stage: Cluster) => stage.crash(stage.agreement()!.leader),
};

for (
  const [members, capacity, shock] of [
    [5, 15, "a stall"],
    [10, 27, "a stall"],
    [100, 30, "a stall"],
    [100, 25, "the leader's crash"],
  ] as const
) {
  Deno.test(`congestion: ${members} members that manage ${capacity} datagrams per interval recover from ${shock}`, () => {
    const stage = clusterOf(members, capacity);
    SHOCKS[shock](stage);
    stage.runFor(20 * TIMEOUT);
    const agreement = stage.agreement();
    assert(agreement !== undefined && stage.watch.isComplete(), "all members see each other and follow one leader");
    let removals = 0;
    stage.watch.onRemoved = () => removals++;
    stage.runFor(5 * TIMEOUT);
    assertEquals([removals, stage.agreement()?.since], [0, agreement.since], "the cluster stays calm");
  });
}

Deno.test("congestion: only a few members of a large cluster look for a removed one", () => {
  const stage = clusterOf(60);
  stage.crash(stage.machines[59]!);
  stage.runFor(3 * TIMEOUT);
  const pings = pingsTo(stage, 59);
  assert(pings > 1 && pings < 4, `the removed member gets about 2 pings per interval, got ${pings}`);
});

Deno.test("congestion: a large cluster without a quorum spares its voters, and elects when they return", () => {
  const stage = clusterOf(60);
  const lost = stage.machines.slice(1, 4);
  for (const machine of lost) stage.crash(machine);
  stage.runFor(8 * TIMEOUT);
  const pings = pingsTo(stage, 0);
  assert(pings < 25, `a voter gets far less than one ping per member and interval, got ${pings}`);
  for (const machine of lost) stage.revive(machine);
  assert(stage.runUntil(() => stage.agreement() !== undefined, 4 * TIMEOUT), "all members follow a new leader");
});

for (const [role, light, timeouts] of [["voter", 0, 5], ["non-voter", 7, 8]] as const) {
  Deno.test(`congestion: the lightest ${role} leads within ${timeouts} timeouts if no other candidate reaches a quorum`, () => {
    for (let seed = 1; seed <= 3; seed++) {
      const plan = clusterPlan(40, seed);
      const machines = plan.machines.map((machine, index) => ({
        ...machine,
        weight: index,
        eligible: index === light || index > 7,
      }));
      const world = new World({ ...plan, machines }, core, (packet) => packet);
      for (const machine of world.machines) world.start(machine);
      world.timeline.runUntil(4 * TIMEOUT);
      for (let rival = 8; rival < 40; rival++) for (const voter of [1, 2, 3]) world.network.cut(rival, voter);
      world.timeline.runUntil(world.now + timeouts * TIMEOUT);
      assertEquals(world.judge.believers(world.now).map(({ index }) => index), [light], `the leader with seed ${seed}`);
    }
  });
}
