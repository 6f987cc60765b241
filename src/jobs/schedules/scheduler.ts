/**
 * Decides which run of a schedule is due.
 *
 * @module
 */

import { JobError } from "../../base/errors.ts";
import { LIMITS } from "../../base/limits.ts";
import { type Attempt, Attempts, FIRST_ATTEMPT, lostTwiceText, NO_ATTEMPT_LEFT } from "../runs/attempts.ts";
import { runIdOf } from "../records/commands.ts";
import type { CommandWatch } from "../member/command_watch.ts";
import type { JobContext } from "../context.ts";
import { Firings, LONGEST_SLEEP } from "./firings.ts";
import type { Job } from "../runs/job.ts";
import { scheduleStatus } from "../listing.ts";
import { reportLoss, reportSkip, watchOverrun } from "./missed.ts";
import { outsidePauses, pastPauses } from "./pauses.ts";
import { MOST_AHEAD } from "../member/peer_clocks.ts";
import type { Control } from "../records/commands.ts";
import { sleep } from "../../base/waits.ts";
import {
  attemptsMade,
  isRunning,
  isTriggered,
  type JobRecord,
  MISSED_AFTER,
  type Plan,
  postponedIn,
  postponeRetry,
  unlessRemoved,
  withoutRun,
} from "../records/record.ts";
import { Rotation } from "./rotation.ts";
import type { Task } from "../runs/run.ts";
import { staggerOf } from "./stagger.ts";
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
/** A follower asks for its leader's time once a run is this many ms late. */
const ASKS_AFTER = 1000;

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
  readonly isTriggered: boolean;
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
    this.#commands = job.shared.news.follow(job, terms.poll);
    this.isLossFinal = !terms.rerun;
    void this.#repeat().finally(() => job.shared.throttle.leave(job));
  }

  status(): JobStatus {
    const { name, store: { known }, host: { clock } } = this.#job;
    const times = { since: this.#sinceIn(known?.record), now: clock.wall(), begun: known?.record?.trigger };
    return scheduleStatus(statusFrom(name, known?.record), this.#terms.starts, this.#control, times);
  }

  async #repeat(): Promise<void> {
    const job = this.#job;
    const turns = new Turns(job, this);
    while (!job.isEnding()) {
      try {
        const admitted = job.shared.throttle.enter(job);
        if (admitted !== undefined) await admitted;
        await turns.take(await turns.look());
        this.#trouble?.recover(job.host.clock.now(), `The job ${describe(job.name)} can run again`);
      } catch (error) {
        if (job.isEnding()) return;
        this.#trouble ??= new TroubleLog(job.host.log, "job-record", { job: job.name });
        const text = `The job ${describe(job.name)} cannot run: ${Object(error).message}`;
        this.#trouble.fail(job.host.clock.now(), { text });
        job.onFailure?.(error);
        job.store.doubt();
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
    const mayStepIn = this.#job.isFollower() && !isRunning(record) &&
      starts.of(starts.firings.after(this.#sinceIn(record))) + RECORD_LOOK.runner[0] <= job.host.clock.wall();
    // The last run may have been cancelled since the last poll.
    const mayRepeat = !job.isFollower() && record && this.#attemptAfter(withoutRun(record), job.host.clock.wall());
    return this.#commands.prepare(job, mayRepeat || (mayStepIn && !this.#control.isPaused) ? readAt : -Infinity);
  }

  readsIn(record: JobRecord | undefined, ranAgo: number): number {
    const job = this.#job;
    const { starts } = this.#terms;
    const own = RECORD_LOOK.runner.find((ms) => ms > ranAgo + RECORD_LOOK.early);
    // A Lease loses no write in a failover, and peers that have heard of the run can restore a deleted one.
    if (own !== undefined && !(job.calls.isOneObject && job.host.roster.size > 1)) return own - ranAgo;
    if (isRunning(record)) return job.store.known!.isHeard ? RECORD_LOOK.heard : RECORD_LOOK.others;
    // A member that has never seen the record would take its loss for a first start.
    if (record === undefined) return RECORD_LOOK.others;
    if (this.#control.isPaused) return LONGEST_SLEEP;
    const untilNext = starts.of(starts.firings.after(this.#sinceIn(record))) - job.host.clock.wall();
    if (untilNext < 0) return RECORD_LOOK.others + Math.min(-untilNext / 10, RECORD_LOOK.overdue);
    // One member is enough to notice that the store has lost the record of an idle job.
    return Math.min(RECORD_LOOK.others + untilNext, this.#job.isFollower() ? Infinity : LONGEST_SLEEP);
  }

  stepAfter(found: JobRecord | undefined): Step | number {
    const job = this.#job;
    const { starts, starts: { firings, firings: { pattern, timezone }, jitter } } = this.#terms;
    const stored = unlessRemoved(found);
    if (stored?.plan === null) throw new JobError("runOnce has recorded that name");
    const awaitsLock = job.host.inChargeSince() === undefined;
    job.setObstacle(this, awaitsLock);
    if (awaitsLock) return job.host.settings.timeout;
    const [since, now] = [this.#sinceIn(found), job.host.clock.wall()];
    const plan: Plan = { pattern, timezone, since, jitter: jitter || undefined };
    if (stored === undefined) {
      return { record: { plan, last: null, failures: 0, removedAt: found?.removedAt, floor: found?.floor } };
    }
    const { isPaused, trigger } = this.#control;
    const isLeader = job.enter().token !== null;
    if (isLeader && trigger !== undefined && trigger === stored.trigger && !isRunning(stored)) {
      this.#commands.confirm(job.name, trigger);
    }
    this.#rotation.review(isPaused ? 0 : now - starts.of(firings.after(since)));
    const record = withoutRun(stored);
    const ending = this.#endingStep(stored, record, now);
    if (ending !== undefined) return ending;
    const due = this.#dueIn(record, since, now);
    if (due?.cause === "earlier attempt") {
      const waiting = this.#attempts.waitAfterCrash(stored);
      if (waiting) return { record: waiting, onStored: () => this.#reportLoss(waiting) };
      // Later firings wait too.
      if (due.lateBy < 0 && this.#attempts.waitsAfterLoss(record)) return -due.lateBy;
    }
    const untilTurn = due?.cause === "firing" && isLeader ? staggerOf(job) - due.lateBy : 0;
    if (untilTurn > 0) return untilTurn;
    if (due !== undefined && due.lateBy >= 0) return this.#runStep(stored, record, plan, due, now);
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

  get #control(): Control {
    return this.#commands.controlOf(this.#job.name);
  }

  /** Returns the step that ends a firing's attempts in a pause, or after a cancel that its runner did not learn of. */
  #endingStep(stored: JobRecord, record: JobRecord, now: number): Step | undefined {
    const { isPaused, exempt, cancelled } = this.#control;
    if (!isPaused && cancelled === undefined) return undefined;
    const isCancelled = ({ last }: JobRecord): boolean => runIdOf(last!) === cancelled;
    const owed = this.#rerunIn(record, now) === undefined ? this.#retriesIn(stored) : [record];
    const ended = owed.find((each) => isCancelled(each) || (isPaused && each.last!.at !== exempt));
    return ended && {
      record: ended === record ? { ...record, ...NO_ATTEMPT_LEFT } : { ...record, postponed: undefined },
      onStored: () => {
        if (ended !== record && record !== stored) this.#reportLoss(record);
        reportLoss(this.#job, ended.last!, isCancelled(ended) ? "since it is cancelled" : "since it is paused");
      },
    };
  }

  /** A lost run comes first and a retry last, because the next firing ends the retries. */
  #dueIn(record: JobRecord, since: number, now: number): Due | undefined {
    const { isPaused, trigger } = this.#control;
    const rerun = this.#rerunIn(record, now);
    if (rerun !== undefined) return rerun;
    if (trigger !== undefined && trigger !== record.trigger) {
      return { at: trigger, lateBy: Math.max(0, now - trigger), cause: "trigger", isTriggered: true, ...FIRST_ATTEMPT };
    }
    const at = isPaused ? undefined : this.#firingAfter(since, now);
    if (at !== undefined) {
      return { at, lateBy: now - this.#terms.starts.of(at), cause: "firing", isTriggered: false, ...FIRST_ATTEMPT };
    }
    const retries = this.#retriesIn(record).flatMap((failed) => this.#attemptAfter(failed, now) ?? []);
    return retries.sort((one, other) => other.lateBy - one.lateBy)[0];
  }

  #rerunIn(record: JobRecord, now: number): Due | undefined {
    return record.last?.outcome === "lost" ? this.#attemptAfter(record, now) : undefined;
  }

  /** Returns a record for each firing that has retries left: at most a scheduled and a triggered one. */
  #retriesIn(record: JobRecord): JobRecord[] {
    return [record, postponedIn(record)].filter((each): each is JobRecord =>
      each?.last?.outcome === "failed" && this.#attempts.after(each) !== undefined
    );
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
    return { ...next, at, lateBy, cause: "earlier attempt", isTriggered: isTriggered(record) };
  }

  #firingAfter(since: number, now: number): number | undefined {
    const { starts, catchUp } = this.#terms;
    const at = catchUp === "all" ? starts.firings.after(this.#backlogAfter(since, now)) : this.#lastOwed(since, now);
    if (at === undefined) return undefined;
    const lateBy = now - starts.of(at);
    return lateBy < 0 || (catchUp === "none" && lateBy >= MISSED_AFTER) ? undefined : at;
  }

  /** Returns the last firing after `since` that should have begun by `until`, and was due in no pause. */
  #lastOwed(since: number, until: number): number | undefined {
    const { starts, starts: { firings } } = this.#terms;
    const last = starts.last(since, until);
    if (last === undefined) return undefined;
    const span = outsidePauses(firings, this.#control, [since, last]).at(-1);
    return span && (span[1] === last ? last : firings.last(...span));
  }

  /** Returns the time up to which the firings after `since` can no longer begin. */
  #skippedUntil(since: number, now: number): number {
    return this.#lastOwed(since, Math.min(now, (this.#firingAfter(since, now) ?? Infinity) - 1)) ?? since;
  }

  #backlogAfter(since: number, now: number): number {
    if (Math.abs(now - this.#backlog.countedAt) >= RECOUNT) {
      const limit = this.#terms.starts.firings.limit(since, now, LIMITS.missedFirings);
      this.#backlog = { since: limit > since ? limit : 0, countedAt: now };
    }
    return pastPauses(this.#terms.starts.firings, this.#control, Math.max(since, this.#backlog.since));
  }

  /** `record` is `stored` once a run in it counts as lost. */
  #runStep(stored: JobRecord, record: JobRecord, plan: Plan, due: Due, now: number): Step {
    const { at, lateBy, cause, isTriggered: isOfTrigger, ...attempt } = due;
    const job = this.#job;
    const { starts, starts: { firings }, work, onError } = this.#terms;
    const retries = this.#retriesIn(record);
    const kept = cause === "firing" ? undefined : retries.find((failed) => isTriggered(failed) !== isOfTrigger);
    const ended = cause === "earlier attempt" ? [] : retries.filter((failed) => failed !== kept);
    // A triggered run replaces the last one in the record, which may be why firings were skipped.
    const since = cause === "firing" ? at : cause === "trigger" ? this.#skippedUntil(plan.since, now) : plan.since;
    const control = this.#control;
    const task: Task = {
      at,
      ...attempt,
      plan: { ...plan, since },
      trigger: isOfTrigger ? at : undefined,
      postponed: kept && postponeRetry(kept),
      onBegin: () => {
        const why = isOfTrigger ? "since it was triggered again" : "since its next firing is due";
        for (const { last } of ended) reportLoss(job, last!, why);
        this.#report(stored, record, plan, cause === "firing" ? at - 1 : since, control);
        if (cause === "trigger") this.#commands.confirm(job.name, at);
      },
      work: (context) => watchOverrun(job, firings, at, () => work({ at: new Date(at), ...context })),
      attemptText: job.terms.retries ? this.#attempts.describe(attempt) : undefined,
      onError: (error) => onError(error, new Date(at)),
    };
    const firstMissed = firings.after(pastPauses(firings, control, Math.max(plan.since, stored.reported ?? 0)));
    const dueFor = cause === "firing"
      ? now - Math.max(starts.of(Math.min(at, firstMissed)), control.resumedAt ?? 0)
      : lateBy;
    // A leader with another pattern or another time has its own firings.
    return this.#isCurrent(stored) && this.#agreesWithLeader(stored, dueFor)
      ? { task, lateBy, dueFor }
      : { task, lateBy };
  }

  /** Returns the step that records a lost run, firings that are too late, or a new plan, if there is any. */
  #changeStep(stored: JobRecord, record: JobRecord, plan: Plan, now: number): Step | undefined {
    const control = this.#control;
    const skips = this.#terms.catchUp === "none" && !control.isPaused;
    const tooLate = skips ? this.#lastOwed(Math.max(plan.since, stored.reported ?? 0), now - MISSED_AFTER) : undefined;
    const predatesLock = stored.plan!.since < this.#job.host.inChargeSince()!;
    // Members without a leader would take turns at replacing each other's pattern.
    const isOutdated = (predatesLock || !this.#isCurrent(stored)) && this.#job.enter().token !== null;
    if (record === stored && tooLate === undefined && !isOutdated) return undefined;
    return {
      record: { ...record, plan, isRestored: undefined, reported: tooLate ?? stored.reported },
      onStored: () => this.#report(stored, record, plan, tooLate ?? 0, control),
    };
  }

  #isCurrent({ plan }: JobRecord): boolean {
    const { firings, jitter } = this.#terms.starts;
    return firings.isOf(plan!) && (plan!.jitter ?? 0) === jitter;
  }

  /**
   * Whether this member's clock is not far ahead of the leader's. A run that it saw soon after its time shows that, also if
   * the leader cannot answer because it is blocked or of an earlier release.
   */
  #agreesWithLeader(stored: JobRecord, dueFor: number): boolean {
    const { store: { known }, host: { clock } } = this.#job;
    const [{ last }, leader] = [stored, this.#job.leader()];
    const seenAt = clock.wall() - (clock.now() - known!.seenAt);
    if (last && last.runner === leader && seenAt - (last.startedAt + (last.duration ?? 0)) <= MOST_AHEAD) return true;
    return dueFor >= ASKS_AFTER && !isRunning(stored) && this.#job.isFollower() &&
      this.#job.shared.news.clocks.agreesWith(leader!);
  }

  /** Reports what a write over `stored` has passed over: its lost run, and the firings up to `until`. */
  #report(stored: JobRecord, record: JobRecord, plan: Plan, until: number, control: Control): void {
    if (record !== stored) this.#reportLoss(record);
    const since = Math.max(plan.since, stored.reported ?? 0);
    const skip = { terms: this.#terms, control, last: stored.last, declaredAt: this.#declaredAt };
    reportSkip(this.#job, [since, until], skip);
  }

  /** Reports a lost run that waits, or is not made up. */
  #reportLoss(record: JobRecord): void {
    const last = record.last!;
    if (last.outcome !== "lost" || last.at === null) return;
    if (this.#attemptAfter(record, last.at) !== undefined) {
      if (this.#attempts.waitsAfterLoss(record)) this.#job.warn("job-waiting", lostTwiceText(record));
      return;
    }
    const attempts = attemptsMade(record);
    const after = `after ${attempts === 1 ? "one attempt" : `${attempts} attempts`}`;
    reportLoss(this.#job, last, this.#terms.rerun ? after : 'since "rerun" is false');
  }

  /** Returns the time that the first owed firing follows. */
  #sinceIn(record: JobRecord | undefined): number {
    const removedAt = record?.isRemoved ? record.removedAt ?? 0 : 0;
    const since = Math.max(
      removedAt,
      this.#job.host.inChargeSince() ?? 0,
      this.#begunUntil(unlessRemoved(record)?.plan),
    );
    return pastPauses(this.#terms.starts.firings, this.#control, since);
  }

  /** A new pattern makes up nothing unless the old one missed a firing. */
  #begunUntil(plan: Plan | null | undefined): number {
    if (!plan) return this.#declaredAt;
    if (this.#terms.starts.firings.isOf(plan)) return plan.since;
    const missed = Firings.of(plan)?.after(plan.since) ?? Infinity;
    return Math.max(plan.since, Math.min(this.#declaredAt, missed - 1));
  }
}
