/**
 * A job that one member has declared: its election, its record and its lifetime.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import { describe } from "../base/errors.ts";
import type { JobHost } from "../host/job_host.ts";
import type { NamedHandle } from "../host/named_handles.ts";
import { warnOfKilledJob } from "./kill_timeout.ts";
import type { JobTerms } from "./options.ts";
import { pause } from "./pause.ts";
import { warnOfSharedKeys } from "./shared_keys.ts";
import { JobStore, type Version } from "./store.ts";
import type { Tenure } from "./tenure.ts";

/** Sets the elections of jobs apart from the application's own. */
const JOB_PREFIX = "job:";

/** The member enters the job's election when it first needs the lead. */
export class Job {
  readonly host: JobHost;
  readonly name: string;
  readonly store: JobStore;
  readonly #patience: number;
  readonly #ended = new AbortController();
  readonly #callOff: () => void;
  /** Whatever keeps this member from running the job. It then leads only while no other member can. */
  readonly #hindrances = new Set<object>();
  readonly #overdue = new Set<() => void>();
  #named: NamedHandle | undefined;
  /** Aborts at the next election of this member, or the next call of `wake`. */
  #news = new AbortController();

  constructor({ host, name, store, patience }: JobTerms) {
    warnOfSharedKeys(host, store);
    warnOfKilledJob(host, patience);
    this.host = host;
    this.name = name;
    this.store = new JobStore(host, store, name, (isAway) => this.#hinder(this.store, isAway));
    this.#patience = patience;
    this.#callOff = onAbort(host.over, () => this.#ended.abort(host.over.reason));
  }

  /** Aborts when the job is stopped, or its member has closed or failed. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  /** Whether no run may begin any more. */
  isEnding(): boolean {
    return this.signal.aborted || this.host.isLeaving();
  }

  /** Stands in the election. Throws if its name is taken, or the member has closed. */
  enter(): NamedHandle {
    if (this.#named !== undefined) return this.#named;
    this.signal.throwIfAborted();
    const target = new EventTarget();
    target.addEventListener("elected", () => this.wake());
    const respite = { ms: this.#patience, abort: () => this.#overdue.forEach((abort) => abort()) };
    return this.#named = this.host.enter(JOB_PREFIX + this.name, respite, target);
  }

  /** Calls `abort` when a hand-over has run out of patience. Returns a function that calls that off. */
  onOverdue(abort: () => void): () => void {
    this.#overdue.add(abort);
    return () => void this.#overdue.delete(abort);
  }

  /** Calls the application's work. If it outlives its signal, this member cannot begin the next run. */
  async watch(signal: AbortSignal, work: () => unknown): Promise<void> {
    const { clock, over, warn, settings: { timeout } } = this.host;
    const callOffs: (() => void)[] = [];
    const onStuck = (): void => {
      if (this.isEnding()) return;
      warn(
        `The job ${describe(this.name)} is still running after its signal aborted, and may overlap with its next run`,
      );
      this.#hinder(signal, true);
    };
    callOffs.push(onAbort(signal, () => {
      const cancel = clock.after(timeout, onStuck);
      callOffs.push(cancel, onAbort(over, cancel));
    }));
    try {
      await work();
    } finally {
      for (const callOff of callOffs) callOff();
      this.#hinder(signal, false);
    }
  }

  #hinder(cause: object, isHindered: boolean): void {
    this.#hindrances[isHindered ? "add" : "delete"](cause);
    this.#named?.handle.setHindered(this.#hindrances.size > 0);
  }

  /**
   * Waits for the lead, reads the record, and keeps the lead during `act`. Resolves with undefined if the lead is lost
   * too soon, and rejects when the job ends first.
   */
  async lead<Result>(
    act: (tenure: Tenure, base: Version) => Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result | undefined> {
    const { handle, handle: { work, view } } = this.enter();
    this.host.onWait?.(JOB_PREFIX + this.name);
    await work.lead(() => {}, { signal });
    // A hand-over does not wait for this read. Whatever `act` writes is compared with it.
    const base = await this.store.read(this.signal);
    if (handle.token === null) return undefined;
    return await work.lead(async ({ token, signal }) => {
      try {
        return await act({ token, signal, remaining: () => handle.token === token ? view.remaining() : 0 }, base);
      } catch (error) {
        if (!signal.aborted) throw error;
      }
    }, { signal });
  }

  /** Returns a function that waits for some ms, or until anything has called `wake` since now. */
  alarm(): (ms: number) => Promise<void> {
    const { signal } = this.#news;
    return (ms) => pause(this.host.clock, ms, signal, this.signal);
  }

  wake(): void {
    this.#news.abort();
    this.#news = new AbortController();
  }

  /** Leaves the election, once a run has finished or had its patience. */
  stop(reason: unknown): Promise<void> {
    this.#ended.abort(reason);
    this.#callOff();
    return this.#named?.withdraw() ?? Promise.resolve();
  }
}
