/**
 * Decides which firing of a schedule is due.
 *
 * @module
 */

import { JobError } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import type { JobContext } from "./context.ts";
import { Firings } from "./firings.ts";
import type { Job } from "./job.ts";
import { scheduleStatus } from "./listing.ts";
import { LONGEST_SLEEP, reportLoss, reportSkip, watchOverrun } from "./missed.ts";
import { pause } from "./pause.ts";
import { attemptsIn, isRunning, type JobRecord, MISSED_AFTER, type Plan, type RunInfo } from "./record.ts";
import { JOB_ATTEMPTS, type Task, withoutRun } from "./run.ts";
import type { JobStatus } from "./status.ts";
import { type Agenda, type Step, Turns } from "./turns.ts";

/**
 * The ms from a firing to the next read, and the most that an overdue job adds. The runner reads before and after the
 * others, so that it corrects a record that has lost its run before they act on that.
 */
const RECORD_LOOK = { runner: [3000, 7000], others: 5000, overdue: 55_000 } as const;
/** How often the missed firings are counted while they are made up, in ms. */
const RECOUNT = 60_000;
/** The most members that get a turn before one whose run has failed gets its next. */
const MOST_TURNS = 8;
/** That member also waits this many ms for each such turn, so the one that has failed longest ago goes first. */
const TURN_WAIT = 50;
const CATCH_UP_RULES = {
  none: `With catchUp "none", a firing that is over ${MISSED_AFTER / 1000} s late is not made up`,
  last: 'With catchUp "last", only the last missed firing is made up',
  all: `It makes up only its last ${LIMITS.missedFirings} missed firings`,
} as const;

/** A schedule's validated arguments. */
export interface ScheduleTerms {
  readonly firings: Firings;
  readonly catchUp: "none" | "last" | "all";
  readonly rerun: boolean;
  work(context: JobContext & { readonly at: Date }): unknown;
  onError(error: unknown, at: Date): void;
}

type Due = Pick<Task, "attempt" | "used"> & { readonly at: number };

/** One member's part in a schedule. Times are in ms since the Unix epoch. */
export class Scheduler implements Agenda {
  readonly isLossFinal: boolean;
  readonly #job: Job;
  readonly #terms: ScheduleTerms;
  readonly #declaredAt: number;
  /** Earlier firings are too many to make up, as of `countedAt`. */
  #backlog = { since: 0, countedAt: -Infinity };
  /** After a run has failed here: the failures in a row from which this member takes its turn again. */
  #returnsAt: number | undefined;
  /** The last warning about the record, which is not repeated. */
  #warning: string | undefined;

  constructor(job: Job, terms: ScheduleTerms) {
    this.#job = job;
    this.#terms = terms;
    this.#declaredAt = job.host.clock.wall();
    this.isLossFinal = !terms.rerun;
    void this.#repeat();
  }

  status(): JobStatus {
    const { name, store: { known }, host: { clock } } = this.#job;
    const times = { since: this.#sinceIn(known?.record), now: clock.wall() };
    return scheduleStatus(name, known?.record, this.#terms.firings, times);
  }

  async #repeat(): Promise<void> {
    const job = this.#job;
    const turns = new Turns(job, this);
    while (!job.isEnding()) {
      try {
        await turns.take(await turns.look());
      } catch (error) {
        if (job.isEnding()) return;
        this.#warn(`cannot run: ${Object(error).message}`);
        job.onFailure?.(error);
        job.store.isDoubtful = true;
        await pause(job.host.clock, RECORD_LOOK.others, job.signal);
      }
    }
  }

  get deference(): number {
    const turns = (this.#returnsAt ?? Infinity) - (this.#job.store.known?.record?.failures ?? 0);
    return TURN_WAIT * Math.min(turns, MOST_TURNS);
  }

  readsIn(record: JobRecord | undefined, ranAgo: number): number {
    const own = RECORD_LOOK.runner.find((ms) => ms > ranAgo + TURN_WAIT);
    if (own !== undefined) return own - ranAgo;
    // A member that has never seen the record would take its loss for a first start.
    if (record === undefined || isRunning(record)) return RECORD_LOOK.others;
    const untilNext = this.#terms.firings.after(this.#sinceIn(record)) - this.#job.host.clock.wall();
    const extra = untilNext >= 0 ? untilNext : Math.min(-untilNext / 10, RECORD_LOOK.overdue);
    return Math.min(RECORD_LOOK.others + extra, LONGEST_SLEEP);
  }

  stepAfter(stored: JobRecord | undefined): Step | number {
    const job = this.#job;
    const { firings, catchUp } = this.#terms;
    if (stored?.plan === null) throw new JobError("runOnce has recorded that name");
    const [since, now] = [this.#sinceIn(stored), job.host.clock.wall()];
    const plan: Plan = { pattern: firings.pattern, timezone: firings.timezone, since };
    if (stored === undefined) return { record: { plan, last: null, failures: 0 } };
    if (stored.failures >= (this.#returnsAt ?? Infinity)) this.#standAside(undefined);
    const record = withoutRun(stored);
    const isCurrent = firings.isOf(stored.plan);
    const due = this.#rerunIn(record) ?? this.#firingAfter(since, now);
    const reported = Math.max(since, stored.reported ?? 0);
    const report = (until: number): void => {
      if (record !== stored) this.#reportLoss(record);
      const { last } = record;
      const rule = CATCH_UP_RULES[catchUp];
      reportSkip(job, firings, { since: reported, until, last, declaredAt: this.#declaredAt, rule });
    };
    if (due !== undefined) {
      // The member that took the job over may be unable to run it at all.
      if (now - firings.after(since) > MISSED_AFTER) this.#standAside(undefined);
      const task = this.#taskOf(due, { ...plan, since: Math.max(since, due.at) }, () => report(due.at - 1));
      // A leader with another pattern or another time has its own firings.
      const isComparable = isCurrent && this.#agreesWith(stored.last);
      return {
        task,
        lateBy: now - due.at,
        dueFor: isComparable ? now - Math.min(due.at, firings.after(reported)) : undefined,
      };
    }
    const tooLate = catchUp === "none" ? firings.last(reported, now - MISSED_AFTER) : undefined;
    // Members without a leader would take turns at replacing each other's pattern.
    if (record !== stored || tooLate !== undefined || (!isCurrent && job.enter().token !== null)) {
      const next = { ...record, plan, isRestored: undefined, reported: tooLate ?? stored.reported };
      return { record: next, onStored: () => report(tooLate ?? 0) };
    }
    if (since - now > MISSED_AFTER && job.enter().token !== null) {
      const time = new Date(since).toISOString();
      this.#warn(`waits, because its record already has the time ${time}. A member's clock is wrong, or was`);
    }
    return Math.min(firings.after(Math.max(since, now)) - job.host.clock.wall(), LONGEST_SLEEP);
  }

  /** Whether this member saw a run of the leader soon after its time, which shows that its own clock is not far ahead. */
  #agreesWith(last: RunInfo | null): boolean {
    const { store: { known }, host: { clock } } = this.#job;
    const seenAt = clock.wall() - (clock.now() - known!.seenAt);
    if (last === null || last.runner !== this.#job.enter().leader()?.id) return false;
    return seenAt - (last.startedAt + (last.duration ?? 0)) <= MISSED_AFTER;
  }

  afterRun(record: JobRecord): void {
    const { outcome } = record.last!;
    this.#warning = undefined;
    if (outcome === "lost") return this.#reportLoss(record);
    // The cause may lie in this member. If the work fails on the others too, it does not.
    const peers = this.#job.host.roster.size - 1;
    // A member without peers may have others beyond its reach.
    this.#standAside(outcome === "failed" ? record.failures + Math.min(peers || Infinity, MOST_TURNS) : undefined);
  }

  #standAside(returnsAt: number | undefined): void {
    this.#returnsAt = returnsAt;
    this.#job.hinder(this, returnsAt !== undefined);
  }

  #reportLoss(record: JobRecord): void {
    if (record.last!.at !== null && this.#rerunIn(record) === undefined) {
      reportLoss(this.#job, record, this.#terms.rerun);
    }
  }

  #taskOf(due: Due, plan: Plan, onBegin: () => void): Task {
    const { firings, work, onError } = this.#terms;
    const { at } = due;
    return {
      ...due,
      plan,
      onBegin,
      work: (context) => watchOverrun(this.#job, firings, at, () => work({ ...context, at: new Date(at) })),
      onError: (error) => onError(error, new Date(at)),
    };
  }

  /** Returns the time after which no firing has begun. A new pattern makes up nothing unless the old one missed a firing. */
  #sinceIn(record: JobRecord | undefined): number {
    const { plan } = record ?? {};
    if (!plan) return this.#declaredAt;
    if (this.#terms.firings.isOf(plan)) return plan.since;
    const missed = Firings.of(plan)?.after(plan.since) ?? Infinity;
    return Math.max(plan.since, Math.min(this.#declaredAt, missed - 1));
  }

  #rerunIn(record: JobRecord): Due | undefined {
    const { at = null, attempt = 0, outcome } = record.last ?? {};
    const used = attemptsIn(record);
    if (!this.#terms.rerun || outcome !== "lost" || used >= JOB_ATTEMPTS || at === null) return undefined;
    return { at, attempt: Math.min(attempt + 1, JOB_ATTEMPTS), used: used + 1 };
  }

  #firingAfter(since: number, now: number): Due | undefined {
    const { firings, catchUp } = this.#terms;
    const at = catchUp === "all"
      ? firings.after(this.#backlogAfter(since, now))
      : firings.last(catchUp === "last" ? since : Math.max(since, now - MISSED_AFTER), now);
    return at === undefined || at > now ? undefined : { at, attempt: 1, used: 1 };
  }

  #backlogAfter(since: number, now: number): number {
    if (Math.abs(now - this.#backlog.countedAt) >= RECOUNT) {
      const limit = this.#terms.firings.limit(since, now, LIMITS.missedFirings);
      this.#backlog = { since: limit > since ? limit : 0, countedAt: now };
    }
    return Math.max(since, this.#backlog.since);
  }

  #warn(text: string): void {
    if (text !== this.#warning) this.#job.warn(this.#warning = text);
  }
}
