/**
 * Decides which run of a schedule is due.
 *
 * @module
 */

import { JobError } from "../../base/errors.ts";
import { LIMITS } from "../../base/limits.ts";
import { type Attempt, Attempts, FIRST_ATTEMPT, lostTwiceText, NO_ATTEMPT_LEFT } from "../runs/attempts.ts";
import { runIdOf } from "../records/commands.ts";
import type { CommandWatch } from "./command_watch.ts";
import type { JobContext } from "../context.ts";
import { Firings, LONGEST_SLEEP } from "./firings.ts";
import type { Job } from "../runs/job.ts";
import { scheduleStatus } from "../listing.ts";
import { reportLoss, reportSkip, watchOverrun } from "./missed.ts";
import { News } from "./news.ts";
import { sleep } from "../../base/waits.ts";
import {
  attemptsIn,
  isRunning,
  isTriggered,
  type JobRecord,
  MISSED_AFTER,
  type Plan,
  type RunInfo,
  unlessRemoved,
  withoutRun,
} from "../records/record.ts";
import { Rotation } from "./rotation.ts";
import type { Task } from "../runs/run.ts";
import type { Starts } from "./starts.ts";
import { type JobStatus, statusFrom } from "../status.ts";
import { type Agenda, type Step, Turns } from "../runs/turns.ts";
import { TroubleLog } from "../../base/log/trouble.ts";
import { describe } from "../../base/errors.ts";

/**
 * The ms from a firing to the next read, unless the leader tells of it, and the most that an overdue job adds. The runner
 * reads before and after the others, so that it corrects a record that has lost its run before they act on that.
 */
const RECORD_LOOK = { runner: [3000, 7000], others: 5000, heard: 60_000, overdue: 55_000, early: 50 } as const;
/** How often the missed firings are counted while they are made up, in ms. */
const RECOUNT = 60_000;
const CATCH_UP_RULES = {
  none: `With catchUp "none", a firing that is over ${MISSED_AFTER / 1000} s late is not made up`,
  last: 'With catchUp "last", only the last missed firing is made up',
  all: `It makes up only its last ${LIMITS.missedFirings} missed firings`,
} as const;

/** A schedule's validated arguments. */
export interface ScheduleTerms {
  readonly starts: Starts;
  readonly catchUp: "none" | "last" | "all";
  readonly rerun: boolean;
  readonly poll: number;
  work(context: JobContext & { readonly at: Date }): unknown;
  /** Returns whether the application has been told. */
  onError(error: unknown, at: Date): boolean;
}

/** A run that is due, or will be if `lateBy` is negative. */
interface Due extends Attempt {
  readonly at: number;
  readonly lateBy: number;
  readonly cause: "firing" | "trigger" | "earlier attempt";
}

/** One member's part in a schedule. Times are in ms since the Unix epoch. */
export class Scheduler implements Agenda {
  readonly isLossFinal: boolean;
  readonly #job: Job;
  readonly #terms: ScheduleTerms;
  readonly #declaredAt: number;
  readonly #attempts: Attempts;
  readonly #rotation: Rotation;
  readonly #commands: CommandWatch;
  /** Earlier firings are too many to make up, as of `countedAt`. */
  #backlog = { since: 0, countedAt: -Infinity };
  #trouble: TroubleLog | undefined;
  /** The time in the future that this member has last warned of. */
  #warnedOf: number | undefined;

  constructor(job: Job, terms: ScheduleTerms) {
    this.#job = job;
    this.#terms = terms;
    this.#declaredAt = job.host.clock.wall();
    this.#attempts = new Attempts(job.terms, "schedule");
    this.#rotation = new Rotation(job);
    this.#commands = News.of(job.host).follow(job, terms.poll);
    this.isLossFinal = !terms.rerun;
    void this.#repeat().finally(() => job.throttle.leave(job));
  }

  status(): JobStatus {
    const { name, store: { known }, host: { clock } } = this.#job;
    const times = { since: this.#sinceIn(known?.record), now: clock.wall(), begun: known?.record?.trigger };
    return scheduleStatus(statusFrom(name, known?.record), this.#terms.starts, this.#commands.controlOf(name), times);
  }

  async #repeat(): Promise<void> {
    const job = this.#job;
    const turns = new Turns(job, this);
    while (!job.isEnding()) {
      try {
        const admitted = job.throttle.enter(job);
        if (admitted !== undefined) await admitted;
        await turns.take(await turns.look());
        this.#trouble?.recover(job.host.clock.now(), `The job ${describe(job.name)} can run again`);
      } catch (error) {
        if (job.isEnding()) return;
        this.#trouble ??= new TroubleLog(job.host.log, "job-record", { job: job.name });
        const text = `The job ${describe(job.name)} cannot run: ${Object(error).message}`;
        this.#trouble.fail(job.host.clock.now(), { text });
        job.onFailure?.(error);
        job.store.isDoubtful = true;
        await sleep(RECORD_LOOK.others, job.signal, job.host.clock);
      }
    }
  }

  get deference(): number {
    return this.#rotation.deference;
  }

  prepare(): Promise<void> {
    const job = this.#job;
    const { record, readAt } = job.store.known!;
    const { starts } = this.#terms;
    // The leader may have left a firing because of a pause of which this member has not heard.
    const mayStepIn = this.#isFollower() && !isRunning(record) &&
      starts.of(starts.firings.after(this.#sinceIn(record))) + RECORD_LOOK.runner[0] <= job.host.clock.wall();
    return this.#commands.prepare(job, mayStepIn && !this.#commands.controlOf(job.name).isPaused ? readAt : -Infinity);
  }

  #isFollower(): boolean {
    const { id } = this.#job.host.settings;
    return (this.#job.leader() ?? id) !== id;
  }

  readsIn(record: JobRecord | undefined, ranAgo: number): number {
    const job = this.#job;
    const { starts } = this.#terms;
    const own = RECORD_LOOK.runner.find((ms) => ms > ranAgo + RECORD_LOOK.early);
    if (own !== undefined) return own - ranAgo;
    if (isRunning(record)) return job.store.known!.isHeard ? RECORD_LOOK.heard : RECORD_LOOK.others;
    // A member that has never seen the record would take its loss for a first start.
    if (record === undefined) return RECORD_LOOK.others;
    if (this.#commands.controlOf(job.name).isPaused) return LONGEST_SLEEP;
    const untilNext = starts.of(starts.firings.after(this.#sinceIn(record))) - job.host.clock.wall();
    if (untilNext < 0) return RECORD_LOOK.others + Math.min(-untilNext / 10, RECORD_LOOK.overdue);
    // One member is enough to notice that the store has lost the record of an idle job.
    return Math.min(RECORD_LOOK.others + untilNext, this.#isFollower() ? Infinity : LONGEST_SLEEP);
  }

  stepAfter(found: JobRecord | undefined): Step | number {
    const job = this.#job;
    const { starts, starts: { firings, firings: { pattern, timezone }, jitter } } = this.#terms;
    const stored = unlessRemoved(found);
    if (stored?.plan === null) throw new JobError("runOnce has recorded that name");
    const [since, now] = [this.#sinceIn(found), job.host.clock.wall()];
    const plan: Plan = { pattern, timezone, since, jitter: jitter || undefined };
    if (stored === undefined) {
      return { record: { plan, last: null, failures: 0, removedAt: found?.removedAt, floor: found?.floor } };
    }
    const { isPaused, trigger, exempt } = this.#commands.controlOf(job.name);
    const isLeader = job.enter().token !== null;
    if (isLeader && trigger !== undefined && trigger === stored.trigger && !isRunning(stored)) {
      this.#commands.confirm(job.name, trigger);
    }
    this.#rotation.review(isPaused ? 0 : now - starts.of(firings.after(since)));
    const record = withoutRun(stored);
    if (isPaused && record.last?.at !== exempt && this.#attemptAfter(record, now) !== undefined) {
      const onStored = (): void => this.#reportLoss(record, "since it is paused");
      return { record: { ...record, ...NO_ATTEMPT_LEFT }, onStored };
    }
    // The run may have ended before its runner knew of the cancel.
    if (this.#attemptAfter(record, now) && this.#commands.controlOf(job.name).cancelled === runIdOf(record.last!)) {
      const onStored = (): void => reportLoss(job, record.last!, "since it is cancelled");
      return { record: { ...record, ...NO_ATTEMPT_LEFT }, onStored };
    }
    const due = this.#dueIn(record, since, now);
    if (due?.cause === "earlier attempt") {
      const waiting = this.#attempts.waitAfterCrash(stored);
      if (waiting) return { record: waiting, onStored: () => this.#reportLoss(waiting) };
      // Later firings wait too.
      if (due.lateBy < 0 && this.#attempts.waitsAfterLoss(record)) return -due.lateBy;
    }
    if (due !== undefined && due.lateBy >= 0) return this.#runStep(stored, record, plan, due);
    const step = this.#changeStep(stored, record, plan, now);
    if (step !== undefined) return step;
    if (since - now > MISSED_AFTER && isLeader && since !== this.#warnedOf) {
      this.#warnedOf = since;
      const time = new Date(since).toISOString();
      this.#job.warn(
        "job-waiting",
        `waits, because its record already has the time ${time}. A member's clock is wrong, or was`,
      );
    }
    const untilNext = isPaused ? Infinity : starts.next(since, now) - job.host.clock.wall();
    return Math.min(untilNext, -(due?.lateBy ?? -Infinity));
  }

  afterRun(record: JobRecord): void {
    const { outcome } = record.last!;
    if (outcome === "lost") this.#reportLoss(record);
    else this.#rotation.afterRun(record);
  }

  /** A lost run comes first and a retry last, because the next firing ends the retries. */
  #dueIn(record: JobRecord, since: number, now: number): Due | undefined {
    const { isPaused, trigger } = this.#commands.controlOf(this.#job.name);
    const again = this.#attemptAfter(record, now);
    if (again !== undefined && record.last!.outcome === "lost") return again;
    if (trigger !== undefined && trigger !== record.trigger) {
      return { ...FIRST_ATTEMPT, at: trigger, lateBy: Math.max(0, now - trigger), cause: "trigger" };
    }
    const at = isPaused ? undefined : this.#firingAfter(since, now);
    return at === undefined
      ? again
      : { at, lateBy: now - this.#terms.starts.of(at), cause: "firing", ...FIRST_ATTEMPT };
  }

  #attemptAfter(record: JobRecord, now: number): Due | undefined {
    const { rerun, starts: { firings } } = this.#terms;
    const { at = null, outcome } = record.last ?? {};
    const next = this.#attempts.after(record);
    if (next === undefined || at === null) return undefined;
    if (outcome === "lost" && !rerun) return undefined;
    // A triggered run may have waited past a firing, or fall into a pause. A firing that is due replaces it anyway.
    if (outcome === "failed" && !isTriggered(record) && firings.after(at) <= now) return undefined;
    const lateBy = this.#attempts.lateBy(record, this.#job.store.known!.seenAt);
    return { ...next, at, lateBy, cause: "earlier attempt" };
  }

  #firingAfter(since: number, now: number): number | undefined {
    const { starts, catchUp } = this.#terms;
    const at = catchUp === "all" ? starts.firings.after(this.#backlogAfter(since, now)) : starts.last(since, now);
    if (at === undefined) return undefined;
    const lateBy = now - starts.of(at);
    return lateBy < 0 || (catchUp === "none" && lateBy >= MISSED_AFTER) ? undefined : at;
  }

  #backlogAfter(since: number, now: number): number {
    if (Math.abs(now - this.#backlog.countedAt) >= RECOUNT) {
      const limit = this.#terms.starts.firings.limit(since, now, LIMITS.missedFirings);
      this.#backlog = { since: limit > since ? limit : 0, countedAt: now };
    }
    return Math.max(since, this.#backlog.since);
  }

  /** `record` is `stored` once a run in it counts as lost. */
  #runStep(stored: JobRecord, record: JobRecord, plan: Plan, { at, lateBy, cause, ...attempt }: Due): Step {
    const job = this.#job;
    const { starts, starts: { firings }, work, onError } = this.#terms;
    const task: Task = {
      at,
      ...attempt,
      plan: cause === "firing" ? { ...plan, since: at } : plan,
      trigger: cause === "trigger" || (cause === "earlier attempt" && isTriggered(record)) ? at : undefined,
      onBegin: () => {
        this.#report(stored, record, plan, cause === "firing" ? at - 1 : 0);
        if (cause === "trigger") this.#commands.confirm(job.name, at);
      },
      work: (context) => watchOverrun(job, firings, at, () => work({ at: new Date(at), ...context })),
      attemptText: job.terms.retries ? this.#attempts.describe(attempt) : undefined,
      onError: (error) => onError(error, new Date(at)),
    };
    // A leader with another pattern or another time has its own firings.
    if (!this.#isCurrent(stored) || !this.#agreesWith(stored.last)) return { task, lateBy };
    const firstMissed = starts.of(firings.after(Math.max(plan.since, stored.reported ?? 0)));
    return {
      task,
      lateBy,
      dueFor: cause === "firing" ? Math.max(lateBy, job.host.clock.wall() - firstMissed) : lateBy,
    };
  }

  /** Returns the step that records a lost run, firings that are too late, or a new plan, if there is any. */
  #changeStep(stored: JobRecord, record: JobRecord, plan: Plan, now: number): Step | undefined {
    const { starts, catchUp } = this.#terms;
    const skips = catchUp === "none" && !this.#commands.controlOf(this.#job.name).isPaused;
    const tooLate = skips ? starts.last(Math.max(plan.since, stored.reported ?? 0), now - MISSED_AFTER) : undefined;
    // Members without a leader would take turns at replacing each other's pattern.
    const isOutdated = !this.#isCurrent(stored) && this.#job.enter().token !== null;
    if (record === stored && tooLate === undefined && !isOutdated) return undefined;
    return {
      record: { ...record, plan, isRestored: undefined, reported: tooLate ?? stored.reported },
      onStored: () => this.#report(stored, record, plan, tooLate ?? 0),
    };
  }

  #isCurrent({ plan }: JobRecord): boolean {
    const { firings, jitter } = this.#terms.starts;
    return firings.isOf(plan!) && (plan!.jitter ?? 0) === jitter;
  }

  /** Whether this member saw a run of the leader soon after its time, which shows that its own clock is not far ahead. */
  #agreesWith(last: RunInfo | null): boolean {
    const { store: { known }, host: { clock } } = this.#job;
    if (last === null || last.runner !== this.#job.leader()) return false;
    const seenAt = clock.wall() - (clock.now() - known!.seenAt);
    return seenAt - (last.startedAt + (last.duration ?? 0)) <= MISSED_AFTER;
  }

  /** Reports what a write over `stored` has passed over: its lost run, and the firings up to `until`. */
  #report(stored: JobRecord, record: JobRecord, plan: Plan, until: number): void {
    const { starts: { firings }, catchUp } = this.#terms;
    if (record !== stored) this.#reportLoss(record);
    const since = Math.max(plan.since, stored.reported ?? 0);
    const rule = CATCH_UP_RULES[catchUp];
    reportSkip(this.#job, firings, { since, until, last: record.last, declaredAt: this.#declaredAt, rule });
  }

  /** Reports a lost run that waits, or is not made up: for the reason `why`, or because its attempts are over. */
  #reportLoss(record: JobRecord, why?: string): void {
    const last = record.last!;
    if (last.outcome !== "lost" || last.at === null) return;
    if (why === undefined && this.#attemptAfter(record, last.at) !== undefined) {
      if (this.#attempts.waitsAfterLoss(record)) this.#job.warn("job-waiting", lostTwiceText(record));
      return;
    }
    const attempts = Math.min(attemptsIn(record), last.attempt);
    reportLoss(
      this.#job,
      last,
      why ??
        (this.#terms.rerun
          ? `after ${attempts === 1 ? "one attempt" : `${attempts} attempts`}`
          : 'since "rerun" is false'),
    );
  }

  /** Returns the time after which no firing has begun or fell into a pause. */
  #sinceIn(record: JobRecord | undefined): number {
    const { resumedAt = 0 } = this.#commands.controlOf(this.#job.name);
    return Math.max(
      resumedAt,
      record?.isRemoved ? record.removedAt ?? 0 : 0,
      this.#begunUntil(unlessRemoved(record)?.plan),
    );
  }

  /** A new pattern makes up nothing unless the old one missed a firing. */
  #begunUntil(plan: Plan | null | undefined): number {
    if (!plan) return this.#declaredAt;
    if (this.#terms.starts.firings.isOf(plan)) return plan.since;
    const missed = Firings.of(plan)?.after(plan.since) ?? Infinity;
    return Math.max(plan.since, Math.min(this.#declaredAt, missed - 1));
  }
}
