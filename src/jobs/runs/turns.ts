/**
 * The loop of a job on one member: it follows the record, and does what `nextStep` says once it is this member's turn.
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
import type { AttemptRules } from "../rules/attempts.ts";
import { reportsOf } from "../rules/endings.ts";
import { nextStep } from "../rules/next_step.ts";
import type { Report, RunStep, Situation, Step, WriteStep } from "../rules/step.ts";
import { run } from "./run.ts";
import { logCancel, warnOfSecondLoss } from "./run_log.ts";
import type { Version } from "../records/store.ts";
import { takeoverAfter } from "./takeover.ts";

/** How long a member waits for a leader of the job before it goes on without one, in ms. */
const TIME_TO_ELECT = 2000;
/** How long a leader can leave a run unclaimed before any other member claims it, in ms. */
const TIME_TO_CLAIM = 4000;
/** A follower wakes this many ms after a step is due, which leaves a burst to the leaders. A change of leader wakes it. */
const LEADERS_HEAD_START = 1500;
/** How many ms longer an unlisted member waits before it goes on without the lead. It exceeds the head start. */
const LISTED_GO_FIRST = 3000;
/** The time that a live member gets to withdraw a claim or record an outcome, in ms. It exceeds its longest retry. */
const TIME_TO_RECORD = 5000;
/** A run that is taken over within this many ms of an outage of the store was lost to that outage. */
const AFTER_OUTAGE = 30_000;

/** What differs between `runOnce` and a schedule. */
export interface Agenda {
  readonly rules: AttemptRules;
  /** Aborts the work. */
  readonly signal?: AbortSignal;
  /** How long a member that is hindered lets the others go first, in ms. */
  readonly deference: number;
  /** How many ms longer than usual it waits for a leader, before it goes on without one. */
  readonly leaderGrace?: number;
  /** Reads whatever else `factsFor` needs. */
  prepare(): Promise<void>;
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
  /** The version whose runner was given time after a failure of the store, and since when. */
  #waited: { readonly base: Version; readonly since: number } | undefined;
  /** The version whose next step was left to the listed members, and since when. */
  #yielded: { readonly base: Version; readonly since: number } | undefined;
  /** A change whose write has failed, and may be stored all the same. */
  #unanswered: { readonly text: string; onStored(): void } | undefined;

  constructor(job: Job, agenda: Agenda) {
    this.#job = job;
    this.#agenda = agenda;
  }

  /** Returns the record, after a read if one is due. Rejects when the job ends, or with a JobError. */
  async look(): Promise<Version> {
    const { store, signal, host: { clock } } = this.#job;
    // A member that hears of the record makes no call that would show that its failures are long past.
    this.#job.calls.review();
    if (store.known !== this.#plannedFor && !store.isDoubtful) this.#planRead();
    if (store.isDoubtful || clock.now() >= this.#readsAt) {
      const { text } = await store.read(signal);
      const unanswered = this.#unanswered;
      this.#unanswered = undefined;
      if (text === unanswered?.text) unanswered?.onStored();
      this.#planRead();
    }
    await this.#agenda.prepare();
    return store.known!;
  }

  /** Does the next step after `base`, which `look` has just returned, or waits until that may be possible. */
  async take(base: Version): Promise<void> {
    const job = this.#job;
    const { clock, settings: { interval, timeout } } = job.host;
    if (job.isEnding()) return await sleep(timeout, job.signal, clock);
    const handle = job.stand();
    const untilWoken = job.alarm();
    if (job.store.isDoubtful || job.store.known !== base) return;
    const situation = this.#situationAt(base);
    const step = nextStep(situation);
    this.#agenda.review(step, situation);
    const token = handle.work.opensIn() === 0 ? handle.token : null;
    let wait = step.kind === "wait"
      ? step.ms - (clock.wall() - situation.now)
      : this.#untilTurn(base, step, situation, token !== null);
    if (step.kind !== "wait") {
      if (wait <= 0) return await this.#perform(base, step, situation, token);
      // No event says that `settle` has passed, that a hand-over was called off, or that a lease came back in time.
      if (token === null && handle.known?.id === job.host.settings.id) wait = Math.min(wait, interval);
      // The leader must notice soon when a run under a lease in the record ends.
      if (token !== null) this.#readsAt = Math.min(this.#readsAt, base.readAt + timeout);
    } else if (job.isFollower()) wait += LEADERS_HEAD_START;
    await untilWoken(Math.max(1, Math.min(wait, this.#readsAt - clock.now(), LONGEST_SLEEP)));
  }

  #situationAt({ record, seenAt }: Version): Situation {
    const { calls, host: { clock } } = this.#job;
    const now = clock.wall();
    return {
      record,
      rules: this.#agenda.rules,
      now,
      age: clock.now() - seenAt,
      isLeader: this.#job.enter().token !== null,
      wasStoreAway: clock.now() - calls.awayAt < AFTER_OUTAGE,
      ...this.#agenda.factsFor(record, now),
    };
  }

  /** Returns the ms until this member may take a step that is due. */
  #untilTurn(base: Version, step: RunStep | WriteStep, situation: Situation, isLeader: boolean): number {
    const untilLeaseEnds = takeoverAfter(base.record, isLeader) - situation.age;
    const wait = Math.max(
      untilLeaseEnds > 0 ? untilLeaseEnds : this.#untilRunnerHadTime(base),
      this.#untilOthersHadTime(Math.min(situation.age, step.kind === "run" ? step.lateBy : Infinity)),
      isLeader ? 0 : this.#untilLeaderHadTime(base, this.#agenda.dueFor(step, situation)),
    );
    return wait > 0 || isLeader ? wait : this.#untilListedHadTime(base);
  }

  /** An unlisted member lets the listed ones go first, unless they have left the last run to it. They may lack the job. */
  #untilListedHadTime(base: Version): number {
    const { clock, settings: { id }, isBesideListed } = this.#job.host;
    if (!isBesideListed() || base.record?.last?.runner === id) return 0;
    if (this.#yielded === undefined || this.#yielded.base.text !== base.text) {
      this.#yielded = { base, since: clock.now() };
    }
    return this.#yielded.since + LISTED_GO_FIRST - clock.now();
  }

  /** A hindered member lets the others go first. A leader does too, because those beyond its reach may be better off. */
  #untilOthersHadTime(lateBy: number): number {
    return this.#job.hasObstacle ? this.#job.host.waits.respite(this.#agenda.deference) - lateBy : 0;
  }

  /**
   * A live member may have lost the lead only because the store was away, and have begun no work or finished it. It may
   * also remember a later run than the member that has restored the record.
   */
  #untilRunnerHadTime(base: Version): number {
    const { calls: { trouble }, host: { clock, roster, settings: { id } } } = this.#job;
    const [{ record, seenAt }, now] = [base, clock.now()];
    if (
      isRunning(record) && trouble !== undefined && now - trouble.at < TIME_TO_RECORD && this.#waited?.base !== base
    ) {
      // It counts from the store's return, and only once, or a store that keeps failing would prevent a takeover.
      this.#waited = { base, since: now };
    }
    if (this.#waited?.base === base) return this.#waited.since + TIME_TO_RECORD - now;
    const mayKnowMore = record?.isRestored
      ? record.last?.runner !== id
      : isRunning(record) && !this.#agenda.rules.rerun && roster.has(record!.last!.runner);
    return mayKnowMore ? seenAt + TIME_TO_RECORD - now : 0;
  }

  /** Returns the ms until this member may act without the lead. */
  #untilLeaderHadTime({ record, seenAt, readAt }: Version, dueFor: number | undefined): number {
    const job = this.#job;
    const { clock, settle, mayBypass } = job.host;
    if (!mayBypass()) return Infinity;
    // Only a read shows that the leader has left the run unclaimed, and not if the store may have lost its claim.
    const isUnclear = dueFor === undefined || record === undefined || record.isRestored;
    const unclaimedFor = isUnclear ? 0 : readAt - Math.max(seenAt, clock.now() - dueFor);
    const grace = this.#agenda.leaderGrace ?? 0;
    const untilLeaderless = TIME_TO_ELECT + grace - (job.vacancy() ?? -Infinity);
    return unclaimedFor >= TIME_TO_CLAIM + settle + grace ? 0 : untilLeaderless;
  }

  async #perform(base: Version, step: RunStep | WriteStep, situation: Situation, token: number | null): Promise<void> {
    const [job, agenda] = [this.#job, this.#agenda];
    const { store, calls, signal, host: { clock, settings: { timeout } } } = job;
    const { trouble } = calls;
    const onStored = (): void => this.#report(step.reports, situation);
    if (step.kind === "run") {
      const record = await run(job, base, {
        cause: step.cause,
        attempt: step.attempt,
        rules: agenda.rules,
        before: step.record,
        signal: agenda.signal,
        onBegin(): void {
          onStored();
          agenda.onBegin(step);
        },
        work: (context) => agenda.work(context, step.attempt.at),
        onError: (error) => agenda.onError(error, step.attempt.at),
      }, token);
      if (record !== undefined) {
        this.#ranAt = clock.now();
        this.#report(reportsOf(lastFiring(record)!, agenda.rules), situation);
        agenda.afterRun(record);
      }
      if (!job.isEnding()) job.enter().relocateIfAsked();
    } else if (await store.propose(base, step.record, signal)) {
      job.onStored?.();
      onStored();
    } else if (store.known === base) this.#unanswered = { text: formatJob(step.record), onStored };
    this.#planRead();
    // A store that refuses writes answers at once, and must not be asked in a tight loop.
    if (store.isDoubtful && calls.trouble !== trouble) await sleep(timeout, signal, clock);
  }

  #report(reports: readonly Report[], situation: Situation): void {
    for (const report of reports) {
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
