/**
 * One run of a job: a write that claims it, the work, and a write of its outcome.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import { describe } from "../base/errors.ts";
import { endsWithin } from "../base/within.ts";
import { type JobContext, StoppedRun } from "./context.ts";
import type { Job } from "./job.ts";
import { type JobRecord, type Plan, recordedError, type RunInfo } from "./record.ts";
import type { Version } from "./store.ts";
import { Tenure } from "./tenure.ts";

/** The attempts that one firing, or one `runOnce`, can use up. */
export const JOB_ATTEMPTS = 3;
/** How long a member that cannot record an outcome keeps the job from members that can use the store, in ms. */
const OUTCOME_PATIENCE = 60_000;

type Ending = Pick<RunInfo, "outcome" | "error">;

/** What to run. */
export interface Task {
  readonly plan: Plan | null;
  readonly at: number | null;
  /** The number that the work sees. */
  readonly attempt: number;
  /** The attempts that are used up once this one is. */
  readonly used: number;
  /** Aborts the work. */
  readonly signal?: AbortSignal;
  /** Called once the claim is stored. */
  onBegin?(): void;
  work(context: JobContext): unknown;
  onError(error: unknown): void;
}

/**
 * Runs a task, unless another member has replaced `base`. `token` is that of this member's lead, or `null` to run under
 * a lease in the record. Returns the record with the outcome if the task ran and that is stored.
 */
export async function run(job: Job, base: Version, task: Task, token: number | null): Promise<JobRecord | undefined> {
  const handle = job.enter();
  const current = new Run(job, new Tenure(job, handle, token), task);
  const { tenure } = job.current = current;
  const { clock, over } = job.host;
  const callOffs = [
    onAbort(over, () => tenure.lose(over.reason)),
    task.signal && onAbort(task.signal, () => tenure.abort(task.signal!.reason)),
  ];
  let recorded: Promise<JobRecord | undefined> | undefined;
  try {
    await handle.running.run(async () => {
      const record = await current.perform(base);
      recorded = record && current.finish(record);
      if (recorded !== undefined) await endsWithin(recorded, OUTCOME_PATIENCE, clock);
    });
  } finally {
    for (const callOff of callOffs) callOff?.();
    void tenure.end();
    job.current = undefined;
  }
  return await recorded;
}

/** Returns the record as the next runner must read it: a run that is still recorded as running was lost. */
export function withoutRun(record: JobRecord): JobRecord {
  const { plan, last, failures, used } = record;
  if (last?.outcome !== "running") return record;
  const error = recordedError(`its runner ${describe(last.runner)} died, was stopped or lost its lease`);
  return { plan, last: { ...last, outcome: "lost", error }, failures: failures + 1, used };
}

class Run {
  readonly tenure: Tenure;
  readonly #job: Job;
  readonly #task: Task;
  /** Set once it is stored. */
  #claim: JobRecord | undefined;
  /** Whether a hand-over waits for it. A loss is then not the work's fault, and uses up no attempt. */
  #isHandedOver = false;

  constructor(job: Job, tenure: Tenure, task: Task) {
    this.#job = job;
    this.tenure = tenure;
    this.#task = task;
  }

  /** The record says so at once, because the process may be killed before the work ends. */
  onHandOver(): void {
    if (this.#isHandedOver) return;
    this.#isHandedOver = true;
    if (this.#claim !== undefined) this.tenure.change({ ...this.#claim, used: this.#used(true) });
  }

  /** Claims the job and does the work. Returns the record with the outcome, unless the claim has failed. */
  async perform(base: Version): Promise<JobRecord | undefined> {
    const { clock } = this.#job.host;
    const { tenure } = this;
    const claim = this.#claimAfter(base.record && withoutRun(base.record));
    if (!await tenure.claim(base, claim)) return undefined;
    this.#claim = claim;
    if (this.#isHandedOver) tenure.change({ ...claim, used: this.#used(true) });
    this.#task.onBegin?.();
    const startedAt = clock.now();
    const ending = await this.#work(claim.last!);
    return {
      plan: claim.plan,
      last: { ...claim.last!, ...ending, duration: Math.round(clock.now() - startedAt) },
      failures: ending.outcome === "succeeded" ? 0 : claim.failures + 1,
      used: this.#used(ending.outcome === "lost" && this.#isHandedOver),
    };
  }

  /** Writes the outcome, which needs no lease. Returns the record, unless another member has taken the job over. */
  async finish(record: JobRecord): Promise<JobRecord | undefined> {
    const { store, calls, host: { over } } = this.#job;
    const hadLease = this.tenure.remaining() > 0;
    await this.tenure.end();
    const isStored = await calls.persist(over, () => store.amend(record, over)).catch((error) => {
      if (over.aborted) this.#job.warn("has ended here, but this member closes before its store has recorded that");
      throw error;
    });
    if (isStored) return record;
    if (record.last!.outcome === "succeeded") this.#warnOfTakeover(hadLease);
  }

  #claimAfter(before: JobRecord | undefined): JobRecord {
    const { clock, settings: { id } } = this.#job.host;
    const { plan, at, attempt } = this.#task;
    const token = tokenAfter(before?.last ?? null, id, this.tenure.token ?? Math.floor(clock.wall()));
    return {
      plan,
      last: {
        at,
        startedAt: clock.wall(),
        duration: null,
        runner: id,
        attempt,
        token,
        outcome: "running",
        error: null,
      },
      failures: before?.failures ?? 0,
      used: this.#used(false),
    };
  }

  /** Returns the record's field `used`. */
  #used(isSpared: boolean): number | undefined {
    const used = this.#task.used - (isSpared ? 1 : 0);
    return used === this.#task.attempt ? undefined : used;
  }

  async #work({ token, attempt, runner }: RunInfo): Promise<Ending> {
    const { tenure, tenure: { signal } } = this;
    const remaining = (): number => tenure.promise();
    const lost = (cause: unknown): Ending => ({
      outcome: "lost",
      error: recordedError(`its runner ${describe(runner)} was stopped. ${recordedError(cause)}`),
    });
    try {
      if (!signal.aborted) await this.#job.watch(signal, () => this.#task.work({ token, signal, attempt, remaining }));
      // Work that was told to stop may have returned early.
      return signal.aborted ? lost(signal.reason) : { outcome: "succeeded", error: null };
    } catch (error) {
      tenure.review();
      if (signal.aborted || error instanceof StoppedRun) return lost(signal.aborted ? signal.reason : error);
      this.#task.onError(error);
      return { outcome: "failed", error: recordedError(error) };
    }
  }

  #warnOfTakeover(hadLease: boolean): void {
    const { trouble } = this.#job.calls;
    const cause = hadLease
      ? trouble === undefined ? "The store may have lost its record" : `Its store ${trouble.what}`
      : "This member had lost its lease. A paused process does, and so does work that blocks the main thread for " +
        '"stallTimeout", as execSync can';
    this.#job.warn(`has finished here, but another member has taken it over, so the run counts as lost. ${cause}`);
  }
}

/** Returns a run's token. Only one runner's runs can share one. */
function tokenAfter(last: RunInfo | null, runner: string, wanted: number): number {
  if (last === null || wanted > last.token) return wanted;
  return wanted === last.token && runner === last.runner ? wanted : last.token + 1;
}
