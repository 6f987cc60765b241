/**
 * One cluster of a scheduler: its start, its bursts, and an idle time.
 *
 * @module
 */

import { fileURLToPath } from "node:url";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { greatest } from "../../../support/harness/statistics.ts";
import { sleep } from "../../../support/harness/waiting.ts";
import type { Effort } from "../effort.ts";
import { Rival } from "../peers/rival.ts";
import { cpuOf, memoryOf } from "../peers/usage.ts";
import { serverCpuOf } from "./database.ts";
import { type Cluster, STARTING, sumOf, type System } from "./systems.ts";

/** The program of a member. */
export const MEMBER = fileURLToPath(new URL("./members/member.mjs", import.meta.url));
/** In ms: the idle time, which spans one look for commands, and the gap between a reading and the first burst. */
const [IDLE, MARGIN] = [24_000, 1000];
/** How long runs may be missing after their bursts should be over, in ms. */
const STRAGGLING = 120_000;

/** What to measure. */
export interface Trial {
  readonly system: System;
  readonly schedules: number;
  readonly members: number;
}

/** Totals of a whole cluster. CPU is in ms. */
export interface Cost {
  readonly statements: number;
  /** Calls to the witness, of which one statement may carry many. */
  readonly calls: number;
  readonly memberCpu: number;
  readonly serverCpu: number;
}

/** What a trial has found. */
export interface Outcome {
  /** The ms from the launch until any schedule could fire. */
  readonly start: number;
  /** The ms from the launch until the last lead moved, or NaN if the system has no leads. */
  readonly rebalanced: number;
  /** The ms from each firing until its work began. */
  readonly lateness: readonly number[];
  readonly perFiring: Cost;
  readonly perIdleSecond: Cost;
  /** Of the largest member, in MiB: its peak until the first burst is over, and its size after the last. */
  readonly peak: number;
  readonly memory: number;
  /** Warnings, lost leads, and whatever was wrong with the runs. */
  readonly flaws: readonly string[];
}

interface Run {
  readonly name: string;
  readonly at: number;
  readonly begunAt: number;
  /** Whether its member did not lead the job. It then knew no leader, or the leader was late. */
  readonly isWithoutLead?: boolean;
}

type Reading = Cost & { readonly at: number };

/** Runs a trial on a server of its own. `packages` is a path from which `require` finds pg-boss and the driver. */
export async function runTrial(trial: Trial, packages: string, effort: Effort): Promise<Outcome> {
  const { system, system: { database }, schedules } = trial;
  await using stack = new AsyncDisposableStack();
  const server = stack.use(await database.start());
  const folder = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
  const course = await system.course(schedules, effort);
  const sources = await freeAddresses(trial.members);
  const [members, launchedAt] = [[] as Rival[], Date.now()];
  while (members.length < trial.members) {
    const given = { database, url: server.url, source: sources[members.length], folder, packages, schedules };
    const settings = { ...course.settings, ...given, isFirst: !members.length };
    const member = new Rival({ program: "node", args: [MEMBER, system.kind, JSON.stringify(settings)] });
    members.push(stack.use(member));
    if (system.kind === "pg_boss" && settings.isFirst) await member.started(STARTING);
  }
  await Promise.all(members.map((member) => member.started(STARTING)));
  const cluster = { database, server, members, schedules };
  await course.settle(cluster);
  const start = Date.now() - launchedAt;
  const rebalanced = (await course.rebalance?.(cluster) ?? NaN) - launchedAt;

  const { bursts, end } = await course.arm(cluster);
  const firings = bursts.length * schedules;
  await sleep(bursts[0]! - MARGIN - Date.now());
  const [before, earlier] = [await read(cluster), await sumOf(members, "runs")];
  const elected = await sumOf(members, "elected");
  await sleep((bursts[1] ?? end) - MARGIN - Date.now());
  const peak = greatest(members.map(({ pid }) => memoryOf(pid, "VmHWM")));
  await sleep(Math.max(0, end - MARGIN - Date.now()));
  while (await sumOf(members, "runs") - earlier < firings && Date.now() < end + STRAGGLING) await sleep(250);
  const after = await read(cluster);
  const changes = await sumOf(members, "elected") - elected;
  const memory = greatest(members.map(({ pid }) => memoryOf(pid)));
  await sleep(effort.ms(IDLE));
  const idle = await read(cluster);

  const tallies = await Promise.all(members.map((member) => member.ask<{ runs: Run[]; warnings: string[] }>("tally")));
  const runs = tallies.flatMap(({ runs }) => runs).filter(({ at }) => bursts.includes(at));
  return {
    start,
    rebalanced,
    lateness: runs.map(({ at, begunAt }) => begunAt - at),
    perFiring: costBetween(before, after, firings),
    perIdleSecond: costBetween(after, idle, (idle.at - after.at) / 1000),
    peak,
    memory,
    flaws: [...flawsOf(runs, firings, changes), ...tallies.flatMap(({ warnings }) => warnings)],
  };
}

async function read({ database, server, members }: Cluster): Promise<Reading> {
  return {
    statements: await database.statements?.(server) ?? NaN,
    calls: await sumOf(members, "calls"),
    memberCpu: members.reduce((sum, { pid }) => sum + cpuOf(pid), 0),
    serverCpu: serverCpuOf(server),
    at: Date.now(),
  };
}

function costBetween(before: Cost, after: Cost, units: number): Cost {
  const share = (name: keyof Cost): number => (after[name] - before[name]) / units;
  return {
    statements: share("statements"),
    calls: share("calls"),
    memberCpu: share("memberCpu"),
    serverCpu: share("serverCpu"),
  };
}

/**
 * `changes` counts the leads that were won during the bursts. Tokens cannot tell that: a run without the lead takes its
 * token from the clock, and each later run under the same lead then adds one.
 */
function flawsOf(runs: readonly Run[], firings: number, changes: number): string[] {
  const begun = new Set(runs.map(({ name, at }) => `${name} ${at}`)).size;
  const counts = {
    "firings did not run": firings - begun,
    "runs were repeats": runs.length - begun,
    "leads changed during the bursts": changes,
    "runs began without the lead": runs.filter(({ isWithoutLead }) => isWithoutLead).length,
  };
  return Object.entries(counts).filter(([, count]) => count > 0).map(([what, count]) => `${count} ${what}`);
}
