/**
 * The loop of a job on one member: it follows the record, and does what `nextStep` says when `nextTurn` allows it.
 *
 * Any member can claim a job, because the swap decides. The election spares the others from trying, and lets the winner
 * take over from a dead runner at once.
 *
 * @module
 */

import type { Job } from "./job.ts";
import { sleep } from "../../base/waits.ts";
import { LONGEST_SLEEP } from "../rules/firings.ts";
import { formatJob, isRunning, type JobRecord } from "../records/record.ts";
import type { JobContext } from "../context.ts";
import { lastFiring } from "../records/firing.ts";
import type { Attempt, AttemptRules } from "../rules/attempts.ts";
import { reportsOf } from "../rules/endings.ts";
import { nextStep } from "../rules/next_step.ts";
import { nextTurn, type TurnFacts, type WaitStarts } from "../rules/next_turn.ts";
import type { Report, RunStep, Situation, Step, WriteStep } from "../rules/step.ts";
import { run } from "./run.ts";
import { logCancel, warnOfSecondLoss } from "./run_log.ts";
import type { Version } from "../records/store.ts";
import { UnconfirmedEndings } from "./unconfirmed.ts";

/** A follower wakes this many ms after a step is due, which leaves a burst to the leaders. A change of leader wakes it. */
const LEADERS_HEAD_START = 1500;
/** A run that is taken over within this many ms of an outage of the store was lost to that outage. */
const AFTER_OUTAGE = 30_000;

/** What differs between `runOnce` and a schedule. */
export interface Agenda {
  readonly rules: AttemptRules;
  /** Aborts the work. */
  readonly signal?: AbortSignal;
  /** How long a member that is hindered lets the others go first, in ms. */
  readonly yieldTime: number;
  /** How many ms longer than usual it waits for a leader, before it goes on without one. */
  readonly leaderGrace?: number;
  /** Reads whatever else `factsFor` needs. */
  prepare(): Promise<void> | undefined;
  /** Returns its part of the situation. */
  factsFor(record: JobRecord | undefined, now: number): Pick<Situation, "control" | "calendar" | "isNewCall">;
  /** Called with each step, whichever member takes it. */
  review(step: Step, situation: Situation): void;
  /** Returns the ms for which the leader has had reason to take a step. Without that, a follower leaves it to the leader. */
  dueFor(step: RunStep | WriteStep, situation: Situation): number | undefined;
  /** Returns the ms from a read or write of this record to the next read. This member's last run ended `ranAgo` ms ago. */
  readsIn(record: JobRecord | undefined, ranAgo: number): number;
  report?(report: Report, situation: Situation): void;
  /** Called once this member's claim is stored. */
  onBegin(step: RunStep): void;
  work(context: JobContext, at: number | null): unknown;
  /** Returns whether the application has been told. */
  onError(error: unknown, at: number | null): boolean;
  /** Called once the outcome of a run on this member is stored. */
  afterRun(record: JobRecord): void;
}

/** One member's turns at one job. */
export class Turns {
  readonly #job: Job;
  readonly #agenda: Agenda;
  /** When the record is read next, in monotonic ms. */
  #readsAt = -Infinity;
  /** The version from which that time was computed. */
  #plannedFor: Version | undefined;
  /** When this member's last run ended, in monotonic ms. */
  #ranAt = -Infinity;
  /** What `nextTurn` has to remember. */
  #waitStarts: WaitStarts = {};
  /** A change whose write has failed, and may be stored all the same. */
  #unanswered: { readonly text: string; onStored(): void } | undefined;
  /** Created at the first write that may have given a firing up unseen. */
  #unconfirmed: UnconfirmedEndings | undefined;

  constructor(job: Job, agenda: Agenda) {
    this.#job = job;
    this.#agenda = agenda;
  }

  /** Returns the record, after a read if one is due. Rejects when the job ends, or with a JobError. */
  async look(): Promise<Version> {
    const { store, signal, host: { clock } } = this.#job;
    // A member that hears of the record makes no call that would show that its failures are long past.
    this.#job.health.review();
    if (store.known !== this.#plannedFor && !store.needsRead) this.#planRead();
    if (store.needsRead || clock.now() >= this.#readsAt) {
      const { text } = await store.read(signal);
      const unanswered = this.#unanswered;
      this.#unanswered = undefined;
      if (text === unanswered?.text) unanswered?.onStored();
      this.#planRead();
    }
    const prepared = this.#agenda.prepare();
    if (prepared !== undefined) await prepared;
    return store.known!;
  }

  /**
   * Does the next step after `base`, which `look` has just returned, or waits until that may be possible. It is not
   * `async`, because each of thousands of sleeping jobs would then keep its last situation in memory.
   */
  take(base: Version): Promise<void> | undefined {
    const job = this.#job;
    const { clock, settings: { interval, timeout } } = job.host;
    if (job.isEnding()) return sleep(timeout, job.signal, clock);
    const handle = job.stand();
    const untilWoken = job.alarm();
    if (job.store.needsRead || job.store.known !== base) return undefined;
    const situation = this.#situationAt(base);
    const step = nextStep(situation);
    this.#agenda.review(step, situation);
    if (this.#unconfirmed !== undefined) this.#report(this.#unconfirmed.take(base), situation);
    const token = handle.work.opensIn() === 0 ? handle.token : null;
    let wait: number;
    if (step.kind === "wait") {
      wait = step.ms - (clock.wall() - situation.now) + (job.isFollower() ? LEADERS_HEAD_START : 0);
    } else {
      const turn = nextTurn(this.#turnFacts(base, step, situation, token !== null), this.#waitStarts);
      if (turn === "now") return this.#perform(base, step, situation, token);
      this.#waitStarts = turn.starts;
      wait = turn.ms;
      // No event says that `settle` has passed, that a hand-over was called off, or that a lease came back in time.
      if (token === null && handle.known?.id === job.host.settings.id) wait = Math.min(wait, interval);
      // The leader must notice soon when a run under a lease in the record ends.
      if (token !== null) this.#readsAt = Math.min(this.#readsAt, base.readAt + timeout);
    }
    return untilWoken(Math.max(1, Math.min(wait, this.#readsAt - clock.now(), LONGEST_SLEEP)));
  }

  #situationAt({ record, seenAt }: Version): Situation {
    const { health, host: { clock } } = this.#job;
    const now = clock.wall();
    return {
      record,
      rules: this.#agenda.rules,
      now,
      age: clock.now() - seenAt,
      isLeader: this.#job.enter().token !== null,
      wasStoreAway: clock.now() - health.awayAt < AFTER_OUTAGE,
      ...this.#agenda.factsFor(record, now),
    };
  }

  #turnFacts(base: Version, step: RunStep | WriteStep, situation: Situation, isLeader: boolean): TurnFacts {
    const [job, agenda] = [this.#job, this.#agenda];
    const { clock, roster, settings: { id }, waits } = job.host;
    const runner = base.record?.last?.runner;
    return {
      id,
      now: clock.now(),
      base,
      age: situation.age,
      lateBy: step.kind === "run" ? step.lateBy : Infinity,
      rerun: agenda.rules.rerun,
      isRunnerAlive: runner !== undefined && roster.has(runner),
      storeFailedAt: job.health.trouble?.at,
      yieldTime: job.hasObstacle ? waits.failureDelay(agenda.yieldTime) : undefined,
      role: isLeader ? "leader" : this.#roleWithoutLead(step, situation),
    };
  }

  #roleWithoutLead(step: RunStep | WriteStep, situation: Situation): TurnFacts["role"] {
    const [job, agenda] = [this.#job, this.#agenda];
    const dueFor = agenda.dueFor(step, situation);
    if (!job.host.mayBypass()) return "needs lead";
    return {
      dueFor,
      vacantFor: job.vacancy(),
      settle: job.host.settle,
      leaderGrace: agenda.leaderGrace ?? 0,
      isBesideListed: job.host.isBesideListed(),
    };
  }

  async #perform(base: Version, step: RunStep | WriteStep, situation: Situation, token: number | null): Promise<void> {
    const [job, agenda] = [this.#job, this.#agenda];
    const { store, health, signal, host: { clock, settings: { timeout } } } = job;
    const { trouble, failures } = health;
    const onStored = (): void => this.#report(step.reports, situation);
    if (step.kind === "run") {
      let hasBegun = false;
      const record = await run(job, base, {
        cause: step.cause,
        attempt: step.attempt,
        rules: agenda.rules,
        before: step.record,
        signal: agenda.signal,
        onBegin(): void {
          hasBegun = true;
          onStored();
          agenda.onBegin(step);
        },
        onReplaced: (outcome) => {
          if (health.failures > failures) this.#keep(reportsOf(lastFiring(outcome)!, agenda.rules));
        },
        work: (context) => agenda.work(context, step.attempt.at),
        onError: (error) => agenda.onError(error, step.attempt.at),
      }, token);
      if (record !== undefined) {
        this.#ranAt = clock.now();
        this.#report(reportsOf(lastFiring(record)!, agenda.rules), situation);
        agenda.afterRun(record);
      } else if (!hasBegun && (health.failures > failures || this.#showsOwnClaim())) {
        // The claim is withdrawn at the next read, unless another member has replaced it by then.
        this.#keep(step.reports, step.attempt);
      }
      if (!job.isEnding()) job.enter().relocateIfAsked();
    } else if (await store.propose(base, step.record, signal)) {
      job.onStored?.();
      onStored();
    } else {
      if (store.known === base) this.#unanswered = { text: formatJob(step.record), onStored };
      if (health.failures > failures) this.#keep(step.reports);
    }
    this.#planRead();
    // A store that refuses writes answers at once, and must not be asked in a tight loop.
    if (store.needsRead && health.trouble !== trouble) await sleep(timeout, signal, clock);
  }

  #showsOwnClaim(): boolean {
    const { record } = this.#job.store.known!;
    return isRunning(record) && record!.last!.runner === this.#job.host.settings.id;
  }

  /** Keeps the reports of a write that may be stored, although this member has not seen that. */
  #keep(reports: readonly Report[], claim?: Attempt): void {
    const { clock, settings: { id } } = this.#job.host;
    (this.#unconfirmed ??= new UnconfirmedEndings(id)).add({ reports, claim, failedAt: clock.now() });
  }

  #report(reports: readonly Report[], situation: Situation): void {
    for (const report of reports) {
      if (report.kind === "given up") this.#unconfirmed?.delete(report.firing.run);
      if (report.kind === "second loss") warnOfSecondLoss(this.#job, report.firing.run);
      else if (report.kind === "cancelled") logCancel(this.#job, report.firing.run);
      else this.#agenda.report?.(report, situation);
    }
  }

  #planRead(): void {
    const { store, host: { clock } } = this.#job;
    this.#plannedFor = store.known;
    this.#readsAt = clock.now() + this.#agenda.readsIn(store.known!.record, clock.now() - this.#ranAt);
  }
}
