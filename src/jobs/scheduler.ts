/**
 * Runs a schedule's firings while this member leads its election, and follows its record otherwise.
 *
 * @module
 */

import { describe, JobError } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import { Firings } from "./firings.ts";
import type { Job } from "./job.ts";
import { MISSED_AFTER, scheduleStatus } from "./listing.ts";
import { pause } from "./pause.ts";
import type { JobRecord, Plan } from "./record.ts";
import { JOB_ATTEMPTS, run, type Task, withoutRun } from "./run.ts";
import type { JobStatus } from "./status.ts";
import type { Version } from "./store.ts";
import type { JobContext, Tenure } from "./tenure.ts";

/** The shortest and the longest time between two looks at the record, in ms. The wall clock may be set meanwhile. */
const RECORD_LOOK = { soonest: 5000, latest: 600_000, overdue: 55_000 } as const;
/** How often the missed firings are counted while they are made up, in ms. */
const RECOUNT = 60_000;

/** A schedule's validated arguments. */
export interface ScheduleTerms {
  readonly firings: Firings;
  readonly catchUp: "none" | "last" | "all";
  readonly rerun: boolean;
  work(context: JobContext & { readonly at: Date }): unknown;
  onError(error: unknown, at: Date): void;
}

/** One member's part in a schedule. Times are in ms since the Unix epoch. */
export class Scheduler {
  readonly #job: Job;
  readonly #terms: ScheduleTerms;
  readonly #declaredAt: number;
  /** Earlier firings are too many to make up, as of `countedAt`. */
  #backlog = { since: 0, countedAt: -Infinity };
  /** The last warning about the record, which is not repeated. */
  #warning: string | undefined;

  constructor(job: Job, terms: ScheduleTerms) {
    this.#job = job;
    this.#terms = terms;
    this.#declaredAt = job.host.clock.wall();
    void this.#repeat(() => job.lead((tenure, base) => this.#takeTurn(tenure, base)));
    void this.#repeat(() => this.#follow());
  }

  status(): JobStatus {
    const { name, store: { known }, host: { clock } } = this.#job;
    const times = { since: this.#sinceIn(known?.record), now: clock.wall() };
    return scheduleStatus(name, known?.record, this.#terms.firings, times);
  }

  /** Calls `act` until the job ends. It returns the ms until the next call. */
  async #repeat(act: () => Promise<number | undefined>): Promise<void> {
    const job = this.#job;
    while (!job.isEnding()) {
      const sleep = job.alarm();
      try {
        const wait = await act() ?? 0;
        if (wait > 0) await sleep(Math.min(wait, RECORD_LOOK.latest));
      } catch (error) {
        if (job.isEnding()) return;
        this.#warn(`The job ${describe(job.name)} cannot run: ${Object(error).message}`);
        await pause(job.host.clock, RECORD_LOOK.soonest, job.signal);
      }
    }
  }

  /** Keeps the status fresh. */
  async #follow(): Promise<number> {
    const { store, signal, host: { clock } } = this.#job;
    const { record } = await store.read(signal);
    const untilNext = this.#terms.firings.after(this.#sinceIn(record)) - clock.wall();
    if (record?.last?.outcome === "running") return RECORD_LOOK.soonest;
    return RECORD_LOOK.soonest + (untilNext >= 0 ? untilNext : Math.min(-untilNext / 10, RECORD_LOOK.overdue));
  }

  /** Does the next thing that is due, and returns the ms until there may be another. */
  async #takeTurn(tenure: Tenure, base: Version): Promise<number> {
    const job = this.#job;
    const { firings, work, onError } = this.#terms;
    if (base.record?.plan === null) throw new JobError("runOnce has recorded that name");
    const record = base.record && withoutRun(base.record);
    const [since, now] = [this.#sinceIn(record), job.host.clock.wall()];
    const due = this.#rerunIn(record) ?? this.#firingAfter(since, now);
    const plan: Plan = { pattern: firings.pattern, timezone: firings.timezone, since: Math.max(since, due?.at ?? 0) };
    if (tenure.remaining() <= 0) return job.host.settings.timeout;
    if (due !== undefined) {
      const at = (): Date => new Date(due.at);
      const task: Task = {
        ...due,
        plan,
        work: (context) => work({ ...context, at: at() }),
        onError: (error) => onError(error, at()),
      };
      if (await run(job, tenure, base, task) === undefined) return job.host.settings.timeout;
      this.#warning = undefined;
      return 0;
    }
    if (record === undefined || record !== base.record || !firings.isOf(record.plan!)) {
      const stored = await job.store.propose(base, { last: null, failures: 0, ...record, plan }, tenure.signal);
      if (stored === undefined) return job.host.settings.timeout;
    }
    if (since - now > MISSED_AFTER) {
      this.#warn(
        `The job ${describe(job.name)} waits, because its record already has the time ${
          new Date(since).toISOString()
        }. ` +
          "A member's clock is wrong, or was",
      );
    }
    return Math.max(1, firings.after(Math.max(since, now)) - job.host.clock.wall());
  }

  /** Returns the time after which no firing has begun. A new pattern makes up nothing unless the old one missed a firing. */
  #sinceIn(record: JobRecord | undefined): number {
    const { plan } = record ?? {};
    if (!plan) return this.#declaredAt;
    if (this.#terms.firings.isOf(plan)) return plan.since;
    const missed = Firings.of(plan)?.after(plan.since) ?? Infinity;
    return Math.max(plan.since, Math.min(this.#declaredAt, missed - 1));
  }

  #rerunIn(record: JobRecord | undefined): { at: number; attempt: number } | undefined {
    const { at = null, attempt = 0, outcome } = record?.last ?? {};
    if (!this.#terms.rerun || outcome !== "lost" || attempt >= JOB_ATTEMPTS || at === null) return undefined;
    return { at, attempt: attempt + 1 };
  }

  #firingAfter(since: number, now: number): { at: number; attempt: number } | undefined {
    const { firings, catchUp } = this.#terms;
    const at = catchUp === "all"
      ? firings.after(this.#backlogAfter(since, now))
      : firings.last(catchUp === "last" ? since : Math.max(since, now - MISSED_AFTER), now);
    return at === undefined || at > now ? undefined : { at, attempt: 1 };
  }

  #backlogAfter(since: number, now: number): number {
    if (Math.abs(now - this.#backlog.countedAt) >= RECOUNT) {
      const limit = this.#terms.firings.limit(since, now, LIMITS.missedFirings);
      this.#backlog = { since: limit > since ? limit : 0, countedAt: now };
      if (limit > since) {
        this.#warn(`The job ${describe(this.#job.name)} makes up only its last ${LIMITS.missedFirings} missed firings`);
      }
    }
    return Math.max(since, this.#backlog.since);
  }

  #warn(text: string): void {
    if (text !== this.#warning) this.#job.host.warn(this.#warning = text);
  }
}
