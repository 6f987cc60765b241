/**
 * Accounts for every firing of the schedule: it has finished, was cancelled, was due in a pause, or a warning gives its time.
 *
 * @module
 */

import { type Firing, type History, isSameFiring, type Swap } from "./history.ts";
import { AFTERMATH, ANSWER, EPOCH, type Scene, seconds } from "./scene.ts";

const REPORT = /"tick" has (?:skipped|given up) (?:its firing of|\d+ firings, from) (\S+Z)(?: to (\S+Z))?/u;

/** Call it once the schedule is steady again. */
export function checkAccounts(scene: Scene, history: History): void {
  const records = history.swapsOf("tick").filter(({ record }) => record !== undefined);
  for (const firing of history.firings(scene.plan.period)) checkFiring(scene, history, records, firing);
  if (scene.isFlushed) return;
  const claimed = records.findLast(({ record }, place) => record!.trigger !== records[place - 1]?.record?.trigger);
  // A cancel withdraws a trigger that waits.
  const cancels = history.cancels.filter(({ claim, answer }) => claim.job === "tick" && answer !== "refused");
  const settledUntil = Math.max(claimed?.time ?? -Infinity, ...cancels.map(({ to }) => to));
  const ignored = history.triggers.find((time) => time > settledUntil);
  if (ignored !== undefined) scene.fail("silence", `no run has followed the trigger of ${seconds(ignored)}`);
}

function checkFiring(scene: Scene, history: History, records: readonly Swap[], firing: Firing): void {
  const { retries, spread, flushAt } = scene.plan;
  const at = firing.at!;
  const runs = history.runsOf("tick").filter((run) => isSameFiring(run, firing));
  const results = runs.flatMap(({ result }) => result ?? []);
  if (results.includes("returned") || results.length > retries) return;
  if (history.claimsOf(firing).some((claim) => history.cancelsOf(claim).length > 0)) return;
  if (runs.length === 0 && history.wasPaused(at, spread / 2)) return scene.count("paused firing");
  scene.count("lost firing");
  if (history.warnings.some((text) => reports(text, at))) return;
  const place = records.findLastIndex((swap) => owes(swap, firing, retries));
  const [before, passing] = [records[place], records[place + 1]];
  // The members that knew of the firing may have gone with the record.
  if (passing !== undefined && passing.time >= flushAt && (before?.time ?? 0) <= flushAt + AFTERMATH) return;
  if (passing !== undefined && isUnanswered(passing)) return scene.count("unanswered report");
  const what = results.length > 0 ? "had retries left" : "never finished";
  scene.fail("silence", `the firing of ${seconds(at)} ${what}, and no warning gives its time`);
}

function reports(warning: string, at: number): boolean {
  const [, from = "", to = from] = REPORT.exec(warning) ?? [];
  return Date.parse(from) <= EPOCH + at && EPOCH + at <= Date.parse(to);
}

/** Whether the record still shows that the firing may get an attempt. */
function owes({ record }: Swap, { at, isTriggered }: Firing, retries: number): boolean {
  const { plan, reported = 0, last, thrown = 0, postponed } = record!;
  const time = EPOCH + at!;
  if (postponed?.last?.at === time) return true;
  if (last?.at !== time) return !isTriggered && Math.max(plan!.since, reported) < time;
  return last.outcome === "running" || (last.outcome === "failed" && thrown > 0 && thrown <= retries);
}

/** Only the member whose write passes over a firing reports it, once it knows that the write is stored. */
function isUnanswered({ time, writer, isTroubled }: Swap): boolean {
  return isTroubled || writer.crashedAt <= time + ANSWER;
}
