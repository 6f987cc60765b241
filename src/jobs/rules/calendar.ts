/**
 * Which of a schedule's firings are owed, due or skipped. Times are in ms since the Unix epoch.
 *
 * A firing is one due time of the pattern. It is owed if it has neither begun nor been skipped, and does not fall into
 * a pause. The plan in the job's record holds the pattern, and the time up to which no firing is owed. A former lock is
 * the lock of the election library from which a service migrates. Its old pods ran the firings until the members took
 * it over.
 *
 * @module
 */

import type { Control, Span } from "../records/commands.ts";
import { type JobRecord, MISSED_AFTER, type Plan, unlessRemoved } from "../records/record.ts";
import { Firings } from "./firings.ts";
import { outsidePauses, pastPauses } from "./pauses.ts";
import type { Starts } from "./starts.ts";

/**
 * A schedule that is declared more than this many ms after the takeover of a former lock counts as new, so the firings
 * during the takeover are not reported as skipped.
 */
const DECLARED_WITH_TAKEOVER = 600_000;

/** A schedule, as one member has declared it. */
export interface Timetable {
  readonly starts: Starts;
  readonly catchUp: "none" | "last" | "all";
  readonly declaredAt: number;
}

/** A schedule at one moment. */
export interface Calendar {
  readonly timetable: Timetable;
  readonly control: Control;
  readonly now: number;
  /** Only firings after this time are owed. */
  readonly since: number;
  /** With `catchUp: "all"`, the firings up to this time are skipped, because only a limited number is made up. */
  readonly backlogSince: number;
  /** When the members took over the former lock, or 0 without one. Undefined until this member knows that time. */
  readonly inChargeSince: number | undefined;
  /** When the old pods last renewed the former lock, if that is known. */
  readonly gapStart?: number;
  /**
   * Returns the ms by which this member delays the claim of a firing. It is a function because it may scan every job.
   */
  stagger(): number;
}

/** Returns the time after which firings are owed, which is `floor` or later. */
export function owedSince(
  timetable: Timetable,
  record: JobRecord | undefined,
  control: Control,
  floor: number,
): number {
  const removedAt = record?.isRemoved ? record.removedAt ?? 0 : 0;
  const since = Math.max(removedAt, floor, begunUntil(timetable, unlessRemoved(record)?.plan));
  return pastPauses(timetable.starts.firings, control, since);
}

/** Returns the span in which neither the old pods nor the members ran the job, unless the record's plan is past it. */
export function takeoverGap(calendar: Calendar, record: JobRecord | undefined): Span | undefined {
  const { timetable: { declaredAt }, gapStart, inChargeSince = 0, since } = calendar;
  if (gapStart === undefined || declaredAt > inChargeSince + DECLARED_WITH_TAKEOVER) return undefined;
  const recorded = record?.plan?.since ?? 0;
  return recorded < inChargeSince ? [Math.max(gapStart, recorded), since] : undefined;
}

/** Returns the plan that says that the firings up to `since` have begun or are skipped. */
export function planOf(
  { starts: { firings: { pattern, timezone }, jitter }, catchUp }: Timetable,
  since: number,
): Plan {
  return { pattern, timezone, since, jitter: jitter || undefined, catchUp: catchUp === "all" ? catchUp : undefined };
}

/** Whether a recorded plan has this member's pattern and jitter. Its `catchUp` moves no firing, and is not compared. */
export function isPlanOf({ starts: { firings, jitter } }: Timetable, plan: Plan): boolean {
  return firings.isOf(plan) && (plan.jitter ?? 0) === jitter;
}

/** Returns the firing that is to begin next, if its time has come. */
export function dueFiring(calendar: Calendar): number | undefined {
  const { timetable: { starts, starts: { firings }, catchUp }, control, since, backlogSince, now } = calendar;
  const at = catchUp === "all"
    ? firings.after(pastPauses(firings, control, Math.max(since, backlogSince)))
    : lastOwed(calendar, since, now);
  if (at === undefined) return undefined;
  const lateBy = now - starts.of(at);
  return lateBy < 0 || (catchUp === "none" && lateBy >= MISSED_AFTER) ? undefined : at;
}

/** Returns the last firing after `since` that should have begun by `until`, and was due in no pause. */
export function lastOwed(
  { timetable: { starts }, control }: Calendar,
  since: number,
  until: number,
): number | undefined {
  const last = starts.last(since, until);
  if (last === undefined) return undefined;
  const span = outsidePauses(starts.firings, control, [since, last]).at(-1);
  return span && (span[1] === last ? last : starts.firings.last(...span));
}

/** Whether a firing has become due since `time`, outside any pause, and has not begun. */
export function hasFiredSince({ timetable: { starts }, control, since, now }: Calendar, time: number): boolean {
  return outsidePauses(starts.firings, control, [Math.max(since, time), now]).length > 0;
}

/** Returns the time of the last owed firing that will be skipped instead of run, or `since` if there is none. */
export function skippedUntil(calendar: Calendar): number {
  const { since, now } = calendar;
  return lastOwed(calendar, since, Math.min(now, (dueFiring(calendar) ?? Infinity) - 1)) ?? since;
}

/** Returns the ms since the first firing after `since` and up to `at` could have begun. */
export function overdueFor({ timetable: { starts }, control, now }: Calendar, since: number, at: number): number {
  const first = starts.firings.after(pastPauses(starts.firings, control, since));
  return now - Math.max(starts.of(Math.min(at, first)), control.resumedAt ?? 0);
}

/**
 * Returns the time up to which the firings count as begun. If the record has another pattern, the new pattern applies
 * from the time at which this member declared it. If the old pattern has missed a firing before that time, the new
 * pattern applies from that firing on.
 */
function begunUntil({ starts, declaredAt }: Timetable, plan: Plan | null | undefined): number {
  if (!plan) return declaredAt;
  if (starts.firings.isOf(plan)) return plan.since;
  const missed = Firings.of(plan)?.after(plan.since) ?? Infinity;
  return Math.max(plan.since, Math.min(declaredAt, missed - 1));
}
