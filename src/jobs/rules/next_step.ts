/**
 * When a job runs, and why it waits. `tests/jobs/next_step_test.ts` has a row for each rule.
 *
 * @module
 */

import { pendingRetries, pendingTrigger } from "../records/commands.ts";
import { type Firing, waitingIn } from "../records/firing.ts";
import { type JobRecord, MISSED_AFTER, NO_RUN, unlessRemoved } from "../records/record.ts";
import {
  type Attempt,
  attemptAfter,
  backoffOf,
  firstAttempt,
  isLongBlocked,
  retryOf,
  waitsAfterLoss,
} from "./attempts.ts";
import {
  type Calendar,
  dueFiring,
  hasFiredSince,
  isPlanOf,
  lastOwed,
  overdueFor,
  planOf,
  skippedUntil,
  takeoverGap,
} from "./calendar.ts";
import { droppedBy } from "./dropped.ts";
import { endRun, endWaiting, makeRoom } from "./endings.ts";
import type { Draft, Due, Report, RunStep, Situation, Step, WaitStep } from "./step.ts";

/** How often a member looks whether the former lock has been taken, in ms. */
const FORMER_LOCK_LOOK = 1000;

/**
 * Returns a job's next step. It takes a run in the record for lost, so the caller must wait until it may take that over.
 */
export function nextStep(situation: Situation): Step {
  const step = chooseStep(situation);
  if (step.kind === "wait" || situation.calendar === undefined) return step;
  // Every write moves the plan past the gap and the dropped firings, so only the first one reports them.
  const passed: Report[] = droppedBy(situation.calendar, situation.record, step.record.plan!.since);
  const span = takeoverGap(situation.calendar, situation.record);
  if (span !== undefined) passed.push({ kind: "takeover gap", span });
  return passed.length === 0 ? step : { ...step, reports: [...step.reports, ...passed] };
}

function chooseStep(situation: Situation): Step {
  const { record: stored = NO_RUN, calendar } = situation;
  if (calendar !== undefined) {
    if (calendar.inChargeSince === undefined) return waitFor("former lock", FORMER_LOCK_LOOK);
    if (unlessRemoved(situation.record) === undefined) {
      const plan = planOf(calendar.timetable, calendar.since);
      return { kind: "write", record: { ...stored, plan, isRemoved: undefined }, reports: [] };
    }
  }
  const draft = endWaiting(endRun(stored, situation), situation);
  // The wait after a second loss counts from this write.
  if (draft.reports.some(({ kind }) => kind === "second loss")) return { kind: "write", ...draft };
  const next = calendar === undefined
    ? nextOfOnce(draft.record, situation)
    : nextOfSchedule(draft.record, calendar, situation);
  if (next.kind === "run") return begin(next, draft, situation);
  const changed = withPlan(draft, situation);
  return changed.record === stored ? next : { kind: "write", ...changed };
}

function nextOfOnce(record: JobRecord, situation: Situation): Due | WaitStep {
  const waiting = waitingIn(record);
  if (waiting.length === 0 && record.last !== null && !situation.isNewCall) return waitFor("ended", Infinity);
  if (situation.control.isPaused) return waitFor("pause", Infinity);
  return waiting.length > 0
    ? again(waiting, false, situation)
    : due("firing", firstAttempt(null, false), situation.age);
}

/** The first rule that applies wins. */
function nextOfSchedule(record: JobRecord, calendar: Calendar, situation: Situation): Due | WaitStep {
  const { timetable: { starts, catchUp }, control: { isPaused, exempt }, since, now } = calendar;
  const waiting = waitingIn(record);
  // 1. A pause postpones every firing but one that was triggered during it.
  const ready = waiting.filter(({ run, isTriggered }) => !isPaused || (isTriggered && run.at === exempt));
  // 2. A lost run is made up before anything else begins, unless the fence's row has long been locked.
  const lost = ready.filter((firing) => firing.run.outcome === "lost" && !isLongBlocked(firing));
  if (lost.length > 0) return again(lost, false, situation);
  // 3. An operator's trigger or retry begins, once the record has room for it.
  const asked = askedFor(record, situation);
  const command = asked.find((each) => hasRoom(each, waiting, situation));
  if (command !== undefined) return command;
  // 4. The next firing begins. It ends the retries of earlier ones, except that with "all" it waits for them.
  const at = isPaused ? undefined : dueFiring(calendar);
  if (at !== undefined && (catchUp !== "all" || waiting.length === 0)) {
    const [lateBy, stagger] = [now - starts.of(at), calendar.stagger()];
    return lateBy < stagger ? waitFor("stagger", stagger - lateBy) : due("firing", firstAttempt(at, false), lateBy);
  }
  // 5. A failed or blocked run is tried again after its backoff.
  const idle = isPaused ? waitFor("pause", Infinity) : waitFor("next firing", starts.next(since, now) - now);
  // Another run that waits for the row as long as the last one did would make the next firing late.
  const fitsIn = (firing: Firing): boolean =>
    !isLongBlocked(firing) || catchUp === "all" || firing.run.duration! < idle.ms;
  if (!ready.some(fitsIn)) return idle;
  const next = again(ready, at !== undefined || asked.length > 0, situation);
  return next.kind === "wait" && idle.ms < next.ms ? idle : next;
}

/** Returns the runs that operators have asked for, in their order. */
function askedFor(record: JobRecord, { control, now, age }: Situation): Due[] {
  const at = pendingTrigger(control, record);
  const retries = control.isPaused
    ? []
    : pendingRetries(control, record).map((each) => due("retry", retryOf(each), age));
  return at === undefined ? retries : [due("trigger", firstAttempt(at, true), Math.max(0, now - at)), ...retries];
}

/** A record keeps one waiting firing beside its last run, and its `trigger` can mark only one of the two. */
function hasRoom({ cause, attempt }: Due, waiting: readonly Firing[], { control }: Situation): boolean {
  const hasTriggered = waiting.some(({ isTriggered }) => isTriggered);
  if (cause === "trigger") return hasTriggered || waiting.length < 2;
  // While a trigger is among the commands, only that mark keeps it from running twice.
  return waiting.length < 2 && !(attempt.isTriggered && (hasTriggered || control.trigger !== undefined));
}

/** Returns the earliest next attempt of some firings. `age` keeps a runner's wrong clock from prolonging the wait. */
function again(firings: readonly Firing[], isHolding: boolean, { rules, now, age }: Situation): Due | WaitStep {
  const lateByOf = (firing: Firing): number => {
    const { run: { outcome, startedAt, duration }, lostAt } = firing;
    if (outcome === "failed" || firing.blocked !== undefined) {
      return Math.max(age, now - startedAt - (duration ?? 0)) - backoffOf(firing, rules, isHolding);
    }
    return waitsAfterLoss(firing, rules) ? Math.max(age, now - lostAt!) - rules.lossWait : age;
  };
  const firing = firings.reduce((first, each) => lateByOf(each) > lateByOf(first) ? each : first);
  const lateBy = lateByOf(firing);
  if (lateBy < 0) return waitFor(waitsAfterLoss(firing, rules) ? "second loss" : "backoff", -lateBy);
  return due("earlier attempt", attemptAfter(firing, rules), lateBy);
}

/** Moves the plan past the firings that a run begins or skips. */
function begin(next: Due, draft: Draft, situation: Situation): RunStep {
  const { calendar, control, now } = situation;
  const { cause, attempt: { at }, lateBy } = next;
  const dueFor = Math.min(lateBy, now - (control.serial ?? 0));
  if (calendar === undefined) {
    return { record: { ...draft.record, plan: null }, reports: draft.reports, dueFor, ...next };
  }
  const { record, reports } = makeRoom(next, draft, situation);
  const isFiring = cause === "firing";
  // An operator's run replaces the last one in the record, which may be why firings were skipped.
  const since = isFiring ? at! : cause === "earlier attempt" ? calendar.since : skippedUntil(calendar);
  const reported = Math.max(calendar.since, record.reported ?? 0);
  const passed: Report[] = [{ kind: "skipped", span: [reported, isFiring ? since - 1 : since] }];
  const isCatchingUp = isFiring
    ? (calendar.timetable.catchUp === "all" && hasFiredSince(calendar, since)) || undefined
    : record.isCatchingUp;
  if (isCatchingUp && !record.isCatchingUp) passed.push({ kind: "catching up", span: [since - 1, now] });
  const plan = planOf(calendar.timetable, since);
  return {
    record: { ...record, plan, reported: reported > since ? reported : undefined, isCatchingUp },
    reports: [...reports, ...passed],
    dueFor: isFiring ? overdueFor(calendar, reported, since) : dueFor,
    ...next,
  };
}

/** Adds the firings that are too late, and this member's plan, if there is anything to write. */
function withPlan(draft: Draft, { record: stored, calendar, control, isLeader, now }: Situation): Draft {
  if (calendar === undefined) return draft;
  const [{ record, reports }, { timetable, since, inChargeSince }] = [draft, calendar];
  const reported = Math.max(since, record.reported ?? 0);
  const skips = timetable.catchUp === "none" && !control.isPaused;
  const tooLate = skips ? lastOwed(calendar, reported, now - MISSED_AFTER) : undefined;
  // A listing needs `catchUp` to count the firings that were given up, and earlier releases do not record it.
  const lacksCatchUp = record.givenUp !== undefined && timetable.catchUp === "all" && record.plan!.catchUp !== "all";
  // Members without a leader would take turns at replacing each other's pattern.
  const isOutdated = isLeader &&
    (lacksCatchUp || record.plan!.since < inChargeSince! || !isPlanOf(timetable, record.plan!) ||
      // The firings of a pause are reported as it ends. The next firing, whose write would do that too, may be months away.
      (since > record.plan!.since && droppedBy(calendar, stored, since).length > 0));
  if (record === stored && tooLate === undefined && !isOutdated) return draft;
  return {
    record: { ...record, plan: planOf(timetable, since), isRestored: undefined, reported: tooLate ?? record.reported },
    reports: tooLate === undefined ? reports : [...reports, { kind: "skipped", span: [reported, tooLate] }],
  };
}

function due(cause: Due["cause"], attempt: Attempt, lateBy: number): Due {
  return { kind: "run", cause, attempt, lateBy };
}

function waitFor(reason: WaitStep["reason"], ms: number): WaitStep {
  return { kind: "wait", reason, ms };
}
