/**
 * What becomes of a firing when its run ends, or another firing begins.
 *
 * @module
 */

import { runIdOf } from "../records/commands.ts";
import {
  asCancelled,
  type Firing,
  lastFiring,
  waitingIn,
  withEnded,
  withFiring,
  withoutRetriable,
  withPostponed,
} from "../records/firing.ts";
import { isRunning, type JobRecord, withoutRun } from "../records/record.ts";
import { type AttemptRules, hasAttemptLeft, waitsAfterLoss } from "./attempts.ts";
import type { Draft, Due, GivenUpBy, Report, Situation } from "./step.ts";

/** Returns the record with the firing whose run has just ended. One that has no attempt left is given up. */
export function withOutcome(record: JobRecord, firing: Firing, rules: AttemptRules): JobRecord {
  if (firing.state === "succeeded" || hasAttemptLeft(firing, rules)) return withFiring(record, firing);
  return withEnded(record, firing.state === "waiting" ? { ...firing, state: "given up" } : firing, rules.retriable);
}

/** Returns what is reported once that record is stored. */
export function reportsOf(firing: Firing, rules: AttemptRules): Report[] {
  if (firing.state === "given up") return [{ kind: "given up", firing, by: "limit" }];
  return waitsAfterLoss(firing, rules) ? [{ kind: "second loss", firing }] : [];
}

/** A run that has no outcome was lost: to a cancel, to an outage of the store, or to a crash. */
export function endRun(stored: JobRecord, { control, rules, now, wasStoreAway }: Situation): Draft {
  if (!isRunning(stored)) return { record: stored, reports: [] };
  const lost = withoutRun(stored);
  const { state, tally } = lastFiring(stored)!;
  let firing = lastFiring(lost)!;
  if (state === "cancelled" || runIdOf(firing.run) === control.cancelled) {
    firing = asCancelled(firing);
    const record = withOutcome({ ...lost, failures: stored.failures }, firing, rules);
    return { record, reports: [{ kind: "cancelled", firing }] };
  }
  if (wasStoreAway) {
    const losses = Math.max(0, tally.losses - 1);
    firing = { ...firing, state: "waiting", tally: { ...tally, losses, outages: tally.outages + 1 } };
  } else firing = { ...firing, lostAt: Math.floor(now) };
  const record = withOutcome(lost, firing, rules);
  return { record, reports: reportsOf(lastFiring(record)!, rules) };
}

/** Ends the firings whose runner did not learn of a cancel, or had higher limits. */
export function endWaiting(draft: Draft, { control, rules }: Situation): Draft {
  for (const firing of waitingIn(draft.record)) {
    if (runIdOf(firing.run) === control.cancelled) {
      const record = withEnded(draft.record, asCancelled(firing), rules.retriable);
      draft = { record, reports: [...draft.reports, { kind: "cancelled", firing }] };
    } else if (!hasAttemptLeft(firing, rules)) draft = giveUp(draft, firing, "limit", rules.retriable);
  }
  return draft;
}

/** A new firing ends all that wait, and a new trigger ends a triggered one. Any other is postponed. */
export function makeRoom({ cause, attempt: { at, isTriggered } }: Due, draft: Draft, room: number): Draft {
  let kept: Firing | undefined;
  for (const firing of waitingIn(draft.record)) {
    if (cause === "firing" || (cause === "trigger" && firing.isTriggered)) draft = giveUp(draft, firing, cause, room);
    else if (firing.run.at !== at || firing.isTriggered !== isTriggered) kept = firing;
  }
  return { record: withoutRetriable(withPostponed(draft.record, kept), at, isTriggered), reports: draft.reports };
}

function giveUp({ record, reports }: Draft, firing: Firing, by: GivenUpBy, room: number): Draft {
  return {
    record: withEnded(record, { ...firing, state: "given up" }, room),
    reports: [...reports, { kind: "given up", firing, by }],
  };
}
