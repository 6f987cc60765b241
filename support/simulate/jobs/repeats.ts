/**
 * When work may run again: within a series of attempts, of which a firing has one, and one more for each `retry`.
 *
 * @module
 */

import type { Claim, History, Run } from "./history.ts";
import { SECOND } from "./plan.ts";
import { AFTERMATH, type Scene } from "./scene.ts";

/** Returns why a run must not begin, if so. It is not yet in the history. */
export function whyNotAgain(scene: Scene, history: History, run: Run): string | undefined {
  const { isFlushed, plan: { retries, rerun } } = scene;
  const own = history.claimFor(run);
  // After a flush, a member can know only what it has done itself.
  const earlier = history.claimsOf(run).filter((claim) => claim !== own && (!isFlushed || claim.life === run.life));
  if (earlier.some(({ outcome }) => outcome === "succeeded")) return "its success was recorded";
  if (run.at === null) return undefined;
  const commands = history.retriesOf(run);
  // A retry opens a series only after the attempt that was the last when it was given.
  const opening = earlier.findLastIndex(({ time }, place) =>
    commands.some(({ from, to }) => to >= time && from <= (earlier[place + 1]?.time ?? Infinity))
  );
  const series = earlier.slice(opening + 1);
  if (failuresIn(series) > retries || failuresIn(earlier) >= (retries + 1) * (commands.length + 1)) {
    return "it has used its attempts";
  }
  if (!rerun && series.some(({ run }) => run !== undefined && run.result !== "threw")) return "rerun is false";
  if (isFlushed) return undefined;
  if (series.some((claim) => isCancelled(history, claim))) return "it was cancelled";
  if (earlier.length === 0 && run.context.attempt > 1) return "no firing of its time and kind has had a first attempt";
  const isOvertaken = !run.isTriggered &&
    history.claims.some(({ at, isTriggered }) => !isTriggered && at !== null && at > run.at!);
  return isOvertaken && commands.length === 0 ? "a later firing has begun" : undefined;
}

function failuresIn(claims: readonly Claim[]): number {
  return claims.filter(({ outcome }) => outcome === "failed").length;
}

function isCancelled(history: History, claim: Claim): boolean {
  const { run, life, time, endedAt } = claim;
  if (history.cancelsOf(claim).some(({ from, answer }) => from > endedAt && answer === "accepted")) return true;
  // A runner that crashes or lacks its store may not have recorded the cancel.
  return life.crashedAt > (run?.cancelledAt ?? Infinity) + SECOND && life.troubledAt < time - AFTERMATH;
}
