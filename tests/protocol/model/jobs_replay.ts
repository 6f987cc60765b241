/**
 * Follows a trace of `jobs_runs.qnt` on the real `run`, `RunLease`, `RecordStore` and `takeoverAfter`. The trace stands in
 * for the election, the clock and the store.
 *
 * @module
 */

import { assertEquals } from "@std/assert";
import { formatJob, isRunning, NO_RUN, parseJob, withoutRun } from "../../../src/jobs/records/record.ts";
import { firstAttempt } from "../../../src/jobs/rules/attempts.ts";
import { RecordStore } from "../../../src/jobs/records/store.ts";
import type { Job } from "../../../src/jobs/runs/job.ts";
import { run } from "../../../src/jobs/runs/run.ts";
import { takeoverAfter } from "../../../src/jobs/rules/takeover.ts";
import { turn } from "../../../src/base/turn.ts";
import type { Tagged, Trace } from "./trace.ts";

/** The model's unit of time, in ms. It exceeds the shortest lease in a record. */
const TICK = 64_000;
/** Too small to end a lease a tick early, and exact in binary. */
const DRIFT = 1 / 64;
const NO_ANSWER = new Error("no answer");

// The model's types of these names.
type Need = { isLow: boolean; time: number };
type Lease = Tagged<"NoLease", []> | Tagged<"Duration" | "LeaderWaits", number>;
type Text = { isRunning: boolean; runId: number; runner: number; token: number; lease: Lease; renewals: number };
type Member = {
  phase: { tag: string };
  write: { base: Text; text: Text };
  answers: Text[];
  term: number;
  needsWinner: boolean;
  leaseEnd: number;
  leaseLength: number;
};

/** The model's variables after a step. */
export interface JobStep {
  readonly now: number;
  readonly event:
    | Tagged<"Tick" | "Elect" | "Depose" | "Read" | "Finish" | "Store" | "Arrive" | "Answer" | "Fail", unknown>
    | Tagged<"Claim", { need: Need; token: number }>
    | Tagged<"Renew", Need>;
  readonly actor: number;
  readonly calls: Record<number, { tag: string }>;
  readonly entitled: readonly number[];
  readonly world: {
    members: Record<number, Member>;
    store: Text;
    runs: number;
    lead: { holder: number; term: number; until: number };
  };
}

/** Names a text of the model. An outcome has no `renewals` in the code. */
function nameOf({ isRunning, runId, runner, token, lease, renewals }: Text): string {
  return `run ${runId} of ${runner}, token ${token}, ${lease.tag}(${lease.value}), ${isRunning ? renewals : "ended"}`;
}

/** Returns the name that a stored text has in the model. */
function nameOfStored(text: string): string {
  const record = parseJob(text, "job");
  const { last, lease, renewals = 0 } = record;
  return nameOf({
    isRunning: isRunning(record),
    runId: last?.at ?? 0,
    runner: Number(last?.runner ?? 0),
    token: last?.token ?? 0,
    lease: lease === undefined
      ? { tag: "NoLease", value: [] }
      : { tag: lease.leaderWaits ? "LeaderWaits" : "Duration", value: (lease.leaderWaits ?? lease.duration) / TICK },
    renewals: lease?.renewals ?? renewals,
  });
}

function unlessUnanswered(error: unknown): void {
  if (error !== NO_ANSWER) throw error;
}

/** The code of one member. */
class Process {
  readonly id: number;
  step: JobStep;
  /** The texts that any member has written, by name. */
  readonly #texts: Map<string, string>;
  #call: PromiseWithResolvers<string> & { readonly swap: string[] } | undefined;
  #work: { readonly signal: AbortSignal; end(): void } | undefined;
  /** The token that the last claim wanted, and the term then. The lead's token and the wall clock both yield it. */
  #wanted = { token: 0, term: 0 };
  #mayWrite = false;
  readonly #host = {
    clock: { now: () => this.step.now * TICK, wall: () => this.#wanted.token, jitter: () => 0, after: () => () => {} },
    settings: { id: "", timeout: 0, interval: 0, drift: DRIFT },
    over: new AbortController().signal,
    // It renews nothing on its own.
    waits: { pollDelay: (ms: number) => this.#mayWrite ? ms : Infinity },
    hasRecordLeases: true,
    // No thread blocks in the model.
    lastBlock: () => 0,
    isWitness: () => false,
    isLeaving: () => false,
  };
  readonly #job: Job;

  constructor(id: number, step: JobStep, texts: Map<string, string>) {
    this.id = id;
    this.step = step;
    this.#texts = texts;
    this.#host.settings.id = String(id);
    const health = { latency: { read: 0, swap: 0 }, noteChange() {} };
    const client = {
      traits: {},
      persist: (_: unknown, act: () => unknown) => act(),
      get: () => texts.get(nameOf(this.step.world.store)),
      put: (_: string, base: string, text: string) => {
        texts.set(nameOfStored(text), text);
        this.#call = { ...Promise.withResolvers(), swap: [base, text].map(nameOfStored) };
        return this.#call.promise.finally(() => this.#call = undefined);
      },
    };
    const handle = {
      view: { remaining: () => this.#leftOfLead() },
      running: { run: (act: () => unknown) => act(), followListeners(): void {} },
      holdRun(): void {},
    };
    Object.defineProperty(handle, "token", { get: () => this.#token() });
    this.#job = {
      host: this.#host,
      client,
      health,
      store: new RecordStore(this.#host as never, client as never, health as never, "job"),
      shared: { news: { watch() {}, unwatch() {} } },
      settings: {},
      history: { add() {} },
      enter: () => handle,
      watch: (_: unknown, work: () => unknown) => work(),
      log() {},
      warn() {},
    } as unknown as Job;
  }

  read(): void {
    this.#job.store.read(this.#host.over).catch(unlessUnanswered);
  }

  /** Moves to the next step, and does this member's part in it. */
  follow(step: JobStep): void {
    const { answers } = this.step.world.members[this.id]!;
    const { event, actor } = this.step = step;
    const { current, store } = this.#job;
    if (["Tick", "Elect", "Depose"].includes(event.tag)) current?.runLease.review();
    if (actor !== this.id) return;
    switch (event.tag) {
      case "Read":
        return this.read();
      case "Claim":
        return this.#under(event.value.need, () => this.#claim(event.value.token));
      case "Renew": {
        const record = { ...store.known!.record!, lease: undefined, renewals: undefined };
        return this.#under(event.value, () => current!.runLease.change(record));
      }
      case "Finish":
        this.#work!.end();
        return this.#work = undefined;
      case "Answer":
        return this.#call!.resolve(this.#texts.get(nameOf(answers[0]!))!);
      case "Fail":
        return this.#call!.reject(NO_ANSWER);
    }
  }

  mayReplace(): boolean {
    const { record, seenAt } = this.#job.store.known!;
    return this.#host.clock.now() - seenAt >= takeoverAfter(record, this.#token() !== null);
  }

  /** Throws unless code and model agree on the open write, on whether the work goes on, and for how long it may. */
  assertAgrees(where: string): void {
    const { now, calls, world: { members, lead } } = this.step;
    const { phase, write, term, needsWinner, leaseEnd, leaseLength } = members[this.id]!;
    const works = phase.tag === "Working";
    const leftOfLead = needsWinner && term === lead.term ? this.#leftOfLead() : 0;
    assertEquals({
      swap: this.#call?.swap,
      works: this.#work?.signal.aborted === false,
      remaining: this.#job.current?.runLease.remaining() ?? 0,
    }, {
      swap: ["NoCall", "BacksOff"].includes(calls[this.id]!.tag) ? undefined : [write.base, write.text].map(nameOf),
      works,
      remaining: works ? Math.max(leftOfLead, (leaseEnd - DRIFT * leaseLength - now) * TICK) : 0,
    }, `member ${this.id} after ${where}`);
  }

  #claim(token: number): void {
    const { lead: { term }, runs } = this.step.world;
    this.#wanted = { token, term };
    const work = ({ signal }: { signal: AbortSignal }) => new Promise<void>((end) => this.#work = { signal, end });
    const before = withoutRun(this.#job.store.known!.record ?? NO_RUN);
    const task = { attempt: firstAttempt(runs, false), rules: { retries: 0 }, before, work, onError: unlessUnanswered };
    run(this.#job, this.#job.store.known!, task, this.#token()).catch(unlessUnanswered);
  }

  /** Sets what `RunLease` chooses a lease by, for one write. It asks for four times the store's latency. */
  #under({ isLow, time }: Need, write: () => void): void {
    const host = this.#host;
    this.#job.health.latency.swap = time * TICK / 4;
    [this.#mayWrite, host.settings.interval] = [true, isLow ? -Infinity : 0];
    write();
    [this.#mayWrite, host.settings.interval] = [false, 0];
  }

  #leftOfLead(): number {
    const { now, world: { lead: { holder, until } } } = this.step;
    return holder === this.id ? Math.max(0, until - now) * TICK : 0;
  }

  #token(): number | null {
    return this.#leftOfLead() > 0 ? this.#wanted.token + this.step.world.lead.term - this.#wanted.term : null;
  }
}

/** Rejects at the first step in which the code differs from the model. */
export async function replayJob({ name, steps: [first, ...steps] }: Trace<JobStep>): Promise<void> {
  const texts = new Map([[nameOf(first!.world.store), formatJob({ plan: null, last: null, failures: 0 })]]);
  const processes = Object.keys(first!.calls).map((id) => new Process(Number(id), first!, texts));
  for (const process of processes) process.read();
  await turn();
  for (const [index, step] of steps.entries()) {
    const where = `step ${index + 1} of ${name}, ${step.event.tag} by ${step.actor}`;
    const entitled = processes.filter((process) => process.mayReplace()).map(({ id }) => id);
    assertEquals(entitled, step.entitled.toSorted(), `who may take over before ${where}`);
    for (const process of processes) process.follow(step);
    await turn();
    for (const process of processes) process.assertAgrees(where);
  }
}
