/**
 * What must happen to the jobs: they run when they can.
 *
 * @module
 */

import { type JobRecord, MISSED_AFTER } from "../../../src/jobs/records/record.ts";
import { Firings } from "../../../src/jobs/rules/firings.ts";
import { Starts } from "../../../src/jobs/rules/starts.ts";
import { describeRun, type History, isActive, type Run } from "./history.ts";
import { type JobPlan, patternOf, SECOND } from "./plan.ts";
import { AFTERMATH, EPOCH, type Life, type Scene, seconds } from "./scene.ts";

/** Allowed after the faults: a run's end, a lease in the record, two outages of the voters, and the backlog. */
const RECOVERY = 90 * SECOND;
/** The least that a steady stretch lasts, and the fewest firings that it has. */
const STEADY = { ms: 12 * SECOND, firings: 3 } as const;
const AFTER_TWO_CRASHES = 30 * SECOND;
/** A command reaches every member within this time. */
export const COMMAND_DELAY: number = 25 * SECOND;
const ON_TIME = 500;
/** After this long, any member claims a firing that its leader has left. It may need two reads to know that. */
const UNCLAIMED = 12 * SECOND;
/** The calls in a row that a run may need: to list a new job, to create its record, and for a claim that comes too late. */
const CALLS_PER_RUN = 10;

/** Whether the clocks are so close that no follower takes the leader for late. */
export function clocksAgree({ spread }: JobPlan): boolean {
  return spread < 5 * SECOND;
}

/** Fails if the schedule waits for an election. Only a run in the record, or `fencing`, is a reason for that. */
export function checkNoWait(scene: Scene, history: History, up: readonly Life[]): void {
  const { now, plan: { hasFencing, period, jitter, spread, slowness } } = scene;
  const since = now - (period + jitter + spread + UNCLAIMED);
  // No member is better off than the leader then, though one that has not written seems so.
  if (slowness > 0 || history.hangsOfAllWrites.some(({ to }) => to > since)) return;
  if (history.pauses.some(({ to }) => to + COMMAND_DELAY > since)) return;
  const { time = 0, record } = history.swapsOf("tick").findLast((swap) => swap.record !== undefined) ?? {};
  if (hasFencing || scene.isFlushed || time > since || record?.last?.outcome === "running") return;
  if (waitsAfterTwoCrashes(record) && time + AFTER_TWO_CRASHES > since) return;
  if (history.runsOf("tick").some((run) => Math.min(run.to, run.life.crashedAt) > since)) return;
  const able = up.find(({ startedAt, troubledAt }) => startedAt < since && troubledAt < since - AFTERMATH);
  if (able !== undefined) scene.fail("liveness", `${able.name} has claimed no firing since ${seconds(since)}`);
}

/** Whether the record's firing has lost two runs with their runners, so that its last attempt waits. */
function waitsAfterTwoCrashes(record: JobRecord | undefined): boolean {
  const { last, used, thrown = 0 } = record ?? {};
  return last?.outcome === "lost" && last.duration === null && (used ?? last.attempt) - thrown === 2;
}

/** Returns the ms after the faults that the schedule has to spend in the wait after a second crash. */
function waitAfterFaults({ faultsEnd }: JobPlan, history: History): number {
  const swaps = history.swapsOf("tick").filter(({ record }) => waitsAfterTwoCrashes(record));
  const left = (swaps.at(-1)?.time ?? -Infinity) + AFTER_TWO_CRASHES - faultsEnd;
  return Math.max(0, Math.min(left, AFTER_TWO_CRASHES));
}

/** Fails if a store that is merely slow stops the schedule. */
export function checkNoStarving(scene: Scene, history: History): void {
  const { now, plan: { slowness, period, jitter, spread } } = scene;
  const since = history.runsOf("tick").at(-1)?.from ?? 0;
  if (slowness === 0 || now - since <= period + jitter + spread + UNCLAIMED + CALLS_PER_RUN * slowness) return;
  scene.fail("liveness", `no firing has begun since ${seconds(since)}, though the store answers`);
}

/** Returns whether the jobs have come to rest after the faults. Fails if that takes too long. */
export function hasRecovered(scene: Scene, history: History, up: readonly Life[]): boolean {
  const { now, plan } = scene;
  const firings = Math.max(STEADY.firings, Math.ceil(STEADY.ms / plan.period));
  const runs = history.runsOf("tick").filter(({ from }) => from >= plan.faultsEnd).slice(-firings - 1);
  const waiting = up.find((life) => !history.settled.has(life));
  const delay = runs.length <= firings ? `only ${runs.length} firings have begun` : delayIn(runs, plan);
  const reason = waiting === undefined ? delay : `runOnce has not settled on ${waiting.name}`;
  const writes =
    history.swapsOf("tick").filter(({ time }) => time > runs[0]?.from! && time <= runs.at(-1)!.from).length;
  if (reason === undefined && (writes === 2 * firings || !clocksAgree(plan))) return true;
  const allowed = RECOVERY + waitAfterFaults(plan, history) + plan.spread + firings * plan.period;
  if (now < plan.faultsEnd + allowed) return false;
  if (reason === undefined) scene.fail("cost", `${firings} steady runs cost ${writes} writes`);
  else scene.fail("liveness", `${seconds(now - plan.faultsEnd)} after the faults, ${reason}`);
  return false;
}

function delayIn(runs: readonly Run[], plan: JobPlan): string | undefined {
  for (const [place, run] of runs.entries()) {
    const late = lateBy(run, plan);
    if (late < 0 || late > (clocksAgree(plan) ? ON_TIME : UNCLAIMED)) return `${describeRun(run)} is ${late} ms late`;
    if (run.at !== runs[0]!.at! + place * plan.period) return `${describeRun(run)} is out of turn`;
    if (!isActive(run) && run.result === undefined) return `${describeRun(run)} was aborted`;
  }
}

/** Returns the ms from the end of a firing's jitter to its run, by the runner's clock. */
function lateBy({ at, from, life }: Run, plan: JobPlan): number {
  return EPOCH + from + life.skew - new Starts(new Firings(patternOf(plan)), "tick", plan.jitter).of(EPOCH + at!);
}

/** Fails if one member whose writes hang makes the others miss a firing. */
export function checkNoneMissed(scene: Scene, history: History): void {
  const { plan } = scene;
  if (!plan.hasHangingWriter) return;
  const runs = history.runsOf("tick");
  for (let at = plan.period; at < plan.faultsEnd; at += plan.period) {
    if (runs.some((run) => run.at === at && lateBy(run, plan) < MISSED_AFTER)) continue;
    return scene.fail("liveness", `the firing of ${seconds(at)} was missed, though only one member's writes hang`);
  }
}
