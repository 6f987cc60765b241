/**
 * Decides whether a `runOnce` needs another attempt.
 *
 * @module
 */

import { describe, JobError } from "../../base/errors.ts";
import { DEFAULTS } from "../../base/limits.ts";
import { endsWithin } from "../../base/waits.ts";
import { Attempts, FIRST_ATTEMPT, lostTwiceText, NO_ATTEMPT_LEFT } from "./attempts.ts";
import type { JobContext } from "../context.ts";
import type { Job } from "./job.ts";
import { StoreCalls } from "../records/calls.ts";
import { CommandStore, runIdOf } from "../records/commands.ts";
import { attemptsMade, isRunning, type JobRecord, MISSED_AFTER, unlessRemoved, withoutRun } from "../records/record.ts";
import type { Version } from "../records/store.ts";
import { type Agenda, type Step, Turns } from "./turns.ts";

/** A wait that is worth a warning, in ms. */
const LONG_WAIT = 60_000;
/** Time for the short outage after a crash, and for the election that follows it, in ms. */
const RECOVERY_WAIT = DEFAULTS.shortOutage + 5000;

/** One call of `runOnce` on one member. */
export class Once implements Agenda {
  readonly isLossFinal = false;
  readonly deference: number;
  readonly leaderGrace: number;
  readonly #job: Job;
  readonly #work: (context: JobContext) => unknown;
  readonly #cancel: AbortSignal | undefined;
  /** The last run of a failure from before this call, which does not count against it. */
  #earlier: string | undefined;
  readonly #attempts: Attempts;
  readonly #calledAt: number;
  #cause: unknown;
  #hasWarned = false;
  #cancelledRun: string | undefined;

  constructor(job: Job, work: (context: JobContext) => unknown, cancel: AbortSignal | undefined) {
    this.#job = job;
    this.#work = work;
    this.#cancel = cancel;
    this.#calledAt = job.host.clock.now();
    const { interval, timeout, stallTimeout } = job.host.settings;
    this.deference = interval;
    // Only a lead outlasts a long block, because a lease in the record is renewed on this thread.
    const mayBlock = stallTimeout > Math.max(DEFAULTS.stallTimeout, 2 * timeout);
    this.leaderGrace = mayBlock ? RECOVERY_WAIT : 0;
    this.#attempts = new Attempts(job.terms, "once");
  }

  async untilSettled(): Promise<void> {
    const job = this.#job;
    const turns = new Turns(job, this);
    let version = await turns.look();
    if (this.#isExhausted(version.record)) this.#earlier = lastRunIn(version.record);
    while (!this.#hasSucceeded(version.record)) {
      this.#reviewWait(version);
      await turns.take(version);
      // A runner that closes knows the outcome, but can no longer read.
      if (this.#hasSucceeded(job.store.known!.record)) return;
      job.signal.throwIfAborted();
      version = await turns.look();
    }
  }

  /** Looks for a cancel that the last runner did not learn of. */
  async prepare(): Promise<void> {
    const { host, name, terms, signal, store } = this.#job;
    const { record } = store.known!;
    if (record === undefined || !this.#attempts.after(withoutRun(record))) return;
    if (this.#job.isFollower() && isRunning(record)) return;
    const commands = new CommandStore(new StoreCalls(host, terms.store), host.settings.cluster);
    const read = commands.read(signal).then((latest) => commands.controlOf(name, latest, signal))
      .then(({ cancelled }) => void (this.#cancelledRun = cancelled), () => {});
    // Commands that cannot be read must not hold up a migration.
    await endsWithin(read, host.settings.timeout, host.clock);
  }

  readsIn(): number {
    return this.#job.host.settings.timeout;
  }

  stepAfter(stored: JobRecord | undefined): Step | number {
    const job = this.#job;
    const record = stored?.last && lastRunIn(stored) !== this.#earlier ? withoutRun(stored) : undefined;
    const next = record === undefined ? FIRST_ATTEMPT : this.#attempts.after(record);
    if (next === undefined) return { record: record!, dueFor: Infinity };
    if (record !== undefined && runIdOf(record.last!) === this.#cancelledRun) {
      return {
        record: { ...record, ...record.last!.outcome === "lost" && NO_ATTEMPT_LEFT, thrown: 0 },
        dueFor: Infinity,
      };
    }
    const waiting = this.#attempts.waitAfterCrash(stored);
    if (waiting) {
      return {
        record: waiting,
        dueFor: Infinity,
        onStored: () => job.warn("job-waiting", lostTwiceText(waiting)),
      };
    }
    const lateBy = this.#attempts.lateBy(record, job.store.known!.seenAt);
    if (lateBy < 0) return -lateBy;
    // The member that took the job over may be unable to run it at all.
    if (lateBy > MISSED_AFTER) job.setObstacle(this, false);
    const onError = (error: unknown): boolean => {
      this.#cause = error;
      return false;
    };
    const onBegin = (): void => this.#cause = undefined;
    const [work, signal] = [this.#work, this.#cancel];
    const attemptText = this.#attempts.describe(next);
    return {
      task: { ...next, plan: null, at: null, attemptText, signal, onBegin, work, onError },
      lateBy,
      dueFor: lateBy,
    };
  }

  afterRun(record: JobRecord): void {
    if (this.#attempts.waitsAfterLoss(record)) this.#job.warn("job-waiting", lostTwiceText(record));
    // The cause may lie in this member, so the next attempt goes to another if there is one.
    if (record.last!.outcome === "failed") this.#job.setObstacle(this, true);
  }

  #isExhausted(record: JobRecord | undefined): boolean {
    const outcome = record?.last?.outcome;
    return (outcome === "failed" || outcome === "lost") && this.#attempts.after(record!) === undefined;
  }

  /** Warns once if this call has waited for long, for a run or for a member that begins one. */
  #reviewWait({ record }: Version): void {
    const job = this.#job;
    const { clock, whyNobody, isCutOff } = job.host;
    if (this.#hasWarned || job.isEnding() || clock.now() - this.#calledAt < LONG_WAIT) return;
    const isLed = job.enter().leader() !== null || record?.lease !== undefined;
    if (isLed && !isRunning(record)) return;
    this.#hasWarned = true;
    const waited = `has waited for ${LONG_WAIT / 1000} s`;
    if (isLed) return job.warn("job-waiting", `${waited}, and is still running on ${describe(record!.last!.runner)}`);
    const why = whyNobody() ?? "It needs an eligible member that declares it and reaches the voters";
    const advice = isCutOff() ? " This job cannot run here before those voters have stopped." : "";
    job.warn("job-waiting", `${waited}, and this member knows of none that runs it.${advice} ${why}`);
  }

  /** Throws if the job cannot succeed. */
  #hasSucceeded(record: JobRecord | undefined): boolean {
    const { plan = null, last } = unlessRemoved(record) ?? {};
    const name = describe(this.#job.name);
    if (plan !== null) throw new JobError(`Cannot run the job ${name} once: a schedule has recorded that name`);
    if (this.#isExhausted(record) && lastRunIn(record) !== this.#earlier) {
      const options = this.#cause === undefined ? undefined : { cause: this.#cause };
      const times = attemptsMade(record!) === 1 ? "" : ` ${attemptsMade(record!)} times`;
      throw new JobError(`The job ${name} has failed${times}: ${last!.error}`, options);
    }
    return last?.outcome === "succeeded";
  }
}

function lastRunIn(record: JobRecord | undefined): string {
  return JSON.stringify(record?.last ?? null);
}
