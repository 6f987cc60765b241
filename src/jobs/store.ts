/**
 * One job's record in a store. Calls are repeated while the store is away.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import { Backoff } from "../base/backoff.ts";
import { describe, JobError } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import { textBytes } from "../core/message/size.ts";
import type { JobHost } from "../host/job_host.ts";
import type { Witness } from "../host/witness.ts";
import { pause } from "./pause.ts";
import { formatJob, formatNames, jobKey, type JobRecord, parseJob, parseNames, recordedError } from "./record.ts";

/** The first and the longest pause after a failed call, in ms. */
const STORE_RETRY = { first: 100, longest: 2000 } as const;
/** Timeouts for which calls fail before that is worth a warning, and the ms until it is repeated. */
const STORE_WARNING = { timeouts: 2, again: 600_000 } as const;

/** A member adds one name at a time, or its own jobs would spoil each other's swaps. */
const additions = new WeakMap<JobHost, Promise<unknown>>();

/** A stored text, and what it says. Both are undefined if there is none. */
export interface Version {
  readonly text: string | undefined;
  readonly record: JobRecord | undefined;
  /** When this member first saw it, in monotonic ms. */
  readonly seenAt: number;
}

/** Reads and writes one job's record. Each method rejects once its signal aborts, or with a JobError. */
export class JobStore {
  /** The last version that this member has seen, if any. */
  known: Version | undefined;
  readonly #host: JobHost;
  readonly #witness: Witness;
  readonly #name: string;
  readonly #key: string;
  #warnedAt = -Infinity;

  constructor(host: JobHost, witness: Witness, name: string) {
    this.#host = host;
    this.#witness = witness;
    this.#name = name;
    this.#key = jobKey(host.settings.cluster, name);
  }

  async read(signal: AbortSignal): Promise<Version> {
    return this.#note(await this.#retry(signal, (call) => this.#get(this.#key, call)));
  }

  /** Replaces `base`. Returns undefined if another member has replaced it first. */
  async replace(base: Version, record: JobRecord, signal: AbortSignal): Promise<Version | undefined> {
    if (base.text === undefined) await this.#addName(signal);
    const next = formatJob(record);
    const stored = await this.#retry(signal, (call) => this.#put(this.#key, base.text, next, call));
    const version = this.#note(stored);
    return stored === next ? version : undefined;
  }

  #note(text: string | undefined): Version {
    if (this.known !== undefined && this.known.text === text) return this.known;
    const record = text === undefined ? undefined : parseJob(text, this.#key);
    return this.known = { text, record, seenAt: this.#host.clock.now() };
  }

  #addName(signal: AbortSignal): Promise<void> {
    const add = async (): Promise<void> => {
      const key = jobKey(this.#host.settings.cluster);
      let text = await this.#retry(signal, (call) => this.#get(key, call));
      for (;;) {
        const names = text === undefined ? [] : parseNames(text, key);
        if (names.includes(this.#name)) return;
        const next = formatNames([...names, this.#name]);
        if (names.length >= LIMITS.jobs || textBytes(next) > LIMITS.recordBytes) {
          throw new JobError(
            `Cannot record the job ${describe(this.#name)}: the cluster has ${names.length} jobs, and there is room ` +
              `for ${LIMITS.jobs} whose names take ${LIMITS.recordBytes} bytes in all. Give new jobs another "store"`,
          );
        }
        text = await this.#retry(signal, (call) => this.#put(key, text, next, call));
      }
    };
    const added = (additions.get(this.#host) ?? Promise.resolve()).then(add, add);
    additions.set(this.#host, added);
    return added;
  }

  async #get(key: string, signal: AbortSignal): Promise<string | undefined> {
    const text: unknown = await this.#witness.read(key, signal) ?? undefined;
    if (text === undefined || typeof text === "string") return text;
    throw new TypeError(`its read() must return a string or undefined, got ${describe(text)}`);
  }

  /** Returns what is stored afterwards. That is `next` also if an earlier try has stored it. */
  async #put(
    key: string,
    expected: string | undefined,
    next: string,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (await this.#witness.swap(key, expected, next, signal) === true) return next;
    const text = await this.#get(key, signal);
    if (text === expected) throw new Error("its swap() returns false, although the record is unchanged");
    return text;
  }

  async #retry<Result>(signal: AbortSignal, call: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const { clock, settings: { timeout } } = this.#host;
    const [backoff, since] = [new Backoff(STORE_RETRY.first, STORE_RETRY.longest, clock), clock.now()];
    for (;;) {
      signal.throwIfAborted();
      try {
        const result = await this.#limit(signal, call);
        if (backoff.failures > 0) this.#warnedAt = -Infinity;
        return result;
      } catch (error) {
        signal.throwIfAborted();
        if (clock.now() - since >= STORE_WARNING.timeouts * timeout) this.#warn(error);
      }
      await pause(clock, backoff.next(), signal);
    }
  }

  #warn(error: unknown): void {
    const { clock, warn } = this.#host;
    if (clock.now() - this.#warnedAt < STORE_WARNING.again) return;
    this.#warnedAt = clock.now();
    warn(`The job ${describe(this.#name)} waits, because its store fails: ${recordedError(error)}`);
  }

  /** A store may ignore the signal, so the call is also abandoned. */
  async #limit<Result>(signal: AbortSignal, call: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const controller = new AbortController();
    const patience = LIMITS.witnessPatience;
    const callOffs = [
      this.#host.clock.after(patience, () => controller.abort(new Error(`no answer within ${patience} ms`))),
      onAbort(signal, () => controller.abort(signal.reason)),
    ];
    try {
      return await new Promise<Result>((resolve, reject) => {
        callOffs.push(onAbort(controller.signal, () => reject(controller.signal.reason)));
        call(controller.signal).then(resolve, reject);
      });
    } finally {
      for (const callOff of callOffs) callOff();
    }
  }
}
