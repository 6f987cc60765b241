/**
 * Removals of members that are neither crashed nor slow.
 *
 * @module
 */

import type { Core } from "../world/core.ts";
import { rate, SETTING_COLUMNS, settingCells } from "./cells.ts";
import { TIMEOUT } from "./cluster_plan.ts";
import { type Experiment, grid, type Run, type Setting, type Success, type Table } from "./experiment.ts";
import { slowDown } from "./slow.ts";
import { FormedCluster } from "./formed_cluster.ts";

const HOUR = 3_600_000;

/** If no events are observed, the expected count for that period is below three with 95% confidence. */
const RULE_OF_THREE = 3;

/** The share of members that is slow, as in the Lifeguard paper. */
const SLOW_SHARE = 0.1;

/**
 * A run stops early once it has this many events and has lasted this many timeouts. Under heavy loss, simulating
 * more would take hours without improving the estimate.
 */
const ENOUGH = { events: 100_000, timeouts: 5 };

/** The long run: its size and its loss. */
const LONG = { members: 100, loss: 0.2 };

function watchFor<MemberState>(core: Core<MemberState>, setting: Setting, slowShare: number): Run {
  const stage = new FormedCluster(core, setting);
  const { random } = stage;
  const slow = new Set(
    random.shuffle(stage.machines).slice(0, Math.round(setting.members * slowShare)).map(({ index }) => index),
  );
  const counts = { any: 0, healthy: 0, slowRemoved: 0, blocks: 0, memberHours: 0 };
  const victims = new Set<number>();
  stage.watch.onRemoved = ({ observer, subject, alive }) => {
    if (!alive) return;
    if (slow.has(subject)) {
      counts.slowRemoved++;
      return;
    }
    victims.add(subject);
    counts.any++;
    if (!slow.has(observer)) counts.healthy++;
  };
  const begun = stage.now;
  const end = begun + setting.amount;
  for (const index of slow) slowDown(stage.world, stage.machines[index]!, setting.seed, end);
  const isEnough = (): boolean => counts.any >= ENOUGH.events && stage.now - begun >= ENOUGH.timeouts * TIMEOUT;
  while (stage.now < end && !isEnough()) stage.runFor(Math.min(TIMEOUT, end - stage.now));
  counts.blocks = stage.world.faults.get("block") ?? 0;
  counts.memberHours = setting.members * (stage.now - begun) / HOUR;
  const { elections } = stage.world.judge;
  return {
    findings: { values: {}, counts: { ...counts, victims: victims.size, slow: slow.size, elections } },
    simulated: stage.now,
    steps: stage.world.steps,
  };
}

/** Formats events per member-hour. Zero is shown with its upper confidence bound. */
function hourly(events: number, hours: number): string {
  return events > 0 ? rate(events / hours) : `0 (< ${rate(RULE_OF_THREE / hours)})`;
}

function counted({ findings: { counts } }: Success, name: string): number {
  return counts[name] ?? 0;
}

function tableOf(outcomes: readonly Success[], observed: readonly [name: string, title: string][]): Table {
  return {
    columns: [
      ...[...SETTING_COLUMNS, "member-hours"],
      ...observed.flatMap(([, title]) => [title, `${title} per member-hour`]),
      ...["members hit", "elections"],
    ],
    rows: outcomes.map((outcome) => {
      const hours = counted(outcome, "memberHours");
      return [
        ...[...settingCells(outcome.setting), hours.toFixed(1)],
        ...observed.flatMap(([name]) => [
          String(counted(outcome, name)),
          hourly(counted(outcome, name), hours),
        ]),
        ...[String(counted(outcome, "victims")), String(counted(outcome, "elections"))],
      ];
    }),
  };
}

function duration(memberHours: number): (members: number) => number {
  return (members) => Math.max(memberHours / members * HOUR, 20 * TIMEOUT);
}

/** False positives without slow members. */
export const HEALTHY: Experiment = {
  name: "healthy",
  about: "packet loss without crashes: each removal is a false positive",
  settings: (extent) => grid("healthy", extent, duration(extent.memberHours)),
  run: (core, setting) => watchFor(core, setting, 0),
  table: (outcomes) => tableOf(outcomes, [["any", "FP"]]),
  targets: () => [],
};

/** False positives under the Lifeguard paper's conditions. */
export const SLOW: Experiment = {
  name: "slow",
  about:
    `${SLOW_SHARE * 100} % of the members neither send nor receive at random times; removals of the others, by any ` +
    "observer (FP) and by observers that are not slow (FP-)",
  settings: (extent) => grid("slow", extent, duration(extent.memberHours)),
  run: (core, setting) => watchFor(core, setting, SLOW_SHARE),
  table: (outcomes) => tableOf(outcomes, [["any", "FP"], ["healthy", "FP-"]]),
  targets: () => [],
};

/** The long run. */
export const HOUR_LONG: Experiment = {
  name: "hour",
  about: `${LONG.members} members at ${LONG.loss * 100} % loss in a long run: nobody may be removed`,
  settings: ({ hours, seed }) => [
    { ...LONG, experiment: "hour", seed, amount: hours * HOUR },
  ],
  run: (core, setting) => watchFor(core, setting, 0),
  table: (outcomes) => tableOf(outcomes, [["any", "FP"]]),
  targets: (outcomes) =>
    outcomes.map((outcome) => ({
      what: `no healthy member is removed, ${LONG.members} members, ${LONG.loss * 100} % loss, ` +
        `${Number((outcome.setting.amount / HOUR).toFixed(3))} h`,
      measured: `${counted(outcome, "any")} removals`,
      met: counted(outcome, "any") === 0,
    })),
};
