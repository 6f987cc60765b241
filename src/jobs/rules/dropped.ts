/**
 * The firings that a schedule with `catchUp: "all"` passes over although they were not missed. Its author expects every
 * firing to run, so each of these gets a line in the log. Times are in ms since the Unix epoch.
 *
 * A changed jitter drops nothing, because it moves only the start of a firing. Nor does a pause that the commands have
 * forgotten: its firings count as missed, and are made up.
 *
 * @module
 */

import type { Span } from "../records/commands.ts";
import { type JobRecord, NO_RUN } from "../records/record.ts";
import { type Calendar, owedSince } from "./calendar.ts";
import { Firings } from "./firings.ts";
import { outsidePauses, pausesIn } from "./pauses.ts";

/** Firings that a write passes over. */
export interface Dropped {
  readonly kind: "dropped";
  /** A change of the time zone counts as one of the pattern. */
  readonly cause: "pause" | "pattern" | "removal";
  /** The pattern to which the dropped firings belong. */
  readonly firings: Firings;
  /** The time in which the firings lie. It contains at least one. */
  readonly span: Span;
  /**
   * After a change of the pattern, tells whether a firing in `span` is lost or has only moved. If unset, all are lost.
   */
  readonly isLost?: (at: number) => boolean;
}

/**
 * Returns the firings that are dropped if this member replaces `stored` with a record whose plan has the time `since`.
 */
export function droppedBy(calendar: Calendar, stored: JobRecord | undefined, since: number): Dropped[] {
  if (calendar.timetable.catchUp !== "all") return [];
  return [...ofFormerPlan(calendar, stored), ...inPauses(calendar, stored, since)]
    .filter(({ firings, span: [from, to] }) => from < to && firings.after(from) <= to);
}

/**
 * Returns the firings that pauses have dropped. It uses the same corrected times of a pause by which this member has
 * skipped firings, so every such firing is reported even if the operator's clock is wrong.
 */
function inPauses(calendar: Calendar, stored: JobRecord | undefined, since: number): Dropped[] {
  const { timetable, timetable: { starts: { firings } }, control, inChargeSince = 0 } = calendar;
  let passed = owedSince(timetable, stored, {}, inChargeSince);
  return pausesIn(control).map(([from, to]): Dropped => {
    const span: Span = [Math.max(from, passed), Math.min(to, since)];
    passed = Math.max(passed, to);
    return { kind: "dropped", cause: "pause", firings, span };
  });
}

function ofFormerPlan(calendar: Calendar, stored: JobRecord | undefined): Dropped[] {
  const { timetable, timetable: { starts: { firings: own } }, control, inChargeSince = 0, now } = calendar;
  const { plan, isRemoved, reported = Infinity } = stored ?? NO_RUN;
  if (plan === null || (!isRemoved && own.isOf(plan))) return [];
  // If this release cannot read the former pattern, its own is the best guess at what was due.
  const firings = Firings.of(plan) ?? own;
  // Removing a job sets `plan.since` to the time of the removal, and keeps the previous value in `reported`.
  if (isRemoved) return [{ kind: "dropped", cause: "removal", firings, span: [reported, plan.since] }];
  const from = Math.max(plan.since, inChargeSince);
  // The new pattern's firings in a pause count as owed here, because the line about that pause reports them.
  const since = owedSince(timetable, stored, {}, inChargeSince);
  const isLost = (at: number): boolean => {
    // A firing has only moved if the new pattern owes one within half of the former pattern's period.
    const reach = (firings.after(at) - at) / 2;
    const earliest = Math.max(0, Math.floor(at - reach));
    if (own.after(Math.max(since, earliest)) < at + reach) return false;
    // A firing that is not due yet is lost only if it has moved to a time that has passed, as when a job of 03:00 is
    // moved to 02:00 at 02:30. Otherwise the new pattern is just rarer, which its author intends.
    return at <= now || own.after(earliest) <= since;
  };
  const upcoming = firings.after(from);
  return outsidePauses(firings, control, [from, upcoming < Infinity ? Math.max(now, upcoming) : now])
    .map((span) => ({ kind: "dropped", cause: "pattern", firings, span, isLost }));
}
