/**
 * Measures the time until the first, median and last observer removes a crashed member.
 *
 * @module
 */

import { median } from "../../harness/statistics.ts";
import type { Core } from "../world/core.ts";
import type { Machine } from "../world/machine.ts";
import { inTimeouts, SETTING_COLUMNS, settingCells, spread, spreadColumns } from "./cells.ts";
import { TIMEOUT } from "./cluster_plan.ts";
import { type Experiment, grid, type Run, type Setting, type Success, type Target } from "./experiment.ts";
import { FormedCluster } from "./formed_cluster.ts";

/** Timeouts after which a crash counts as never noticed. */
const LIMIT = 30;
/** Timeouts between a restart and the next crash. Nearly all members see the restart by then. */
const PAUSE = 1.5;

/** The target: the median crash is noticed by the median observer within this many timeouts, at this size. */
const TARGET = { members: 1000, timeouts: 1.5 };

interface Detection {
  readonly first: number;
  readonly median: number;
  readonly last: number;
  readonly observers: number;
}

interface Victim<MemberState> {
  readonly victim: Machine<MemberState>;
}

function crashOne<MemberState>(
  stage: FormedCluster<MemberState>,
  spared: Machine<MemberState> | undefined,
): Detection & Victim<MemberState> {
  stage.runToAnyMoment();
  const { watch } = stage;
  const victim = stage.random.pick(stage.running.filter((machine) => machine !== spared));
  const waiting = new Set(stage.running.map(({ index }) => index).filter((index) => watch.sees(index, victim.index)));
  const observers = waiting.size;
  const begun = stage.now;
  const times: number[] = [];
  watch.onRemoved = ({ observer, subject, time }) => {
    if (subject === victim.index && waiting.delete(observer)) times.push(time - begun);
  };
  stage.crash(victim);
  stage.runUntil(() => waiting.size === 0, LIMIT * TIMEOUT);
  watch.onRemoved = () => {};
  while (times.length < observers) times.push(Infinity);
  const [first = NaN] = times;
  return { victim, first, median: median(times), last: times.at(-1) ?? NaN, observers };
}

function run<MemberState>(core: Core<MemberState>, setting: Setting): Run {
  const stage = new FormedCluster(core, setting);
  const detections: Detection[] = [];
  let spared: Machine<MemberState> | undefined;
  for (let crash = 0; crash < setting.amount; crash++) {
    const { victim, ...detection } = crashOne(stage, spared);
    detections.push(detection);
    stage.revive(victim);
    // A member that just restarted may not be known everywhere yet.
    spared = victim;
    stage.runFor(PAUSE * TIMEOUT);
  }
  return {
    findings: {
      values: {
        first: detections.map(({ first }) => first),
        median: detections.map(({ median }) => median),
        all: detections.map(({ last }) => last),
      },
      counts: {
        observers: detections.reduce((total, { observers }) => total + observers, 0),
        ghosts: stage.watch.ghosts,
        formation: stage.formation,
      },
    },
    simulated: stage.now,
    steps: stage.world.steps,
  };
}

function targets(outcomes: readonly Success[]): Target[] {
  const { members, timeouts } = TARGET;
  return outcomes.filter(({ setting }) => setting.members === members && setting.loss === 0)
    .map(({ findings }) => {
      const measured = median(findings.values.median ?? []);
      return {
        what: `median detection of a crash, ${members} members: below ${timeouts} x timeout`,
        measured: `${inTimeouts(measured)} x timeout`,
        met: measured < timeouts * TIMEOUT,
      };
    });
}

/** One member crashes at a time, and comes back. */
export const CRASH: Experiment = {
  name: "crash",
  about:
    "a member crashes; times in multiples of the timeout until the first, the median and the last observer removed it",
  settings: (extent) => grid("crash", extent, () => extent.crashes),
  run,
  table: (outcomes) => ({
    columns: [
      ...[...SETTING_COLUMNS, "crashes"],
      ...[...spreadColumns("first"), ...spreadColumns("median"), ...spreadColumns("all")],
    ],
    rows: outcomes.map(({ setting, findings: { values } }) => [
      ...[...settingCells(setting), String(values.first?.length ?? 0)],
      ...["first", "median", "all"].flatMap((name) => spread(values[name] ?? [])),
    ]),
  }),
  targets,
};
