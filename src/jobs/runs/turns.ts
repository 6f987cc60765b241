/**
 * The loop of a job on one member: it follows the record, and does what is due once it is this member's turn.
 *
 * Any member can claim a job, because the swap decides. The election spares the others from trying, and lets the winner
 * take over from a dead runner at once.
 *
 * @module
 */

import type { Job } from "./job.ts";
import { sleep } from "../../base/waits.ts";
import { LONGEST_SLEEP } from "../schedules/firings.ts";
import { formatJob, isRunning, type JobRecord } from "../records/record.ts";
import { run, type Task } from "./run.ts";
import type { Version } from "../records/store.ts";
import { takeoverAfter } from "./takeover.ts";

/** How long a member waits for a leader of the job before it goes on without one, in ms. */
const VACANCY_WAIT = 2000;
/** How long a leader can leave a run unclaimed before any other member claims it, in ms. */
const LEADER_WAIT = 4000;
/** A follower wakes this many ms after a step is due, which leaves a burst to the leaders. A change of leader wakes it. */
const FOLLOWER_LAG = 1500;
/** The time that a live member gets to withdraw a claim or record an outcome, in ms. It exceeds its longest retry. */
const RUNNER_WAIT = 5000;

/** A run that is due, or a change of the record that needs none. */
export type Step =
  & ({ readonly task: Task } | { readonly record: JobRecord; onStored?(): void })
  & {
    /** The ms since it became due, if that was after the record's last change. */
    readonly lateBy?: number;
    /** The ms for which the leader has had reason to act. Without this, a follower leaves the step to the leader. */
    readonly dueFor?: number;
  };

/** What differs between `runOnce` and a schedule. */
export interface Agenda {
  /** Whether a run that counts as lost is never made up. */
  readonly isLossFinal: boolean;
  /** How long a member that is hindered lets the others go first, in ms. */
  readonly deference: number;
  /** How many ms longer than usual it waits for a leader, before it goes on without one. */
  readonly leaderGrace?: number;
  /** Reads whatever else `stepAfter` needs. */
  prepare?(): Promise<void>;
  /** Returns what to do once a run in the record counts as lost, or the ms until there may be something. */
  stepAfter(record: JobRecord | undefined): Step | number;
  /** Returns the ms from a read or write of this record to the next read. This member's last run ended `ranAgo` ms ago. */
  readsIn(record: JobRecord | undefined, ranAgo: number): number;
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
  /** A change whose write has failed, and may be stored all the same. */
  #unanswered: { readonly text: string; onStored?(): void } | undefined;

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
      if (text === unanswered?.text) unanswered?.onStored?.();
      this.#planRead();
    }
    await this.#agenda.prepare?.();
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
    const step = this.#agenda.stepAfter(base.record);
    const token = handle.work.opensIn() === 0 ? handle.token : null;
    let wait = typeof step === "number" ? step : this.#untilTurn(base, step, token !== null);
    if (typeof step !== "number") {
      if (wait <= 0) return await this.#perform(base, step, token);
      // No event says that `settle` has passed, that a hand-over was called off, or that a lease came back in time.
      if (token === null && handle.known?.id === job.host.settings.id) wait = Math.min(wait, interval);
      // The leader must notice soon when a run under a lease in the record ends.
      if (token !== null) this.#readsAt = Math.min(this.#readsAt, base.readAt + timeout);
    } else if (job.isFollower()) wait += FOLLOWER_LAG;
    await untilWoken(Math.max(1, Math.min(wait, this.#readsAt - clock.now(), LONGEST_SLEEP)));
  }

  #untilTurn(base: Version, step: Step, isLeader: boolean): number {
    const age = this.#job.host.clock.now() - base.seenAt;
    const stands = takeoverAfter(base.record, isLeader) - age;
    const takeover = stands > 0 ? stands : this.#untilRunnerHadTime(base);
    // A leader defers too, because members that it cannot reach may be better off.
    const respite = this.#job.host.waits.respite(this.#agenda.deference);
    const deference = this.#job.hasObstacle ? respite - Math.min(age, step.lateBy ?? Infinity) : 0;
    return Math.max(takeover, deference, isLeader ? 0 : this.#untilBypass(base, step));
  }

  /**
   * A live member may have lost the lead only because the store was away, and have begun no work or finished it. It may
   * also remember a later run than the member that has restored the record.
   */
  #untilRunnerHadTime(base: Version): number {
    const { calls: { trouble }, host: { clock, roster, settings: { id } } } = this.#job;
    const [{ record, seenAt }, now] = [base, clock.now()];
    if (isRunning(record) && trouble !== undefined && now - trouble.at < RUNNER_WAIT && this.#waited?.base !== base) {
      // It counts from the store's return, and only once, or a store that keeps failing would prevent a takeover.
      this.#waited = { base, since: now };
    }
    if (this.#waited?.base === base) return this.#waited.since + RUNNER_WAIT - now;
    const mayKnowMore = record?.isRestored
      ? record.last?.runner !== id
      : isRunning(record) && this.#agenda.isLossFinal && roster.has(record!.last!.runner);
    return mayKnowMore ? seenAt + RUNNER_WAIT - now : 0;
  }

  /** Returns the ms until this member may act without the lead. */
  #untilBypass({ record, seenAt, readAt }: Version, { dueFor }: Step): number {
    const job = this.#job;
    const { clock, settle, mayBypass } = job.host;
    if (!mayBypass()) return Infinity;
    // Only a read shows that the leader has left the run unclaimed, and not if the store may have lost its claim.
    const isUnclear = dueFor === undefined || record === undefined || record.isRestored;
    const unclaimedFor = isUnclear ? 0 : readAt - Math.max(seenAt, clock.now() - dueFor);
    const grace = this.#agenda.leaderGrace ?? 0;
    const untilLeaderless = VACANCY_WAIT + grace - (job.vacancy() ?? -Infinity);
    return unclaimedFor >= LEADER_WAIT + settle + grace ? 0 : untilLeaderless;
  }

  async #perform(base: Version, step: Step, token: number | null): Promise<void> {
    const job = this.#job;
    const { store, calls, signal, host: { clock, settings: { timeout } } } = job;
    const { trouble } = calls;
    if ("task" in step) {
      const record = await run(job, base, step.task, token);
      if (record !== undefined) {
        this.#ranAt = clock.now();
        this.#agenda.afterRun(record);
      }
      if (!job.isEnding()) job.enter().relocateIfAsked();
    } else if (await store.propose(base, step.record, signal)) {
      job.onStored?.();
      step.onStored?.();
    } else if (store.known === base) this.#unanswered = { text: formatJob(step.record), onStored: step.onStored };
    this.#planRead();
    // A store that refuses writes answers at once, and must not be asked in a tight loop.
    if (store.isDoubtful && calls.trouble !== trouble) await sleep(timeout, signal, clock);
  }

  #planRead(): void {
    const { store, host: { clock } } = this.#job;
    this.#plannedFor = store.known;
    this.#readsAt = clock.now() + this.#agenda.readsIn(store.known!.record, clock.now() - this.#ranAt);
  }
}
