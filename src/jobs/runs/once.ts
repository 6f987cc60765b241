/**
 * A call of `runOnce`: it takes turns at the job until that has succeeded or failed.
 *
 * @module
 */

import { describe, JobError } from "../../base/errors.ts";
import { DEFAULTS } from "../../base/limits.ts";
import { endsWithin } from "../../base/waits.ts";
import { type AttemptRules, hasAttemptLeft, rulesOf } from "../rules/attempts.ts";
import type { RunStep, Situation, Step, WriteStep } from "../rules/step.ts";
import { attemptsOf, lastFiring } from "../records/firing.ts";
import type { JobContext } from "../context.ts";
import { statusFrom } from "../listing.ts";
import type { JobStatus } from "../status.ts";
import type { Job } from "./job.ts";
import { CommandStore, type Control } from "../records/commands.ts";
import { isRunning, isSameRun, type JobRecord, MISSED_AFTER, type RunInfo, unlessRemoved } from "../records/record.ts";
import type { Version } from "../records/store.ts";
import { warnOfShutdowns } from "./run_log.ts";
import { takeoverAfter } from "../rules/takeover.ts";
import { type Agenda, Turns } from "./turns.ts";

/** A wait that is worth a warning, in ms. */
const LONG_WAIT = 60_000;
/** Time for the short outage after a crash, and for the election that follows it, in ms. */
const RECOVERY_WAIT = DEFAULTS.shortOutage + 5000;
/** The commands get the time of this many answers of a slow store. */
const ANSWERS_FOR_COMMANDS = 4;
/** A deploy can cut off a run or two. This many suggest that every run will be. */
const SUSPICIOUS_SHUTDOWNS = 3;

/** One call of `runOnce` on one member. */
export class Once implements Agenda {
  readonly rules: AttemptRules;
  readonly signal: AbortSignal | undefined;
  readonly deference: number;
  readonly leaderGrace: number;
  readonly #job: Job;
  readonly #work: (context: JobContext) => unknown;
  /** The last run of a failure from before this call, which does not count against it. */
  #earlier: RunInfo | null = null;
  /** When the call began, or was last held by a pause or a former lock, in monotonic ms. */
  #waitsSince: number;
  #cause: unknown;
  #hasWarned = false;
  #hasWarnedOfLock = false;
  #control: Control = {};
  /** The read of the commands in progress, and the record that was known when it began. */
  #reading: { readonly after: Version; readonly done: Promise<void> } | undefined;
  #isHeld = false;

  constructor(job: Job, work: (context: JobContext) => unknown, signal: AbortSignal | undefined) {
    this.#job = job;
    this.#work = work;
    this.signal = signal;
    this.#waitsSince = job.host.clock.now();
    const { interval, timeout, stallTimeout } = job.host.settings;
    this.deference = interval;
    // Only a lead outlasts a long block, because a lease in the record is renewed on this thread.
    const mayBlock = stallTimeout > Math.max(DEFAULTS.stallTimeout, 2 * timeout);
    this.leaderGrace = mayBlock ? RECOVERY_WAIT : 0;
    this.rules = rulesOf(job.terms);
  }

  /** A success that an earlier call on this member has seen is not logged again. */
  async untilSettled(isKnownAsDone: boolean): Promise<void> {
    const job = this.#job;
    const turns = new Turns(job, this);
    let version = await turns.look();
    if (this.#isExhausted(version.record)) this.#earlier = version.record!.last;
    if (!isKnownAsDone && this.#hasSucceeded(version.record)) job.shared.skipLog.add(job.name, job.health.latency.read);
    while (!this.#hasSucceeded(version.record)) {
      this.#reviewLock();
      this.#reviewWait(version);
      await turns.take(version);
      // A runner that closes knows the outcome, but can no longer read.
      if (this.#hasSucceeded(job.store.known!.record)) return;
      job.signal.throwIfAborted();
      version = await turns.look();
    }
  }

  status(): JobStatus {
    const { name, store, shared, terms, current } = this.#job;
    const control = current && shared.news.watchOf(terms.store)?.controlOf(name);
    return statusFrom(name, store.known?.record, control ?? this.#control);
  }

  /** Looks for a pause, and for a cancel that the last runner did not learn of. */
  async prepare(): Promise<void> {
    const { host, health, store } = this.#job;
    const version = store.known!;
    const { record } = version;
    if (record?.last?.outcome === "succeeded") return;
    if (this.#job.isFollower() && takeoverAfter(record, false) === Infinity) return;
    const { after, done } = this.#reading ??= { after: version, done: this.#readCommands().catch(() => {}) };
    const isAnswered = await endsWithin(
      done,
      host.settings.timeout + ANSWERS_FOR_COMMANDS * health.latency.read,
      host.clock,
    );
    if (isAnswered) {
      this.#reading = undefined;
      health.noteAnswer("commands");
    }
    // Commands that cannot be read do not hold up a first run or a takeover.
    if (!record?.last || isRunning(record)) return;
    if (!isAnswered) health.noteFailure("commands", host.clock.now(), new Error("no answer in time"));
    if (!isAnswered || after !== version) store.doubt();
  }

  async #readCommands(): Promise<void> {
    const { host, name, client, signal } = this.#job;
    const commands = new CommandStore(client, host.settings.cluster);
    this.#control = await client.persist(
      signal,
      async () => commands.controlOf(name, await commands.read({ signal }), { signal }),
    );
  }

  readsIn(): number {
    return this.#job.host.settings.timeout;
  }

  factsFor(record: JobRecord | undefined): Pick<Situation, "control" | "isNewCall"> {
    return { control: this.#control, isNewCall: isSameRun(record?.last ?? null, this.#earlier) };
  }

  review(step: Step): void {
    const isHeld = step.kind === "wait" && step.reason === "pause";
    if (isHeld && !this.#isHeld) {
      this.#job.warn("job-waiting", 'waits, because it is paused. To let it run, "resume" it');
    }
    if (isHeld) this.#waitsSince = this.#job.host.clock.now();
    this.#isHeld = isHeld;
    // The member that took the job over may be unable to run it at all.
    if (step.kind === "run" && step.lateBy > MISSED_AFTER) this.#job.setObstacle(this, false);
  }

  dueFor(step: RunStep | WriteStep): number {
    return step.kind === "run" ? step.dueFor : Infinity;
  }

  onBegin({ record: { last, shutdowns = 0 } }: RunStep): void {
    this.#cause = undefined;
    if (shutdowns >= SUSPICIOUS_SHUTDOWNS && last?.outcome === "lost") warnOfShutdowns(this.#job, shutdowns);
  }

  work(context: JobContext): unknown {
    return this.#work(context);
  }

  onError(error: unknown): boolean {
    this.#cause = error;
    return false;
  }

  afterRun(record: JobRecord): void {
    // The cause may lie in this member, so the next attempt goes to another if there is one.
    if (record.last!.outcome === "failed") this.#job.setObstacle(this, true);
  }

  #isExhausted(record: JobRecord | undefined): boolean {
    const outcome = record?.last?.outcome;
    return (outcome === "failed" || outcome === "lost") && !hasAttemptLeft(lastFiring(record)!, this.rules);
  }

  /** Warns once if a former lock holds this call up. The old pods may keep that lock until this pod is ready. */
  #reviewLock(): void {
    const job = this.#job;
    if (job.isEnding() || !job.host.isLockedOut()) return;
    this.#waitsSince = job.host.clock.now();
    if (this.#hasWarnedOfLock) return;
    this.#hasWarnedOfLock = true;
    job.warn(
      "job-waiting",
      "waits for the former lock, because no job runs before the members hold that. If this pod is not ready until the " +
        "job has run, that can block the rollout, since the old pods then keep the lock. Leave the job for a later rollout",
    );
  }

  /** Warns once if this call has waited for long, for a run or for a member that begins one. */
  #reviewWait({ record }: Version): void {
    const job = this.#job;
    const { clock, whyNobody, isCutOff } = job.host;
    if (this.#hasWarned || job.isEnding() || clock.now() - this.#waitsSince < LONG_WAIT) return;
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
    if (this.#isExhausted(record) && !isSameRun(last!, this.#earlier)) {
      const options = this.#cause === undefined ? undefined : { cause: this.#cause };
      const attempts = attemptsOf(lastFiring(record)!);
      const times = attempts <= 1 ? "" : ` ${attempts} times`;
      const ending = last!.isCancelled && !last!.error?.includes("cancelled") ? ". It was then cancelled" : "";
      throw new JobError(`The job ${name} has failed${times}: ${last!.error}${ending}`, options);
    }
    return last?.outcome === "succeeded";
  }
}
