/**
 * When a job runs, and why it waits. `tests/jobs/next_step_test.ts` has a row for each rule.
 *
 * @module
 */

import { runIdOf } from "../records/commands.ts";
import { type Firing, lastFiring, waitingIn, withFiring, withPostponed } from "../records/firing.ts";
import { isRunning, type JobRecord, MISSED_AFTER, NO_RUN, unlessRemoved, withoutRun } from "../records/record.ts";
import {
  attemptAfter,
  type AttemptRules,
  backoffOf,
  firstAttempt,
  hasAttemptLeft,
  waitsAfterLoss,
} from "./attempts.ts";
import { dueFiring, isPlanOf, lastOwed, overdueFor, planOf, skippedUntil } from "./calendar.ts";
import type { Draft, Due, Report, RunStep, Situation, Step, Wait } from "./step.ts";

/** How often a member looks whether the former lock has been taken, in ms. */
const FORMER_LOCK_LOOK = 1000;

/**
 * Returns a job's next step. It takes a run in the record for lost, so the caller must wait until it may take that over.
 */
export function nextStep(situation: Situation): Step {
  const { record: stored = NO_RUN, calendar } = situation;
  if (calendar !== undefined) {
    if (calendar.inChargeSince === undefined) return waitFor("former lock", FORMER_LOCK_LOOK);
    if (unlessRemoved(situation.record) === undefined) {
      const plan = planOf(calendar.timetable, calendar.since);
      return { kind: "write", record: { ...stored, plan, isRemoved: undefined }, reports: [] };
    }
  }
  const record = withoutRun(stored);
  const draft = { record, reports: record === stored ? [] : reportsOf(lastFiring(record)!, situation.rules) };
  const ending = stopped(draft, situation) ?? secondCrash(record, situation);
  if (ending !== undefined) return { kind: "write", ...ending };
  const next = nextRun(record, situation);
  if (next.kind === "run") return begin(next, draft, situation);
  if (next.reason === "second loss" || next.reason === "stagger") return next;
  const changed = withPlan(draft, situation);
  return changed.record === stored ? next : { kind: "write", ...changed };
}

/** Returns what is reported once the end of a firing's run is stored. */
export function reportsOf(firing: Firing, rules: AttemptRules): Report[] {
  if (firing.run.outcome !== "lost") return [];
  if (waitsAfterLoss(firing, rules)) return [{ kind: "second loss", firing }];
  return hasAttemptLeft(firing, rules) ? [] : [{ kind: "given up", firing, by: "limit" }];
}

/** Ends a firing's attempts in a pause, or after a cancel that its runner did not learn of. */
function stopped({ record, reports }: Draft, { control, rules }: Situation): Draft | undefined {
  const isCancelled = ({ run }: Firing): boolean => runIdOf(run) === control.cancelled;
  const waiting = waitingIn(record).filter((firing) => hasAttemptLeft(firing, rules));
  const firing = waiting.slice(0, waiting[0]?.run.outcome === "lost" ? 1 : 2)
    .find((each) => isCancelled(each) || (control.isPaused && each.run.at !== control.exempt));
  if (firing === undefined) return undefined;
  const state = isCancelled(firing) ? "cancelled" : "given up";
  return {
    record: firing.run === record.last ? withFiring(record, { ...firing, state }) : withPostponed(record, undefined),
    reports: [...reports, { kind: "given up", firing, by: isCancelled(firing) ? "cancel" : "pause" }],
  };
}

function secondCrash(record: JobRecord, { record: stored, rules, now }: Situation): Draft | undefined {
  if (!isRunning(stored)) return undefined;
  const firing = { ...lastFiring(record)!, lostAt: Math.floor(now) };
  if (waitsAfterLoss(firing, rules)) return { record: withFiring(record, firing), reports: reportsOf(firing, rules) };
}

/** Chooses the next run. The first rule that applies wins. */
function nextRun(record: JobRecord, situation: Situation): Due | Wait {
  const { control: { isPaused, trigger }, calendar, rules, now, age } = situation;
  const waiting = waitingIn(record).filter((firing) => hasAttemptLeft(firing, rules));
  const lost = waiting.find(({ run }) => run.outcome === "lost");
  if (lost !== undefined) return again([lost], situation);
  if (calendar === undefined) {
    if (waiting.length > 0) return again(waiting, situation);
    if (record.last !== null && !situation.isNewCall) return waitFor("ended", Infinity);
    return { kind: "run", cause: "firing", attempt: firstAttempt(null, false), lateBy: age };
  }
  if (trigger !== undefined && trigger !== record.trigger) {
    return { kind: "run", cause: "trigger", attempt: firstAttempt(trigger, true), lateBy: Math.max(0, now - trigger) };
  }
  const { timetable: { starts }, since, stagger } = calendar;
  const at = isPaused ? undefined : dueFiring(calendar);
  if (at !== undefined) {
    const lateBy = now - starts.of(at);
    if (lateBy < stagger) return waitFor("stagger", stagger - lateBy);
    return { kind: "run", cause: "firing", attempt: firstAttempt(at, false), lateBy };
  }
  const idle = isPaused ? waitFor("pause", Infinity) : waitFor("next firing", starts.next(since, now) - now);
  const failed = waiting.filter(({ run, isTriggered }) => isTriggered || starts.firings.after(run.at!) > now);
  if (failed.length === 0) return idle;
  const next = again(failed, situation);
  return next.kind === "wait" && idle.ms < next.ms ? idle : next;
}

/** Returns the earliest next attempt of some firings. `age` keeps a runner's wrong clock from prolonging the wait. */
function again(firings: readonly Firing[], { rules, now, age }: Situation): Due | Wait {
  const lateByOf = (firing: Firing): number => {
    const { run: { outcome, startedAt, duration }, lostAt } = firing;
    if (outcome === "lost") return waitsAfterLoss(firing, rules) ? Math.max(age, now - lostAt!) - rules.lossWait : age;
    return Math.max(age, now - (startedAt + (duration ?? 0))) - backoffOf(firing, rules);
  };
  const firing = firings.reduce((first, each) => lateByOf(each) > lateByOf(first) ? each : first);
  const lateBy = lateByOf(firing);
  if (lateBy < 0) return waitFor(firing.run.outcome === "lost" ? "second loss" : "backoff", -lateBy);
  return { kind: "run", cause: "earlier attempt", attempt: attemptAfter(firing, rules), lateBy };
}

/** Makes room for a run in the record, and moves the plan past the firings that it skips. */
function begin(due: Due, { record, reports }: Draft, { calendar, rules }: Situation): RunStep {
  const { cause, attempt: { at, isTriggered }, lateBy } = due;
  if (calendar === undefined) return { record: { ...record, plan: null }, reports, dueFor: lateBy, ...due };
  const waiting = waitingIn(record).filter((firing) => hasAttemptLeft(firing, rules));
  const kept = cause === "firing" ? undefined : waiting.find((firing) => firing.isTriggered !== isTriggered);
  const ended: Report[] = cause === "earlier attempt"
    ? []
    : waiting.filter((firing) => firing !== kept).map((firing) => ({ kind: "given up", firing, by: cause }));
  // A triggered run replaces the last one in the record, which may be why firings were skipped.
  const since = cause === "firing" ? at! : cause === "trigger" ? skippedUntil(calendar) : calendar.since;
  const reported = Math.max(calendar.since, record.reported ?? 0);
  return {
    record: {
      ...withPostponed(record, kept),
      plan: planOf(calendar.timetable, since),
      reported: reported > since ? reported : undefined,
    },
    reports: [...ended, ...reports, { kind: "skipped", span: [reported, cause === "firing" ? since - 1 : since] }],
    dueFor: cause === "firing" ? overdueFor(calendar, reported, since) : lateBy,
    ...due,
  };
}

/** Adds the firings that are too late, and this member's plan, if there is anything to write. */
function withPlan(draft: Draft, { record: stored, calendar, control, isLeader, now }: Situation): Draft {
  if (calendar === undefined) return draft;
  const [{ record, reports }, { timetable, since, inChargeSince }] = [draft, calendar];
  const reported = Math.max(since, record.reported ?? 0);
  const skips = timetable.catchUp === "none" && !control.isPaused;
  const tooLate = skips ? lastOwed(calendar, reported, now - MISSED_AFTER) : undefined;
  // Members without a leader would take turns at replacing each other's pattern.
  const isOutdated = isLeader && (record.plan!.since < inChargeSince! || !isPlanOf(timetable, record.plan!));
  if (record === stored && tooLate === undefined && !isOutdated) return draft;
  return {
    record: { ...record, plan: planOf(timetable, since), isRestored: undefined, reported: tooLate ?? record.reported },
    reports: tooLate === undefined ? reports : [...reports, { kind: "skipped", span: [reported, tooLate] }],
  };
}

function waitFor(reason: Wait["reason"], ms: number): Wait {
  return { kind: "wait", reason, ms };
}
