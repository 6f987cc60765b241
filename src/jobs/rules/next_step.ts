/**
 * When a job runs, and why it waits. `tests/jobs/next_step_test.ts` has a row for each rule.
 *
 * A firing is one due time of a job, and may take several runs. The record's plan holds a schedule's pattern, and the
 * time up to which its firings have begun or are skipped. A firing is blocked while another transaction locks the
 * database row that the work's `fence()` needs. The types are in `step.ts`.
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

/** How often a member checks whether the lock of the service's previous election library has been taken over, in ms. */
const FORMER_LOCK_LOOK = 1000;

/**
 * Returns a job's next step. A run that the record shows as running is treated as lost, so the caller must not take the
 * step before `nextTurn` allows it to take that run over.
 */
export function nextStep(situation: Situation): Step {
  const step = chooseStep(situation);
  if (step.kind === "wait" || situation.calendar === undefined) return step;
  // Every write moves the plan past dropped firings, and past those that fell into the takeover of a former lock. So
  // only the first write reports them.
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
  // A second lost run is recorded in a write of its own, because the wait before the last attempt counts from that
  // write.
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
    const lateBy = now - starts.of(at);
    const stagger = calendar.stagger();
    return lateBy < stagger ? waitFor("stagger", stagger - lateBy) : due("firing", firstAttempt(at, false), lateBy);
  }
  // 5. A failed or blocked run is tried again after its backoff.
  const idle = isPaused ? waitFor("pause", Infinity) : waitFor("next firing", starts.next(since, now) - now);
  // A blocked firing is tried again only if there is time before the next firing for a run as long as its last one.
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

/**
 * Whether the record has room for a run that an operator has asked for. A record holds only one waiting firing beside
 * its last run, and its field `trigger` can mark only one of the two as triggered.
 */
function hasRoom({ cause, attempt }: Due, waiting: readonly Firing[], { control }: Situation): boolean {
  const hasTriggered = waiting.some(({ isTriggered }) => isTriggered);
  if (cause === "trigger") return hasTriggered || waiting.length < 2;
  // Retrying a triggered firing overwrites the record's `trigger`. While the commands still hold a trigger, only that
  // field keeps it from running twice, so such a retry waits.
  return waiting.length < 2 && !(attempt.isTriggered && (hasTriggered || control.trigger !== undefined));
}

/**
 * Returns the earliest next attempt of these firings, or the wait for it. A backoff counts from the recorded end of the
 * run, but no later than from when this member saw the record (`age`), so a runner's wrong clock cannot prolong it.
 */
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

/** Returns the step that begins a run. Its record has the plan moved past the firings that the run begins or skips. */
function begin(next: Due, draft: Draft, situation: Situation): RunStep {
  const { calendar, control, now } = situation;
  const { cause, attempt: { at }, lateBy } = next;
  const dueFor = Math.min(lateBy, now - (control.serial ?? 0));
  if (calendar === undefined) {
    return { record: { ...draft.record, plan: null }, reports: draft.reports, dueFor, ...next };
  }
  const { record, reports } = makeRoom(next, draft, situation);
  const isFiring = cause === "firing";
  // The claim of a triggered or retried run also passes over the firings that were skipped so far, and reports them.
  // Their warning may name the last run as the cause, and after this claim the record no longer shows that run.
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

/**
 * Completes a write without a run: it adds this member's plan, and reports the firings that are too late to begin.
 * Returns `draft` unchanged if nothing needs to be written.
 */
function withPlan(draft: Draft, { record: stored, calendar, control, isLeader, now }: Situation): Draft {
  if (calendar === undefined) return draft;
  const { record, reports } = draft;
  const { timetable, since, inChargeSince } = calendar;
  const reported = Math.max(since, record.reported ?? 0);
  const skips = timetable.catchUp === "none" && !control.isPaused;
  const tooLate = skips ? lastOwed(calendar, reported, now - MISSED_AFTER) : undefined;
  // A listing of the jobs needs the plan's `catchUp` to count the firings that are undone. A stored plan may lack
  // that field, so it is added if the record lists a firing as given up or cancelled.
  const lacksCatchUp = record.givenUp !== undefined && timetable.catchUp === "all" && record.plan!.catchUp !== "all";
  // Only the leader updates an outdated plan. Otherwise members with different patterns would keep overwriting each
  // other.
  const isOutdated = isLeader &&
    (lacksCatchUp || record.plan!.since < inChargeSince! || !isPlanOf(timetable, record.plan!) ||
      // The firings that a pause has dropped are reported by the next write. That write is made as soon as the pause
      // ends, because the next firing may be months away.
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
