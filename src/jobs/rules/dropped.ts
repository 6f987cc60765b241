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
import { pausesIn } from "./pauses.ts";

/** Firings that a write passes over. */
export interface Dropped {
  readonly kind: "dropped";
  /** A change of the time zone counts as one of the pattern. */
  readonly cause: "pause" | "pattern" | "removal";
  /** The pattern that had them. After a change, the new pattern may still run some of the firings in `span`. */
  readonly firings: Firings;
  /** It has at least one firing. */
  readonly span: Span;
}

/** Returns what is dropped by a write that replaces `stored`, and has this member's plan with the time `since`. */
export function droppedBy(calendar: Calendar, stored: JobRecord | undefined, since: number): Dropped[] {
  if (calendar.timetable.catchUp !== "all") return [];
  return [...ofFormerPlan(calendar, stored), ...inPauses(calendar, stored, since)]
    .filter(({ firings, span: [from, to] }) => from < to && firings.after(from) <= to);
}

/** A pause has the times by which this member obeys it, so an operator's wrong clock hides no firing. */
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
  const { timetable: { starts: { firings: own } }, inChargeSince = 0, since, now } = calendar;
  const { plan, isRemoved, reported = Infinity } = stored ?? NO_RUN;
  if (plan === null || (!isRemoved && own.isOf(plan))) return [];
  // If this release cannot read the former pattern, its own is the best guess at what was due.
  const firings = Firings.of(plan) ?? own;
  // A removal moves the plan to its own time, and leaves in `reported` how far the job had got.
  if (isRemoved) return [{ kind: "dropped", cause: "removal", firings, span: [reported, plan.since] }];
  const from = Math.max(plan.since, inChargeSince);
  // The former pattern's next firing is lost too, even if it is not due yet, unless the new pattern fires by then. That
  // happens when a job of 03:00 is moved to 02:00 at 02:30: neither pattern runs it on that day.
  const upcoming = firings.after(from);
  const to = upcoming < own.after(since) ? Math.max(now, upcoming) : now;
  return [{ kind: "dropped", cause: "pattern", firings, span: [from, to] }];
}
