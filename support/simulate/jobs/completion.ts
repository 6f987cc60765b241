/**
 * Wants the work done. A firing may stay unfinished only for a cause that the simulation saw, whatever the members report.
 *
 * @module
 */

import { type Claim, describeFiring, type Firing, type History, isDone } from "./history.ts";
import { COMMAND_DELAY } from "./progress.ts";
import { AFTERMATH, type Scene } from "./scene.ts";

/** The lost runs that give a firing up, as the manual states them. */
const LIMIT = { crashes: 3, outages: 20 } as const;

/** Call it once the schedule is steady again. */
export function checkCompletion(scene: Scene, history: History): void {
  const { period, flushAt } = scene.plan;
  const rewrittenAt = history.swapsOf("tick").find(({ time, record }) => time >= flushAt && record)?.time ?? -Infinity;
  for (const firing of history.firings(period)) {
    if (firing.at! <= rewrittenAt + AFTERMATH) continue;
    const retry = history.retriesOf(firing).findLast(({ answer }) => answer === "accepted");
    const series = history.claimsOf(firing).filter(({ time }) => time >= (retry?.from ?? 0));
    if (series.some(isDone)) continue;
    if (series.length > 0) {
      const excuse = excuseFor(scene, history, series);
      if (excuse !== undefined) scene.count(`ended by ${excuse}`);
      else scene.fail("undone", `${describeFiring(firing)} was given up without cause, after ${series.length} runs`);
    } else if (retry !== undefined) scene.fail("undone", `no run has followed the retry of ${describeFiring(firing)}`);
    else if (!maySkip(scene, history, firing)) scene.fail("undone", `${describeFiring(firing)} has never begun`);
  }
}

function maySkip({ plan: { catchUp, spread } }: Scene, history: History, { at }: Firing): boolean {
  return catchUp !== "all" || history.wasPaused(at!, spread / 2);
}

/** Returns why no attempt had to follow a firing's attempts since its last retry. */
function excuseFor({ plan }: Scene, history: History, series: readonly Claim[]): string | undefined {
  const last = series.at(-1)!;
  if (history.cancelsOf(last).length > 0) return "cancel";
  if (isReplaced(history, last)) return "trigger";
  if (hasFailed(last)) {
    if (series.filter(hasFailed).length > plan.retries) return "failures";
    return plan.catchUp === "all" ? undefined : "next firing";
  }
  if (!plan.rerun) return "loss";
  const losses = series.filter((claim) => !hasFailed(claim) && !isShutDown(claim));
  // In a siege, the store returns for all members at once.
  const crashes = losses.filter(plan.siege === undefined ? seemsCrashed : hasCrashed).length;
  if (crashes >= LIMIT.crashes) return "crashes";
  return losses.length - crashes >= LIMIT.outages ? "outages" : undefined;
}

/** A new trigger ends a triggered firing that waits. After a loss, only a pause makes it wait. */
function isReplaced(history: History, last: Claim): boolean {
  const next = history.claims.find((claim) => claim.isTriggered && claim.time > last.time);
  if (!last.isTriggered || next === undefined || history.claimsOf(next)[0] !== next) return false;
  return hasFailed(last) || history.pauses.some(({ from, to }) => from <= next.time && next.time <= to + COMMAND_DELAY);
}

/** To all others, a failure that its runner could not record is a loss. */
function hasFailed({ run, endedBy, life }: Claim): boolean {
  return run?.result === "threw" && endedBy === life;
}

function isShutDown({ life, time, endedAt }: Claim): boolean {
  return life.closedAt <= endedAt && life.troubledAt < time - AFTERMATH;
}

function hasCrashed({ life, endedAt }: Claim): boolean {
  return life.crashedAt <= endedAt;
}

/** The member that takes a run over cannot tell a dead runner from one that does not reach the store. */
function seemsCrashed({ life, endedBy, time }: Claim): boolean {
  return endedBy !== life || life.troubledAt < time - AFTERMATH;
}
