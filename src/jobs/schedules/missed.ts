/**
 * Reports what a schedule has not done: firings that are skipped or given up, and runs that overrun. The member whose
 * write passes over a firing reports it. So each is counted once in the cluster, unless members cannot tell whose write
 * was stored.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { describe } from "../../base/errors.ts";
import { LIMITS } from "../../base/limits.ts";
import { type Firings, MAX_SLEEP } from "../rules/firings.ts";
import type { Job } from "../runs/job.ts";
import { MISSED_AFTER, type RunInfo } from "../records/record.ts";
import type { Control, Span } from "../records/commands.ts";
import { timeText } from "../records/time_text.ts";
import { outsidePauses, pastPauses, pausesIn } from "../rules/pauses.ts";
import { attemptsOf, type Firing, retriableIn, unfinishedIn } from "../records/firing.ts";
import { type AttemptRules, MAX_OUTAGES } from "../rules/attempts.ts";
import type { Calendar, Timetable } from "../rules/calendar.ts";
import type { Dropped } from "../rules/dropped.ts";
import type { Starts } from "../rules/starts.ts";
import type { GivenUpBy } from "../rules/step.ts";

const CATCH_UP_RULES = {
  none: `With catchUp "none", a firing is not made up once it is ${MISSED_AFTER / 1000} s late, or the next is due`,
  last: 'With catchUp "last", only the last missed firing is made up',
  all: `It makes up only its last ${LIMITS.missedFirings} missed firings`,
} as const;

/** The most firings that are counted for one line about dropped ones. In a time zone, each takes about 0.1 ms. */
const DROPPED_COUNTED = 100;

/** What may explain why firings never begin. Times are in ms since the Unix epoch. */
export interface Skip {
  readonly settings: Timetable & { readonly poll: number };
  readonly control: Control;
  /** The last run before the skipped firings, as the record had it. */
  readonly last: RunInfo | null;
}

/** Warns of the firings in a span that were due in no pause, if there are any, and counts them. */
export function reportSkip(job: Job, span: Span, skip: Skip): void {
  const { starts: { firings }, catchUp } = skip.settings;
  for (const part of outsidePauses(firings, skip.control, span)) {
    reportSpan(job, part, firings, `${causeOf(job, part, skip)}. ${CATCH_UP_RULES[catchUp]}`);
  }
}

/**
 * As {@linkcode reportSkip}, for a migration from another election library. `span` lies between the old pods' last
 * renewal of their lock and its takeover by the members.
 */
export function reportGap(job: Job, span: Span, firings: Firings, control: Control): void {
  const why =
    "the members were still taking over from the pods of the former lock, or had not declared the schedule yet. " +
    `Unless an old pod has done that work, make it up with: democracy jobs trigger ${describe(job.name)}`;
  for (const part of outsidePauses(firings, control, span)) reportSpan(job, part, firings, why);
}

/** Warns of firings that a schedule with `catchUp: "all"` does not make up, and counts them. */
export function reportDropped(job: Job, { cause, firings, span, isLost }: Dropped, calendar: Calendar): void {
  const { timetable, control, since, now } = calendar;
  const own = timetable.starts.firings;
  const times = firings.within(...span, DROPPED_COUNTED);
  const hasMore = times.length > DROPPED_COUNTED;
  const dropped = times.slice(0, DROPPED_COUNTED).filter((at) => isLost?.(at) ?? true);
  if (dropped.length === 0) return;
  const patternOf = ({ pattern, timezone }: Firings): string => `${describe(pattern)} in ${timezone}`;
  const next = own.after(since);
  const outlook = control.isPaused
    ? "It is paused"
    : next === Infinity
    ? "It has no further firing"
    : `It goes on with the firing of ${timeText(next)}`;
  const why = {
    pause: 'it was paused then. Even with catchUp "all", the firings of a pause are not made up',
    removal: 'it was removed in the meantime. Even with catchUp "all", a job begins anew after a removal',
    pattern: `its pattern has changed from ${patternOf(firings)} to ${patternOf(own)}. ${outlook}`,
  }[cause];
  const last = hasMore ? firings.last(...span)! : dropped.at(-1)!;
  warnOfSkipped(job, {
    first: dropped[0]!,
    last,
    count: dropped.length,
    hasMore,
    isAhead: cause === "pattern" && last > now,
  }, why);
}

function reportSpan(job: Job, span: Span, firings: Firings, why: string): void {
  const times = firings.within(...span, LIMITS.missedFirings);
  const count = Math.min(times.length, LIMITS.missedFirings);
  warnOfSkipped(job, { first: times[0]!, last: firings.last(...span)!, count, hasMore: times.length > count }, why);
}

/** Firings that will not run. `hasMore` says that the count stopped before the last one. */
interface Skipped {
  readonly first: number;
  readonly last: number;
  readonly count: number;
  readonly hasMore: boolean;
  /** Whether the last of the firings is not due yet. */
  readonly isAhead?: boolean;
}

function warnOfSkipped(job: Job, { first, last, count, hasMore, isAhead }: Skipped, why: string): void {
  job.counts.skipped += count;
  const which = first === last
    ? `its firing of ${timeText(first)}`
    : `${hasMore ? "more than " : ""}${count} firings, from ${timeText(first)} to ${timeText(last)}`;
  job.warn("firing-skipped", `${isAhead ? "will skip" : "has skipped"} ${which}, because ${why}`, {
    at: timeText(first),
    count,
  });
}

/**
 * Warns that the missed firings in a span are about to be made up. That may be unwanted, as when a job is declared
 * again under a name that was last used long ago.
 */
export function reportCatchUp(
  job: Job,
  span: Span,
  firings: Firings,
  control: Control,
): void {
  const count = outsidePauses(firings, control, span)
    .reduce((sum, part) => sum + firings.within(...part, LIMITS.missedFirings).length, 0);
  const at = timeText(firings.after(span[0]));
  job.warn("job-catching-up", `begins to make up ${count} firings, from ${at} on`, { at, count });
}

/** Returns the likely reason why the first firing in a span did not begin before it was too late to make it up. */
function causeOf({ health: { trouble }, host: { clock } }: Job, span: Span, skip: Skip): string {
  const { settings: { starts, starts: { firings }, catchUp, poll, declaredAt }, control, last } = skip;
  const first = firings.after(span[0]);
  const start = starts.of(first);
  const next = starts.of(firings.after(catchUp === "all" ? first : pastPauses(firings, control, first)));
  const limit = catchUp === "none" ? Math.min(next, start + MISSED_AFTER) : next;
  const [pausedAt = 0, resumedAt = -Infinity] = pausesIn(control).findLast(([from]) => from < limit) ?? [];
  if (resumedAt >= limit) return `it was paused at ${timeText(pausedAt)}, before that could begin`;
  const overrun = overrunPast(limit, last);
  if (overrun !== undefined) return overrun;
  const hadTrouble = trouble !== undefined && clock.wall() - (clock.now() - trouble.at) >= start;
  if (hadTrouble && declaredAt <= start) return `its store ${trouble.what}`;
  if (last?.at && last.outcome === "running") return `its run for ${timeText(last.at)} was lost, and held up the job`;
  // This member cannot know what kept its predecessors from the firing, if it had any.
  if (declaredAt > start) {
    const since = hadTrouble ? `. Since then, its store ${trouble.what}` : "";
    return `no member was running the job before this one declared it at ${timeText(declaredAt)}, ` +
      `or none could begin it, as in an outage of the store${since}`;
  }
  if (resumedAt + poll >= limit && starts.of(firings.last(...span)!) <= resumedAt + poll + MISSED_AFTER) {
    return `it was paused until ${timeText(resumedAt)}, and the members can take ${poll / 1000} s to learn of that`;
  }
  // A run that has taken most of the time leaves too little for the move of the lead that may have waited for it.
  return overrunPast((start + limit) / 2, last) ??
    "no member could begin it in time: none was eligible, the election had no winner, or the member that led the " +
      "job was stalled or could not use its store";
}

/** Names the last run as the cause, if it has lasted until `time`. */
function overrunPast(time: number, last: Skip["last"]): string | undefined {
  if (!last?.at || last.duration === null || last.startedAt + last.duration < time) return undefined;
  const attempts = last.attempt > 1 ? `took ${last.attempt} attempts, and ` : "";
  return `its run for ${timeText(last.at)} ${attempts}lasted until ${timeText(last.startedAt + last.duration)}`;
}

/** Warns that a run that was lost or has failed gets no further attempt, and counts it. */
export function reportGivenUp(job: Job, firing: Firing, by: GivenUpBy, { rerun }: AttemptRules): void {
  const { at, outcome, error } = firing.run;
  const attempts = attemptsOf(firing);
  const after = firing.tally.outages >= MAX_OUTAGES
    ? `${MAX_OUTAGES} outages of its store`
    : attempts === 1
    ? "one attempt"
    : `${attempts} attempts`;
  const why = {
    limit: rerun || outcome === "failed" ? `after ${after}` : 'since "rerun" is false',
    firing: "since its next firing is due",
    trigger: "since it was triggered again",
  }[by];
  const { record } = job.store.known!;
  // The known record shows the firing as unfinished if the write that gave it up has got no answer.
  const isRetriable = retriableIn(record).some((each) => each.at === at) ||
    unfinishedIn(record).some(({ run }) => run.at === at);
  // After a failed last attempt the error is left out, because the failure's own log line has just shown it.
  const cause = by === "limit" && outcome === "failed" ? "" : `: ${error}`;
  const ending = isRetriable ? `${why}${cause}. To finish it, "retry" it` : `for good${cause}`;
  job.counts.givenUp += 1;
  job.warn(
    "firing-given-up",
    `has given up its firing of ${timeText(at!)} ${ending}`,
    {
      at: timeText(at!),
      reason: error,
    },
  );
}

/** Calls the work for the firing `at`. Warns if that lasts past the start of the next firing, and counts it. */
export async function watchOverrun(job: Job, starts: Starts, at: number, work: () => unknown): Promise<void> {
  const { clock, over } = job.host;
  const { firings } = starts;
  const startedAt = clock.wall();
  const next = firings.after(starts.last(at, startedAt) ?? at);
  // A run that makes up a missed firing may begin just before the next one is due, so every run gets a minimum time.
  const limit = Math.max(starts.of(next), startedAt + Math.min(firings.after(at) - at, MISSED_AFTER));
  let cancel = (): void => {};
  const watch = (): void => {
    const left = limit - clock.wall();
    if (left > 0) {
      cancel = clock.after(Math.min(left, MAX_SLEEP), watch);
      return;
    }
    job.counts.overruns += 1;
    // An aborted run gets no warning here, because the abort has been logged.
    if (job.current?.runLease.signal.aborted) return;
    const text = `is still running for ${timeText(at)}, past its next firing of ${timeText(next)}`;
    job.warn("run-overrun", `${text}. No firing begins until the work returns${remedyFor(job)}`, job.current?.fields);
  };
  watch();
  const stopListening = onAbort(over, () => cancel());
  try {
    await work();
  } finally {
    cancel();
    stopListening();
  }
}

function remedyFor({ host, settings }: Job): string {
  if (host.isFake) return '; if it does real I/O, give advance() the option "awaitJobs"';
  return settings.timeLimit === undefined
    ? '; if it hangs, cancel the run, and give the job a "timeLimit"'
    : " or runs out of time";
}
