// Checks the targets of `deno task simulate --scale` with clusters small enough for every test run.
import { assert, assertEquals } from "@std/assert";
import * as core from "../../../src/core/step.ts";
import { greatest, median } from "../../../support/harness/statistics.ts";
import { INTERVAL, TIMEOUT } from "../../../support/simulate/scale/cluster_plan.ts";
import type { Findings, Setting } from "../../../support/simulate/scale/experiment.ts";
import { runSetting } from "../../../support/simulate/scale/experiments.ts";
import { FormedCluster } from "../../../support/simulate/scale/formed_cluster.ts";

const HUNDRED: Setting = { experiment: "", members: 100, loss: 0, seed: 1, amount: 1 };

function found(setting: Partial<Setting>): Findings {
  const { findings, failure } = runSetting(core, { ...HUNDRED, ...setting });
  assertEquals(failure, undefined);
  assert(findings !== undefined);
  return findings;
}

Deno.test("at scale: a member of 100 sends no more than 1.5 times as much as one of 20", () => {
  const messages = (members: number): number =>
    found({ experiment: "traffic", members, amount: 10 * TIMEOUT }).counts.messages ?? NaN;
  const [small, large] = [messages(20), messages(100)];
  assert(large <= 1.5 * small, `${large} against ${small}`);
});

Deno.test("at scale: half of 100 members detect a crash within 1.5 timeouts, and all do at 20% loss", () => {
  const { values } = found({ experiment: "crash", amount: 5 });
  assert(median(values.median ?? []) < 1.5 * TIMEOUT, `${values.median}`);
  const lossy = found({ experiment: "crash", loss: 0.2, amount: 3 });
  assert(lossy.values.all?.every(Number.isFinite), `${lossy.values.all}`);
});

Deno.test("at scale: all of 100 members agree on a new leader within 3 timeouts", () => {
  const { values } = found({ experiment: "leader", amount: 4 });
  assert(greatest(values.agreed ?? []) <= 3 * TIMEOUT, `${values.agreed}`);
});

Deno.test("at scale: a third of 100 members that crash at once are removed within two timeouts", () => {
  const { values, counts } = found({ experiment: "correlated", amount: 4 });
  assertEquals(values.all?.length, 4);
  assert(greatest(values.all ?? []) <= 2 * TIMEOUT, `${values.all}`);
  assertEquals(counts.falsePositives, 0);
});

Deno.test("at scale: halves of 100 members part in three timeouts, and reunite", () => {
  const { values } = found({ experiment: "partition" });
  assert(greatest(values.parted ?? [Infinity]) <= 3 * TIMEOUT, `${values.parted}`);
  assert(values.reunited?.every(Number.isFinite), `${values.reunited}`);
  assert(values.agreed?.every(Number.isFinite), `${values.agreed}`);
});

Deno.test("at scale: none of 100 members is removed at 20% loss", () => {
  assertEquals(found({ experiment: "healthy", loss: 0.2, amount: 90 * TIMEOUT }).counts.any, 0);
});

Deno.test("at scale: slow members cause few false positives, and hardly any among healthy observers", () => {
  const { counts } = found({ experiment: "slow", members: 50, amount: 60 * TIMEOUT });
  const { slowRemoved = 0, any = NaN, healthy = NaN } = counts;
  // SWIM without Lifeguard makes about 20 000 of each in this scene.
  assert(slowRemoved > 0 && any <= 400 && healthy <= 40, JSON.stringify(counts));
});

Deno.test("at scale: metadata reaches all of 100 members by gossip, also in a burst, and reaches a newcomer", () => {
  const states = new Map<string, core.MemberState>();
  const createMember: typeof core.createMember = (config, at) => {
    const state = core.createMember(config, at);
    states.set(config.boot, state);
    return state;
  };
  const stage = new FormedCluster({ ...core, createMember }, HUNDRED);
  const { machines, world } = stage;
  const metadata = JSON.stringify({ text: "x".repeat(501) });
  const expectKnown = (what: string, owners: typeof machines, intervals: number): void => {
    const isKnown = (): boolean =>
      machines.every((machine) =>
        owners.every((owner) =>
          owner === machine || states.get(machine.boot)?.membership.byBoot.get(owner.boot)?.metadata === metadata
        )
      );
    assert(stage.runUntil(isKnown, intervals * INTERVAL), `all must know ${what} within ${intervals} intervals`);
  };
  world.command(machines[50]!, { kind: "update", metadata });
  expectKnown("one member's metadata", [machines[50]!], 6);
  const owners = machines.slice(0, -1);
  for (const owner of owners) world.command(owner, { kind: "update", metadata });
  expectKnown("the metadata of 99", owners, 40);
  stage.crash(machines.at(-1)!);
  stage.revive(machines.at(-1)!);
  expectKnown("it after a restart", owners, 10);
});
