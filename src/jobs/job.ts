/**
 * A job that one member has declared: its election, its record and its lifetime.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import type { JobHost } from "../host/job_host.ts";
import type { NamedHandle } from "../host/named_handles.ts";
import type { JobTerms } from "./options.ts";
import { pause } from "./pause.ts";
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
  #named: NamedHandle | undefined;
  /** Aborts at the next election of this member, or the next call of `wake`. */
  #news = new AbortController();

  constructor({ host, name, store, patience }: JobTerms) {
    this.host = host;
    this.name = name;
    this.store = new JobStore(host, store, name);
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
    return this.#named = this.host.enter(JOB_PREFIX + this.name, this.#patience, target);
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
